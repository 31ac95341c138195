/** Tests of a node's files after a kill or power loss at any moment. */
@NullMarked
package dev.converge.node.disk;

import org.jspecify.annotations.NullMarked;
