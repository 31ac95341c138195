/** The members of a cluster as one node sees them. */
@NullMarked
package dev.converge.node.members;

import org.jspecify.annotations.NullMarked;
