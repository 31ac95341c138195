/** Tests of linearizable types and reads. */
@NullMarked
package dev.converge.node.linearizable;

import org.jspecify.annotations.NullMarked;
