package dev.converge.multinode.history;

import dev.converge.multinode.history.Anomaly.Kind;
import dev.converge.multinode.history.Operation.Action;
import dev.converge.multinode.history.Operation.Level;
import dev.converge.multinode.history.Operation.Outcome;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;

/**
 * Finds the broken promises in a history. What was removed, or may have been, need be nowhere; no
 * fault excuses anything, as every node's disk outlives it. O(operations · elements of a key).
 */
public final class Checker {
  private final List<Operation> operations;
  private final Map<String, Operation> adds = new HashMap<>();
  private final Set<String> removed = new HashSet<>();
  private final List<Anomaly> anomalies = new ArrayList<>();

  private Checker(List<Operation> operations) {
    this.operations = operations;
    for (Operation operation : operations) {
      if (operation.action() == Action.ADD) {
        adds.put(element(operation), operation);
      } else if (operation.action() == Action.REMOVE && operation.outcome() != Outcome.REFUSED) {
        removed.add(element(operation));
      }
    }
  }

  /**
   * Returns the broken promises.
   *
   * @param operations in the order in which they began
   * @param nodes all of whom must have been read at the end
   */
  public static List<Anomaly> check(List<Operation> operations, Collection<String> nodes) {
    return check(operations, nodes, Set.of(), false);
  }

  /**
   * Returns the broken promises of a history in which databases have lost commits. Sessions must
   * still not go back.
   *
   * @param excused the additions that may be lost
   * @param mayLoseFinal whether these can have been final, as in a lone replica
   */
  public static List<Anomaly> check(
      List<Operation> operations,
      Collection<String> nodes,
      Set<Operation> excused,
      boolean mayLoseFinal) {
    Checker checker = new Checker(operations);
    checker.eachAnswer();
    checker.sessions();
    excused.forEach(add -> checker.removed.add(element(add)));
    checker.majorities();
    checker.finality(
        mayLoseFinal ? excused.stream().map(Operation::key).collect(Collectors.toSet()) : Set.of());
    checker.ends(nodes);
    return checker.anomalies;
  }

  /** Returns the reads that miss an earlier write through any worker of the same region. */
  public static List<Anomaly> staleReads(
      List<Operation> operations, UnaryOperator<String> regionOf) {
    Checker checker = new Checker(operations);
    Function<Operation, String> place = it -> regionOf.apply(it.node()) + " " + it.key();
    Map<String, List<Operation>> written =
        checker.adds.values().stream()
            .filter(add -> add.outcome() == Outcome.OK)
            .collect(Collectors.groupingBy(place));
    for (Operation read : operations) {
      if (read.action() == Action.READ && read.outcome() == Outcome.OK) {
        List<String> before =
            written.getOrDefault(place.apply(read), List.of()).stream()
                .filter(add -> add.to() < read.from())
                .map(Operation::value)
                .toList();
        checker.requireSeen(Kind.STALE, read, before);
      }
    }
    return checker.anomalies;
  }

  private static String element(Operation operation) {
    return operation.key() + " " + operation.value();
  }

  private void found(Kind kind, String what) {
    anomalies.add(new Anomaly(kind, what));
  }

  static String where(Operation operation) {
    return String.format(
        Locale.ROOT,
        "%s of %s by session %d at %s, %.3f s",
        operation.action(),
        operation.key(),
        operation.session(),
        operation.node(),
        operation.from() / 1e6);
  }

  /** Checks that no answer has a duplicate or an element that was never added. */
  private void eachAnswer() {
    for (Operation answer : operations) {
      if (answer.action() != Action.HISTORY && answer.outcome() == Outcome.OK) {
        Set<String> once = new HashSet<>();
        for (String element : answer.seen()) {
          Operation add = adds.get(answer.key() + " " + element);
          if (add == null || add.outcome() == Outcome.REFUSED || add.from() > answer.to()) {
            found(Kind.INVENTED, element + " in " + where(answer));
          }
          if (!once.add(element)) {
            found(Kind.DOUBLED, element + " in " + where(answer));
          }
        }
      }
    }
  }

  /** Checks that session-level requests see all that the session has seen or written. */
  private void sessions() {
    Map<String, Set<String>> known = new HashMap<>();
    for (Operation operation : operations) {
      if (operation.isOfStore()
          || operation.outcome() != Outcome.OK
          || operation.level() == Level.LOCAL
          || operation.action() == Action.HISTORY
          || operation.action() == Action.LAST_READ
          || isMajorityRead(operation)) {
        continue;
      }
      Set<String> sees =
          known.computeIfAbsent(
              operation.session() + " " + operation.key(), session -> new HashSet<>());
      if (operation.action() == Action.ADD) {
        sees.add(operation.value());
      }
      requireSeen(Kind.SESSION, operation, sees);
      sees.addAll(operation.seen());
    }
  }

  private static boolean isMajorityRead(Operation operation) {
    return operation.action() == Action.READ && operation.level() == Level.MAJORITY;
  }

  private void requireSeen(Kind kind, Operation read, Collection<String> elements) {
    Set<String> seen = new HashSet<>(read.seen());
    for (String element : elements) {
      if (!seen.contains(element) && !removed.contains(read.key() + " " + element)) {
        found(kind, element + " is missing from " + where(read));
      }
    }
  }

  private void majorities() {
    Map<String, List<Operation>> written = new HashMap<>();
    for (Operation add : adds.values()) {
      if (add.level() == Level.MAJORITY && add.outcome() == Outcome.OK) {
        written.computeIfAbsent(add.key(), key -> new ArrayList<>()).add(add);
      }
    }
    for (Operation read : operations) {
      if (isMajorityRead(read) && read.outcome() == Outcome.OK) {
        List<String> before = new ArrayList<>();
        for (Operation add : written.getOrDefault(read.key(), List.of())) {
          if (add.to() < read.from()) {
            before.add(add.value());
          }
        }
        requireSeen(Kind.MAJORITY, read, before);
      }
    }
  }

  /**
   * Checks that, of any two observations of a key's final events, the shorter is a prefix of the
   * longer.
   */
  private void finality(Set<String> exceptKeys) {
    Map<String, Operation> longest = new HashMap<>();
    List<Operation> reads =
        operations.stream()
            .filter(it -> it.action() == Action.HISTORY && it.outcome() == Outcome.OK)
            .filter(it -> !exceptKeys.contains(it.key()))
            .toList();
    for (Operation read : reads) {
      longest.merge(read.key(), read, (a, b) -> a.seen().size() >= b.seen().size() ? a : b);
    }
    for (Operation read : reads) {
      Operation most = longest.get(read.key());
      if (most != null && !most.seen().subList(0, read.seen().size()).equals(read.seen())) {
        found(
            Kind.FINAL_CHANGED,
            where(read) + " " + difference(read.seen(), most.seen()) + " in " + where(most));
      }
    }
  }

  private static String difference(List<String> less, List<String> more) {
    int at = 0;
    while (less.get(at).equals(more.get(at))) {
      at++;
    }
    return "has " + less.get(at) + " at position " + at + ", but that position has " + more.get(at);
  }

  private void ends(Collection<String> nodes) {
    Map<String, Map<String, Operation>> byKey = new TreeMap<>();
    for (Operation operation : operations) {
      byKey.computeIfAbsent(operation.key(), key -> new TreeMap<>());
      if (operation.action() == Action.LAST_READ && operation.outcome() == Outcome.OK) {
        byKey.get(operation.key()).put(operation.node(), operation);
      }
    }
    byKey.forEach((key, reads) -> {
      Set<String> digests = new HashSet<>();
      for (String node : nodes) {
        Operation read = reads.get(node);
        if (read == null) {
          found(Kind.UNREAD, key + " at " + node);
        } else {
          digests.add(read.value());
          lost(read);
        }
      }
      if (digests.size() > 1) {
        found(Kind.DIFFERENT, key + " at " + nodes);
      }
    });
  }

  private void lost(Operation last) {
    Set<String> there = new HashSet<>(last.seen());
    for (Operation add : adds.values()) {
      if (add.key().equals(last.key())
          && add.outcome() == Outcome.OK
          && !there.contains(add.value())
          && !removed.contains(element(add))) {
        found(
            Kind.LOST,
            add.value() + ", acknowledged in " + where(add) + ", is missing on " + last.node());
      }
    }
  }
}
