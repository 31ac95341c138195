/** What the two APIs for actors share. */
@NullMarked
package dev.converge.node.replicator.internal;

import org.jspecify.annotations.NullMarked;
