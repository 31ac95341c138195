/** Connects an actor system to the entities and the store of a node. */
@org.jspecify.annotations.NullMarked
package dev.converge.node.store.internal.binding;
