/**
 * The replica set of a running node: the shell around the state machines of the engine's {@code
 * membership} package. They decide on one thread. Each decision is stored before it is sent, and
 * lost messages are requested again.
 *
 * <p>{@link dev.converge.replica.membership.Replicas} is the entry point, and {@link
 * dev.converge.replica.membership.state.ReplicasHost} is what it needs from its node.
 */
@NullMarked
package dev.converge.replica.membership;

import org.jspecify.annotations.NullMarked;
