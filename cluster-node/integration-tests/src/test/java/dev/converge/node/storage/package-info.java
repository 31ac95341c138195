/** Tests of where a node and a region keep their data. */
@NullMarked
package dev.converge.node.storage;

import org.jspecify.annotations.NullMarked;
