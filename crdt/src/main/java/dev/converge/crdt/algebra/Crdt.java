package dev.converge.crdt.algebra;

/**
 * A state-based CRDT: a value that replicas modify independently and then merge. Formally, it is an
 * element of a join semilattice.
 *
 * <p>For all {@code a}, {@code b} and {@code c}, merging obeys these laws:
 *
 * <ul>
 *   <li>Idempotence: {@code a.merge(a)} equals {@code a}.
 *   <li>Commutativity: {@code a.merge(b)} equals {@code b.merge(a)}.
 *   <li>Associativity: {@code a.merge(b).merge(c)} equals {@code a.merge(b.merge(c))}.
 *   <li>Identity: the empty value merged with {@code a} equals {@code a}.
 * </ul>
 *
 * <p>Replicas that have merged the same values are therefore equal, even if the values were
 * reordered, batched or duplicated.
 *
 * <p>No operation modifies its receiver. Those whose names start with {@code with} return the whole
 * new value, and can be chained. A <em>mutator</em>, such as {@code add} or {@code increment},
 * instead returns a <em>delta</em>: a small value of the same type that applies the operation when
 * it is merged.
 *
 * <pre>{@code
 * GCounter delta = counter.increment(replica, 5);
 * counter = counter.merge(delta);     // here
 * send(delta);                        // and, sooner or later, everywhere else
 * }</pre>
 *
 * <p>Implementations are immutable and thread-safe, and {@code equals} reports whether two values
 * are the same point of the lattice. See Shapiro et al., <em>Conflict-free Replicated Data
 * Types</em> (2011); Almeida, Shoker, Baquero, <em>Delta State Replicated Data Types</em> (2018).
 *
 * @param <S> the implementing type
 */
public interface Crdt<S> {
  /** Returns the join: the least value that includes both this value and {@code other}. */
  S merge(S other);
}
