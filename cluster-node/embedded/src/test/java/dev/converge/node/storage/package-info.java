/** Tests of how a node opens its databases. */
@NullMarked
package dev.converge.node.storage;

import org.jspecify.annotations.NullMarked;
