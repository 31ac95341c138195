/** The limits that keep an overloaded node responsive, shared by HTTP and the device gateway. */
@NullMarked
package dev.converge.node.load;

import org.jspecify.annotations.NullMarked;
