/** The nodes that test kits and examples start together. */
@NullMarked
package dev.converge.node.testkit.internal;

import org.jspecify.annotations.NullMarked;
