/**
 * A test kit that runs a cluster of real nodes in one JVM.
 *
 * <p>This package is part of the API.
 */
@NullMarked
package dev.converge.node.testkit;

import org.jspecify.annotations.NullMarked;
