/** The state from which a member derives its final, stable and floor frontiers. */
@NullMarked
package dev.converge.replica.membership.frontier;

import org.jspecify.annotations.NullMarked;
