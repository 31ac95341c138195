/**
 * The store: an eventually consistent map of CRDTs that every node holds in memory and can write
 * without coordination.
 *
 * <p>Most applications need only {@link dev.converge.node.store.DistributedData}, which is the API,
 * and {@link dev.converge.node.store.StoreType}, which lists the value types. Keys are distributed
 * over a fixed number of buckets. Each bucket is an {@code ORMap} with one causal context, so a
 * deleted key leaves no tombstone. Nodes compare and exchange <em>ranges of dots</em> from these
 * contexts, so deletions and values of any size are replicated in small messages. The local copy of
 * the buckets outlives the cluster's ActorSystem. {@code StoreGossip} decides what to send, {@code
 * StoreLoop} sends it, and {@code StoreSaver} persists the buckets in a database.
 *
 * <p>The subpackages {@code type}, {@code bucket}, {@code sync} and {@code disk} are internal. They
 * contain the parts that need none of this package's types, and must not depend on it. The rest of
 * the implementation is package-private here.
 *
 * <p>This package is part of the API.
 */
@NullMarked
package dev.converge.node.store;

import org.jspecify.annotations.NullMarked;
