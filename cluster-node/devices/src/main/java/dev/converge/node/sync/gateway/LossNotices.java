package dev.converge.node.sync.gateway;

import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.converge.crdt.clock.VersionVector;
import dev.converge.edge.protocol.Frame;
import dev.converge.edge.protocol.WriteName;
import dev.converge.edge.protocol.internal.Capabilities;
import dev.converge.edge.protocol.internal.EntityState;
import dev.converge.edge.protocol.internal.Loss;
import dev.converge.entity.internal.types.Keys;
import dev.converge.node.changes.KeySelection;
import dev.converge.node.history.Author;
import dev.converge.node.sync.partition.GatewayNode;
import dev.converge.node.sync.partition.LossQuery;
import dev.converge.node.sync.partition.LossQuery.Suspect;
import dev.converge.node.sync.partition.LostWrites;
import dev.converge.node.sync.session.GatewaySession;
import dev.converge.node.sync.session.OpenSession;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Adds the notices of lost writes to the response to a {@code got}. Thread-safe. */
final class LossNotices {
  private final GatewayNode node;
  private final LostWrites finder;
  private final HistoryVerifier historyVerifier;

  LossNotices(GatewayNode node, LostWrites finder, HistoryVerifier historyVerifier) {
    this.node = node;
    this.finder = finder;
    this.historyVerifier = historyVerifier;
  }

  /** Returns the response with the notices before its changes. */
  CompletionStage<List<Frame>> addTo(OpenSession open, Frame.Got got, List<Frame> response) {
    if (!(response.getLast() instanceof Frame.Changes changes)
        || (changes.items().isEmpty() && got.check().isEmpty())
        || !open.can(Capabilities.LOST)
        || !(open.can(Capabilities.KEPT) || open.with(GatewaySession::decisions) > 0)) {
      return completedFuture(response);
    }
    String author =
        open.who().user().isPresent() ? Author.of(open.record().writer(open.who())) : null;
    Map<Integer, List<Suspect>> byPartition =
        suspects(open, got, changes).values().stream()
            .filter(finder::mayFind)
            .collect(Collectors.groupingBy(it -> node.layout().partitionOf(it.id())));
    CompletionStage<List<Loss>> all = completedFuture(List.of());
    for (Map.Entry<Integer, List<Suspect>> part : byPartition.entrySet()) {
      all =
          all.thenCombine(
              search(part.getKey(), new LossQuery(open.device(), author, part.getValue())),
              (before, more) -> Stream.concat(before.stream(), more.stream()).toList());
    }
    return all.thenApply(losses -> {
      if (losses.isEmpty()) {
        return response;
      }
      List<Frame> longer = new ArrayList<>(response);
      longer.add(longer.size() - 1, new Frame.Lost(losses));
      return longer;
    });
  }

  private Map<String, Suspect> suspects(OpenSession open, Frame.Got got, Frame.Changes changes) {
    VersionVector all = VersionVector.empty();
    VersionVector cursor =
        got.from() == null ? all : SessionFeed.cursor(open, got.from()).token().positions();
    // A node that lags may lack the loser, or the winner, and would take a true report back.
    boolean isLagging =
        !(got.check().isEmpty() && got.behind().isEmpty()) && historyVerifier.isLagging(open);
    KeySelection behind = KeySelection.of(got.behind());
    Map<String, Suspect> suspects = new LinkedHashMap<>();
    for (EntityState item : changes.items()) {
      if (item.problem() == null && item.erased() == null) {
        String key = Keys.key(item.type(), item.id());
        // The cursor has passed an entity that is behind, perhaps while the device could take no
        // notice.
        VersionVector since =
            !behind.has(key)
                ? cursor
                : open.with(it -> it.searchBehind(key, isLagging ? all : cursor));
        suspects.put(key, new Suspect(item.type(), item.id(), since, !item.gone(), List.of()));
      }
    }

    for (Loss.Check check : got.check()) {
      if (open.who().scopes().hasEntity(check.type(), check.id())) {
        String key = Keys.key(check.type(), check.id());
        Suspect item = suspects.get(key);
        boolean isSent = item != null && item.isSent();
        List<WriteName> reported = isLagging ? List.of() : check.lost();
        suspects.put(key, new Suspect(check.type(), check.id(), all, isSent, reported));
      }
    }
    return suspects;
  }

  /** An entity that is only checked must not stop the sync; the device names it again. */
  private CompletionStage<List<Loss>> search(int number, LossQuery query) {
    return node.find(number)
        .map(partition -> partition.lostWrites(query, finder))
        .orElseGet(() -> CompletableFuture.failedFuture(node.unavailable(number)))
        .exceptionallyCompose(error ->
            query.entities().stream().anyMatch(Suspect::isSent)
                ? CompletableFuture.failedFuture(error)
                : completedFuture(List.of()));
  }
}
