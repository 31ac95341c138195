package dev.converge.node.sync.gateway;

import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.converge.crdt.clock.VersionVector;
import dev.converge.entity.internal.types.Keys;
import dev.converge.node.changes.Interest;
import dev.converge.node.changes.KeyPage;
import dev.converge.node.changes.KeySelection;
import dev.converge.node.entity.HostedType;
import dev.converge.node.metrics.SyncMetrics;
import dev.converge.node.sync.partition.DeviceTypes;
import dev.converge.node.sync.partition.GatewayPartition;
import dev.converge.pekko.SessionToken;
import dev.converge.replica.sql.IdOrder;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * Lists the entities that may have changed since a sync cursor. It looks in the session's feed,
 * among the recent changes, and then in the scope index. If the cursor is older than all, it lists
 * all selected entities, so no cursor is ever too old. Thread-safe.
 */
final class ChangedKeys {
  private final DeviceTypes types;
  private final SyncMetrics metrics;
  private final int limit;

  /** Creates an instance whose pages have at most {@code limit} keys. */
  ChangedKeys(DeviceTypes types, SyncMetrics metrics, int limit) {
    this.types = types;
    this.metrics = metrics;
    this.limit = limit;
  }

  /** Lists the keys of one partition that sort after {@code after}. */
  CompletionStage<KeyPage> list(
      SessionFeed feed,
      SelectedPartitions.Part part,
      SyncCursor from,
      String after,
      @Nullable UserPage user) {
    if (!part.lacking().isEmpty() || (user != null && !user.needsOnlyChanges())) {
      return search(part, from, after, user);
    }
    part.partition().requireConfirmed();
    return feed.after(
            part.partition(), from, user == null ? Interest.NO_RULES : user.user().groups())
        .thenCompose(routed -> {
          if (routed.isEmpty()) {
            return search(part, from, after, user);
          }
          metrics.lookup("memory");
          return completedFuture(KeyPage.first(routed.get(), after, limit));
        });
  }

  private CompletionStage<KeyPage> search(
      SelectedPartitions.Part part, SyncCursor from, String after, @Nullable UserPage user) {
    if (user != null) {
      metrics.lookup("index");
      return user.list(part, from, after, limit);
    }
    part.partition().requireConfirmed();
    // A first load lists all that is wanted anyway.
    Set<String> lacking = new TreeSet<>(part.lacking());
    if (from.token().equals(SessionToken.EMPTY)) {
      lacking.removeAll(part.want().prefixes());
    }
    return changed(part.partition(), from.token().positions(), part.want(), after)
        .thenCombine(all(part.partition(), lacking, after), KeyPage::and);
  }

  private CompletionStage<KeyPage> changed(
      GatewayPartition partition, VersionVector position, KeySelection want, String after) {
    Optional<KeyPage> inMemory = partition.recent().since(position, want, after, limit);
    if (inMemory.isPresent()) {
      metrics.lookup("memory");
      return completedFuture(inMemory.get());
    }
    return partition
        .changed(position, want, after, limit)
        .thenCompose(indexed -> {
          metrics.lookup(indexed.isPresent() ? "index" : "scan");
          return indexed.isPresent()
              ? completedFuture(indexed.get())
              : all(partition, want.prefixes(), after)
                  .thenApply(KeyPage.first(want.keys(), after, limit)::and);
        });
  }

  /** Lists the next entities of the journal, changed or not. */
  private CompletionStage<KeyPage> all(
      GatewayPartition partition, Set<String> prefixes, String after) {
    CompletionStage<KeyPage> all = completedFuture(KeyPage.EMPTY);
    for (String prefix : prefixes) {
      HostedType<?, ?, ?> type = types.find(Keys.typeOf(prefix));
      boolean isBegun = after.startsWith(prefix);
      if (type != null && (isBegun || IdOrder.BY_CODE_POINT.compare(after, prefix) < 0)) {
        // One after the other: thousands at once would hold up the lists of all other devices.
        String afterId = isBegun ? Keys.idOf(after) : "";
        all =
            all.thenCompose(others ->
                partition
                    .ids(type.type(), Keys.idOf(prefix), afterId, limit)
                    .thenApply(ids -> ids.stream().map(type.type()::key).toList())
                    .thenApply(keys ->
                        keys.isEmpty() ? others : others.and(KeyPage.first(keys, after, limit))));
      }
    }
    return all;
  }
}
