package dev.converge.node.store.internal.region;

import dev.converge.node.store.DistributedData;
import dev.converge.node.store.internal.bucket.Digest;
import java.util.Collection;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * A worker's subscriptions in one partition, and the version of each key that was last reported to
 * them. It has one entry for each key that exists and is subscribed to, however many subscribers
 * there are. Not thread-safe.
 */
final class SubscriberIndex {
  private final Map<String, Set<RegionSubscription>> byKey = new HashMap<>();
  private final Set<RegionSubscription> byPrefix = new LinkedHashSet<>();
  private final NavigableMap<String, Long> reported = new TreeMap<>();

  boolean isEmpty() {
    return byKey.isEmpty() && byPrefix.isEmpty();
  }

  void add(RegionSubscription watch) {
    if (watch.isPrefix) {
      byPrefix.add(watch);
    } else {
      byKey.computeIfAbsent(watch.name, _ -> new LinkedHashSet<>()).add(watch);
    }
  }

  void remove(RegionSubscription watch) {
    if (!watch.isPrefix) {
      byKey.computeIfPresent(
          watch.name, (_, all) -> all.remove(watch) && all.isEmpty() ? null : all);
      if (!wants(watch.name)) {
        reported.remove(watch.name);
      }
      return;
    }
    byPrefix.remove(watch);
    for (Iterator<String> keys = reported.tailMap(watch.name, true).keySet().iterator();
        keys.hasNext(); ) {
      String key = keys.next();
      if (!key.startsWith(watch.name)) {
        break;
      }
      if (!wants(key)) {
        keys.remove();
      }
    }
  }

  boolean wants(String key) {
    return byKey.containsKey(key) || byPrefix.stream().anyMatch(it -> key.startsWith(it.name));
  }

  List<RegionSubscription> all() {
    return Stream.concat(byPrefix.stream(), byKey.values().stream().flatMap(Set::stream)).toList();
  }

  List<String> prefixes() {
    return byPrefix.stream().map(watch -> watch.name).distinct().toList();
  }

  /** Returns the keys that are subscribed to by name, or were last reported to exist. */
  List<String> keys() {
    return Stream.concat(byKey.keySet().stream(), reported.keySet().stream()).toList();
  }

  /** Notifies all subscribers of a key if it has changed, and otherwise only the new ones. */
  void notifySubscribers(DistributedData.Change change, Collection<RegionSubscription> newcomers) {
    String key = change.key();
    if (!wants(key)) {
      return;
    }
    Optional<Long> version = change.entry().map(it -> Digest.of(it.value().causal().store()));
    Long before = version.isPresent() ? reported.put(key, version.get()) : reported.remove(key);
    boolean isChanged = !version.equals(Optional.ofNullable(before));
    Set<RegionSubscription> receivers = new LinkedHashSet<>(newcomers);
    if (isChanged) {
      receivers.addAll(byKey.getOrDefault(key, Set.of()));
      byPrefix.stream().filter(it -> key.startsWith(it.name)).forEach(receivers::add);
    }
    receivers.forEach(watch -> watch.deliver(change));
  }
}
