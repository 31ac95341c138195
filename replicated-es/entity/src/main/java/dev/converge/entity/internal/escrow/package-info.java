/** The pure rules that distribute an escrow's units among replicas. */
@NullMarked
package dev.converge.entity.internal.escrow;

import org.jspecify.annotations.NullMarked;
