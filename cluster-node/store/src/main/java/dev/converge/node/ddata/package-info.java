/**
 * The store with the names and signatures of Pekko's Distributed Data and its typed Java DSL. Start
 * with {@link dev.converge.node.ddata.DistributedData}.
 *
 * <p>This package is part of the API.
 */
@NullMarked
package dev.converge.node.ddata;

import org.jspecify.annotations.NullMarked;
