/** The order of test classes. */
@NullMarked
package dev.converge.multinode.internal;

import org.jspecify.annotations.NullMarked;
