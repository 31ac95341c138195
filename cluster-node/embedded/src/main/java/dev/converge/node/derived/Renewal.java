package dev.converge.node.derived;

import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.replica.journal.JournalDatabase;
import dev.converge.replica.journal.RemovedTail;
import dev.converge.replica.membership.suspension.Handover;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Decides whether a derived file belongs to a journal, and which of its entries are outdated
 * because returns in place have removed tails. The file keeps naming the journal's former id until
 * those are renewed, so the renewal begins again after a crash. For one opening of a file; not
 * thread-safe.
 */
public final class Renewal {
  private final ReplicaId journal;
  private final List<RemovedTail> removed;
  private final Predicate<String> isStored;

  /** Present while the file has outdated entries. */
  private Optional<RemovedTail> due = Optional.empty();

  private int renewed;

  /**
   * Creates the renewal of a file that is not opened yet.
   *
   * @param journal see {@link Handover#journalIdOf}
   * @param removed see {@link Handover#removedTailsOf}
   * @param isStored whether the journal has a row or a snapshot of an entity
   */
  public Renewal(ReplicaId journal, List<RemovedTail> removed, Predicate<String> isStored) {
    this.isStored = isStored;
    this.journal = journal;
    this.removed = removed;
  }

  /** Reads what a journal has stored. Blocks. */
  public static Renewal of(JournalDatabase log) {
    return new Renewal(
        Handover.journalIdOf(log),
        Handover.removedTailsOf(log),
        key -> log.persistenceIds(key, "", 1).contains(key));
  }

  /** Returns whether a file that has stored this {@link #owner} can be used, and begins if so. */
  public boolean accepts(String owner) {
    due =
        removed.stream()
            .dropWhile(tail -> !owner.equals(name(tail.before())))
            .reduce(RemovedTail::then);
    return owner.equals(owner());
  }

  /** Returns the name of the journal that the file must store with its next write. */
  public String owner() {
    return name(due.map(RemovedTail::before).orElse(journal));
  }

  private static String name(ReplicaId replica) {
    return replica.name() + '~' + replica.incarnation();
  }

  /** Returns whether the file may have entries or positions from the removed rows. */
  public boolean isDue() {
    return due.isPresent();
  }

  /** Returns positions that the file has stored, without the removed rows. */
  public VersionVector cut(VersionVector stored) {
    return due.map(tail -> tail.cut(stored)).orElse(stored);
  }

  /** Returns the logs that have lost rows. */
  public Set<ReplicaId> logs() {
    return due.map(tail -> tail.cutOffs().keySet()).orElse(Set.of());
  }

  /** Returns the next entities to index again; call {@link #advance} once they are written. */
  public List<String> page() {
    List<String> keys = due.map(RemovedTail::keys).orElse(List.of());
    return keys.subList(
        Math.min(renewed, keys.size()), Math.min(renewed + Updater.PAGE, keys.size()));
  }

  /** Passes the {@link #page}, and ends the renewal after the last. */
  public void advance() {
    renewed += Updater.PAGE;
    due = due.filter(tail -> renewed < tail.keys().size());
  }

  /** Returns whether the file may name an entity of which nothing is left. Blocks. */
  public boolean isGone(String key) {
    return isDue() && !isStored.test(key);
  }
}
