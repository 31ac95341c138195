package dev.converge.multinode.history;

import dev.converge.multinode.history.Anomaly.Kind;
import dev.converge.multinode.history.Operation.Action;
import dev.converge.multinode.history.Operation.Level;
import dev.converge.multinode.history.Operation.Outcome;
import java.text.MessageFormat;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Checks what clients saw while members were suspended and returned. Pure.
 *
 * <p>A write with an unknown outcome may take effect at any time after it began, or never. It
 * therefore precedes nothing, and need be nowhere, but still counts at most once. Additions with
 * the same value are one batch.
 */
public final class OutageChecker {
  /** Only their clocks order writes that have not seen each other, so close ones have no order. */
  private static final long CLOCK_MARGIN_MICROS = 1_000_000;

  private final List<Operation> operations;
  private final Map<String, List<Operation>> writesByValue;
  private final Map<Integer, FeedEntry> feed = new TreeMap<>();
  private final List<Anomaly> anomalies = new ArrayList<>();

  private OutageChecker(List<Operation> operations) {
    this.operations = operations;
    this.writesByValue =
        operations.stream()
            .filter(Operation::hasNewValue)
            .collect(Collectors.groupingBy(Operation::value));
  }

  /**
   * Returns the anomalies of a history that has no operation in flight, and ends with a read of
   * each key and of the feed at all nodes.
   */
  public static List<Anomaly> check(HistoryFile.Content history, Collection<String> nodes) {
    OutageChecker checker = new OutageChecker(history.operations());
    history.faults().stream().filter(Progress::isPeriod).forEach(checker::progress);
    checker.refusals();
    checker.pages(nodes);
    Map<String, List<FeedEntry>> events =
        checker.feed.values().stream()
            .filter(FeedEntry::counts)
            .collect(Collectors.groupingBy(FeedEntry::key));
    history.operations().stream()
        .filter(it -> it.action() != Action.FEED)
        .collect(Collectors.groupingBy(Operation::key, TreeMap::new, Collectors.toList()))
        .forEach(
            (key, ofKey) -> checker.entity(key, ofKey, events.getOrDefault(key, List.of()), nodes));
    return checker.anomalies;
  }

  private void found(Kind kind, String format, Object... arguments) {
    Object[] shown =
        Stream.of(arguments)
            .map(it -> it instanceof Operation operation ? Checker.where(operation) : it)
            .toArray();
    anomalies.add(new Anomaly(kind, MessageFormat.format(format, shown)));
  }

  private void progress(Fault period) {
    List<String> stalled = Progress.stalled(operations, period);
    if (!stalled.isEmpty()) {
      found(
          Kind.STALLED,
          "no {0} at {1}, from {2} s to {3} s",
          period.kind(),
          stalled,
          period.from() / 1e6,
          period.to() / 1e6);
    }
  }

  private void refusals() {
    operations.stream()
        .filter(it -> it.outcome() == Outcome.REFUSED)
        .forEach(it -> found(Kind.REFUSED, "{0}: {1}", it, it.seen()));
  }

  /** Assembles the feed from all pages, which must agree wherever they overlap. */
  private void pages(Collection<String> nodes) {
    Map<String, Integer> ends = new HashMap<>();
    for (Operation page : operations) {
      if (page.isAcknowledged(Action.FEED)) {
        List<FeedEntry> entries = FeedEntry.of(page);
        int position = Integer.parseInt(page.value());
        ends.put(page.node(), position + entries.size());
        batches(page, entries);
        for (FeedEntry entry : entries) {
          FeedEntry known = feed.putIfAbsent(position++, entry);
          if (known != null && !known.equals(entry)) {
            found(Kind.FEED_CHANGED, "{0} has [{1}] in place of [{2}]", page, entry, known);
            break;
          }
        }
      }
    }
    for (String node : nodes) {
      int end = ends.getOrDefault(node, 0);
      if (end < feed.size()) {
        found(Kind.DIFFERENT, "the feed of {0} has {1} of {2} entries", node, end, feed.size());
      }
    }
  }

  private void batches(Operation page, List<FeedEntry> entries) {
    entries.stream()
        .filter(FeedEntry::counts)
        .collect(
            Collectors.groupingBy(
                FeedEntry::value, Collectors.mapping(FeedEntry::key, Collectors.toSet())))
        .forEach((value, keys) -> {
          if (keys.size() < writesByValue.getOrDefault(value, List.of()).size()) {
            found(Kind.DIVIDED, "{0} has only {1} of the batch {2}", page, keys, value);
          }
        });
  }

  private void entity(
      String key, List<Operation> ofKey, List<FeedEntry> events, Collection<String> nodes) {
    List<String> state = List.of(events.isEmpty() ? "" : events.get(events.size() - 1).state());
    if (key.startsWith("claim/")) {
      owners(ofKey);
    } else if (key.startsWith("cart/")) {
      anomalies.addAll(Checker.check(ofKey, nodes));
      eachOnce(key, ofKey, events);
      state = events.stream().map(FeedEntry::value).sorted().toList();
    } else {
      eachOnce(key, ofKey, events);
      finalWrites(events);
    }
    Map<String, List<String>> last = new HashMap<>();
    ofKey.stream()
        .filter(it -> it.isAcknowledged(Action.LAST_READ))
        .forEach(it -> last.put(it.node(), it.seen().stream().sorted().toList()));
    for (String node : nodes) {
      if (!last.containsKey(node)) {
        found(Kind.UNREAD, "{0} at {1}", key, node);
      } else if (!state.equals(last.get(node))) {
        found(
            Kind.DIFFERENT,
            "{0} is {1} at {2}, but {3} in the feed",
            key,
            last.get(node),
            node,
            state);
      }
    }
  }

  private void eachOnce(String key, List<Operation> ofKey, List<FeedEntry> events) {
    Set<String> counted = new HashSet<>();
    // Recovery may empty a patch that a later one has overwritten, so these can only be counted.
    int emptied = 0;
    for (FeedEntry event : events) {
      if (event.value().isEmpty()) {
        emptied++;
      } else if (!writesByValue.containsKey(event.value())) {
        found(Kind.INVENTED, "[{0}] in the feed", event);
      } else if (!counted.add(event.value())) {
        found(Kind.DOUBLED, "[{0}] in the feed", event);
      }
    }
    List<Operation> absent =
        ofKey.stream().filter(it -> it.hasNewValue() && !counted.contains(it.value())).toList();
    List<String> acknowledged =
        absent.stream().filter(it -> it.outcome() == Outcome.OK).map(Operation::value).toList();
    if (acknowledged.size() > emptied) {
      found(
          Kind.LOST,
          "the feed lacks {0} of {1}, and has {2} empty patches",
          acknowledged,
          key,
          emptied);
    } else if (emptied > absent.size()) {
      found(
          Kind.DOUBLED,
          "the feed has {0} empty patches for {1} writes of {2}",
          emptied,
          absent.size(),
          key);
    }
  }

  /** Checks each state of a document, since a later write could hide the anomaly from reads. */
  private void finalWrites(List<FeedEntry> events) {
    List<Operation> winners = new ArrayList<>();
    for (FeedEntry event : events) {
      for (Operation shown : writesByValue.getOrDefault(event.state(), List.of())) {
        winners.stream()
            .filter(winner -> precedes(shown, winner))
            .findFirst()
            .ifPresent(winner ->
                found(
                    Kind.UNDONE,
                    "{0} of {1} overwrote the final {2} of {3}",
                    shown.value(),
                    shown,
                    winner.value(),
                    winner));
      }
      for (Operation write : writesByValue.getOrDefault(event.value(), List.of())) {
        if (write.isAcknowledged(Action.PUT) && write.level() == Level.FINAL) {
          if (!write.seen().equals(List.of(event.state()))) {
            found(
                Kind.FINAL_CHANGED,
                "{0} saw {1}, but the feed has [{2}]",
                write,
                write.seen(),
                event);
          } else if (event.state().equals(write.value())) {
            winners.add(write);
          }
        }
      }
    }
  }

  private static boolean precedes(Operation first, Operation second) {
    boolean isSeen =
        first.level() == Level.FINAL
            || (first.level() == Level.SESSION && first.session() == second.session());
    return first.outcome() == Outcome.OK
        && first.to() + (isSeen ? 0 : CLOCK_MARGIN_MICROS) < second.from();
  }

  /** Checks that a release can lie between any two final responses that name different owners. */
  private void owners(List<Operation> ofClaim) {
    List<Operation> takes =
        ofClaim.stream()
            .filter(it -> it.isAcknowledged(Action.TAKE) && it.level() == Level.FINAL)
            .toList();
    List<Operation> releases =
        ofClaim.stream()
            .filter(it -> it.action() == Action.RELEASE && it.outcome() != Outcome.REFUSED)
            .toList();
    for (int i = 0; i < takes.size(); i++) {
      Operation second = takes.get(i);
      for (Operation first : takes.subList(0, i)) {
        if (!first.seen().equals(second.seen())
            && releases.stream()
                .noneMatch(
                    it -> canSeparate(first, it, second) || canSeparate(second, it, first))) {
          found(
              Kind.TWO_OWNERS,
              "{0} in {1}, and {2} in {3}",
              first.seen(),
              first,
              second.seen(),
              second);
          return;
        }
      }
    }
  }

  private static boolean canSeparate(Operation first, Operation release, Operation second) {
    // A release in a tail takes effect late, unless its owner has taken the claim again.
    boolean isSpent =
        precedes(release, first)
            && (release.level() == Level.FINAL || release.value().equals(first.value()));
    return first.seen().contains(release.value())
        && !isSpent
        && Math.max(first.from(), release.from()) <= second.to();
  }
}
