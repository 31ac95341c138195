/**
 * What a worker needs from the module that clusters it, and the leases that fence it.
 *
 * <p>This package is internal.
 */
@NullMarked
package dev.converge.node.region;

import org.jspecify.annotations.NullMarked;
