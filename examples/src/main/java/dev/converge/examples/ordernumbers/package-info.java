/**
 * Custom actors alongside entities: a cluster singleton assigns order numbers and publishes them to
 * all nodes.
 */
@NullMarked
package dev.converge.examples.ordernumbers;

import org.jspecify.annotations.NullMarked;
