package dev.converge.node.sync.gateway;

import static java.util.concurrent.CompletableFuture.completedFuture;

import com.fasterxml.jackson.databind.JsonNode;
import dev.converge.crdt.clock.Dot;
import dev.converge.crdt.clock.ReplicaId;
import dev.converge.edge.protocol.internal.BatchPart;
import dev.converge.edge.protocol.internal.WriteItem;
import dev.converge.entity.internal.builtin.Document;
import dev.converge.entity.internal.builtin.Document.Status;
import dev.converge.entity.internal.types.Keys;
import dev.converge.node.entity.HostedType;
import dev.converge.node.security.access.AccessRules.Parent;
import dev.converge.node.security.access.Chain;
import dev.converge.node.security.access.User;
import dev.converge.node.sync.partition.DeviceTypes;
import dev.converge.node.sync.partition.GatewayNode;
import dev.converge.node.sync.session.HeldWrites.Footprint;
import dev.converge.pekko.ReadLevel;
import java.time.Duration;
import java.util.HashSet;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * Finds what orders a write among the others of its device. Unlike {@link WriteStages}, it reads
 * the ancestors, because a needless order would last as long as a node is unreachable. Thread-safe.
 */
final class Footprints {
  private static final String GROUPS = " groups";
  private static final Duration LIMIT = Duration.ofSeconds(1);
  private static final Dot UNWRITTEN = Dot.of(ReplicaId.of("_"), 1);
  private static final Set<String> PREDICTABLE = Set.of("patch", "replace", "delete", "restore");

  private final GatewayNode node;
  private final DeviceTypes types;

  Footprints(GatewayNode node, DeviceTypes types) {
    this.node = node;
    this.types = types;
  }

  /** Never fails. Ancestors that cannot be found are replaced by their whole types. */
  CompletableFuture<Footprint> of(WriteItem item, @Nullable User user) {
    String key = Keys.key(item.type(), item.id());
    if (user == null) {
      return completedFuture(new Footprint(Set.of(key), Set.of(key)));
    }
    String id = " id " + item.id();
    Set<String> changes = union(Set.of(key, id), Set.of(item.type()));
    if (node.rules().grantingTypes().contains(item.type())) {
      changes.add(GROUPS);
    }
    return CompletableFuture.allOf()
        .thenCompose(_ -> ancestors(item, user))
        .exceptionally(_ -> node.rules().ancestorTypes(item.type()))
        .thenApply(above -> new Footprint(changes, union(above, Set.of(id, GROUPS))));
  }

  /** Returns the keys of the ancestors before and after a write. */
  private CompletionStage<Set<String>> ancestors(WriteItem item, User user) {
    String key = Keys.key(item.type(), item.id());
    Parent parent = node.rules().parent(item.type()).orElse(null);
    if (parent == null || parent.isLike()) {
      return path(parent == null ? null : Keys.key(parent.followed(), item.id()), user);
    }
    JsonNode command = BatchPart.unwrapped(item.command());
    return read(key)
        .thenCompose(state ->
            state instanceof Document.State document
                    && PREDICTABLE.contains(command.path("command").asText())
                ? visibleAncestors(link(key, state), user)
                    .thenCompose(before ->
                        path(parentAfter(key, before.isPresent() ? document : null, command), user)
                            .thenApply(after -> union(before.orElse(Set.of()), after)))
                : completedFuture(node.rules().ancestorTypes(item.type())));
  }

  private @Nullable String parentAfter(
      String key, Document.@Nullable State before, JsonNode command) {
    if (!command.has("fields")) {
      return null;
    }
    TreeMap<String, Document.Field> fields = new TreeMap<>();
    if (before != null && command.path("command").asText().equals("patch")) {
      fields.putAll(before.fields());
    }
    for (var field : command.path("fields").properties()) {
      fields.put(field.getKey(), new Document.Field(field.getValue(), UNWRITTEN));
    }
    return link(key, new Document.State(Status.LIVE, fields, new TreeSet<>())).parent();
  }

  /** Returns a key with those of its ancestors. */
  private CompletionStage<Set<String>> path(@Nullable String key, User user) {
    return key == null
        ? completedFuture(Set.of())
        : stored(key)
            .thenCompose(link -> visibleAncestors(link, user))
            .thenApply(above -> union(above.orElse(Set.of()), Set.of(key)));
  }

  /** Empty if the user may not read the entity, because a wait would reveal its ancestors. */
  private CompletionStage<Optional<Set<String>>> visibleAncestors(Chain.Link entity, User user) {
    return Chain.of(entity)
        .completeAsync(this::stored)
        .thenApply(chain ->
            user.isInAny(chain.readers())
                ? Optional.of(Set.copyOf(chain.ancestors()))
                : Optional.empty());
  }

  private CompletionStage<Chain.Link> stored(String key) {
    return read(key).thenApply(state -> link(key, state));
  }

  private Chain.Link link(String key, Object state) {
    return node.rules().link(Keys.typeOf(key), Keys.idOf(key), state);
  }

  private CompletionStage<Object> read(String key) {
    HostedType<?, ?, ?> type = Objects.requireNonNull(types.find(Keys.typeOf(key)));
    String id = Keys.idOf(key);
    return node.findFor(id)
        .orElseThrow()
        .read(type.type(), id, ReadLevel.local(), LIMIT)
        .thenApply(answer -> answer.state());
  }

  private static Set<String> union(Set<String> one, Set<String> other) {
    Set<String> both = new HashSet<>(one);
    both.addAll(other);
    return both;
  }
}
