/**
 * The limits that keep an overloaded node responsive, shared by HTTP and the device gateway.
 *
 * <p>This package is internal.
 */
@NullMarked
package dev.converge.node.load;

import org.jspecify.annotations.NullMarked;
