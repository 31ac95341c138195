/** What a worker needs from the module that clusters it, and the leases that fence it. */
@NullMarked
package dev.converge.node.region;

import org.jspecify.annotations.NullMarked;
