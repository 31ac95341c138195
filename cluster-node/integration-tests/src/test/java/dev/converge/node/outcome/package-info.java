/** Tests of what callers learn about a write that fails. */
@NullMarked
package dev.converge.node.outcome;

import org.jspecify.annotations.NullMarked;
