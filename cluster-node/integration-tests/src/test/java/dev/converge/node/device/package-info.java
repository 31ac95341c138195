/** The Java client of devices against a whole node. */
@NullMarked
package dev.converge.node.device;

import org.jspecify.annotations.NullMarked;
