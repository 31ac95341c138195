package dev.converge.node.sync.gateway;

import static java.util.concurrent.CompletableFuture.completedFuture;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.TextNode;
import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.edge.protocol.Frame;
import dev.converge.edge.protocol.internal.Capabilities;
import dev.converge.edge.protocol.internal.EntityState;
import dev.converge.edge.protocol.internal.Filter;
import dev.converge.edge.protocol.internal.FrameCodec;
import dev.converge.engine.fold.UserCodeException;
import dev.converge.engine.internal.fold.UserCode;
import dev.converge.entity.internal.builtin.Document;
import dev.converge.entity.internal.builtin.KeyedJson;
import dev.converge.entity.internal.types.Keys;
import dev.converge.node.changes.LogPositions;
import dev.converge.node.changes.RecentChanges;
import dev.converge.node.entity.Cart;
import dev.converge.node.entity.HostedType;
import dev.converge.node.security.access.AccessRules;
import dev.converge.node.security.access.Chain;
import dev.converge.node.sync.partition.DeviceTypes;
import dev.converge.node.sync.partition.GatewayNode;
import dev.converge.node.sync.partition.GatewayPartition;
import dev.converge.node.sync.partition.ReadFailures;
import dev.converge.node.sync.session.OpenSession;
import dev.converge.node.types.GuardedType;
import dev.converge.pekko.EntityAnswer;
import dev.converge.pekko.EntityErasedException;
import dev.converge.pekko.ReadLevel;
import dev.converge.pekko.SessionToken;
import dev.converge.pekko.StateCodec;
import dev.converge.replica.logging.Loggers;
import dev.converge.replica.memory.DecodedSize;
import dev.converge.replica.threads.Failures;
import java.time.Duration;
import java.util.Base64;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Encodes entity states for devices. An entity that many devices follow is read and encoded once
 * for each change, and recent versions are kept as the bases of patches. Thread-safe.
 */
final class EncodedStates {
  private static final Logger LOG = Loggers.of(EncodedStates.class);
  private static final Duration LIMIT = Duration.ofSeconds(5);

  /** What {@link FrameCodec} reads, less the levels of the message around a patch. */
  private static final int MAX_DEPTH = 66;

  private static final int MAX_DIGITS = 1_000;

  /**
   * An entity, ready to be sent.
   *
   * @param state may hold the placeholder of a {@link LargeState}
   * @param shown the state as HTTP shows it, for conditions; null if the entity is erased
   * @param size the {@link DecodedSize} of the state as JSON
   * @param isComplete false if there is no state, or this node cannot fold all of its events yet
   * @param isVoid whether the entity has events but does not exist
   * @param readers those of a user's groups that may read it, once {@link UserStates} has decided
   * @param link what the state says about access; null without a state or without rules
   */
  record Encoded(
      EntityState state,
      SessionToken seen,
      @Nullable Supplier<JsonNode> shown,
      int size,
      boolean isComplete,
      boolean isVoid,
      Set<String> readers,
      Chain.@Nullable Link link) {
    Encoded(
        EntityState state,
        SessionToken seen,
        @Nullable Supplier<JsonNode> shown,
        int size,
        boolean isComplete) {
      this(state, seen, shown, size, isComplete, false, Set.of(), null);
    }

    Encoded withLink(Chain.Link found) {
      return new Encoded(state, seen, shown, size, isComplete, isVoid, readers, found);
    }

    /** Returns a copy for these readers, whose {@link #seen} covers the ancestors too. */
    Encoded decidedBy(SessionToken ancestors, Set<String> groups) {
      return new Encoded(
          state, seen.merge(ancestors), shown, size, isComplete, isVoid, groups, link);
    }

    /** Returns the notice of an entity that cannot be sent. */
    static Encoded failed(String key, Frame.Problem problem) {
      return new Encoded(
          EntityState.failed(Keys.typeOf(key), Keys.idOf(key), problem),
          SessionToken.EMPTY,
          null,
          problem.detail().length(),
          false);
    }

    /**
     * Returns false if filters name the entity, and none of them takes its state. A prefix takes
     * only entities that exist.
     *
     * @throws UserCodeException if the state cannot be rendered
     */
    boolean meetsConditions(OpenSession open) {
      // A device that knows no patches does not know the notice that removes an entity either.
      boolean needsId = isVoid && open.can(Capabilities.PATCH);
      boolean isRejected = false;
      for (Filter filter : open.hello().want()) {
        if (filter.has(state.type(), state.id())) {
          if ((!needsId || filter.prefix() == null)
              && (shown == null || filter.where().isEmpty() || filter.matches(shown.get()))) {
            return true;
          }
          isRejected = true;
        }
      }
      return !isRejected;
    }
  }

  /** Identifies a read; {@code at} is null for the latest state. */
  private record Name(String key, boolean code, @Nullable VersionVector at) {}

  private record Read(VersionVector at, CompletableFuture<Encoded> result, int size) {}

  private final GatewayNode node;
  private final DeviceTypes types;
  private final Throttle throttle;
  private final Cache<Name, Read> reads;
  private final PatchBases versions;
  private final Set<String> folding = ConcurrentHashMap.newKeySet();

  EncodedStates(GatewayNode node, DeviceTypes types, Throttle throttle, GatewayMemory memory) {
    this.node = node;
    this.types = types;
    this.throttle = throttle;
    // Expires soon, since a repair changes a state without a commit.
    this.reads =
        Caffeine.newBuilder()
            .executor(Runnable::run)
            .expireAfterWrite(Duration.ofSeconds(10))
            .maximumWeight(memory.latestStates())
            .<Name, Read>weigher((_, read) -> heap(read.size()))
            .build();
    this.versions = new PatchBases(memory.patchBases());
  }

  /** Estimates the heap that a cached state takes. */
  static int heap(int jsonBytes) {
    return (int) Math.min(Integer.MAX_VALUE, 1_000 + 6L * jsonBytes);
  }

  /**
   * Returns an entity with all that was committed before the call, or its problem if a retry would
   * fail in the same way. Fails with {@link ReadDeferredException} if the gateway is too busy, and
   * with the entity's exception if that may be transient.
   *
   * @param code whether the state is wanted as the bytes of its codec
   */
  CompletableFuture<Encoded> latest(String key, boolean code) {
    HostedType<?, ?, ?> type = types.find(Keys.typeOf(key));
    if (type == null) {
      return completedFuture(Encoded.failed(key, unknownType(Keys.typeOf(key))));
    }
    int number = node.layout().partitionOf(Keys.idOf(key));
    GatewayPartition partition = node.find(number).orElse(null);
    if (partition == null) {
      return CompletableFuture.failedFuture(node.unavailable(number));
    }
    RecentChanges recent = partition.recent();
    Name name = new Name(key, code, null);
    Read cached = reads.getIfPresent(name);
    if (cached != null
        && !cached.result().isCompletedExceptionally()
        && recent.isUnchanged(key, cached.at())) {
      return cached.result();
    }
    VersionVector at = recent.upTo();
    ReadLevel level = ReadLevel.session(SessionToken.of(at));
    CompletableFuture<Encoded> result =
        throttle
            .run(1, () -> read(partition, type, Keys.idOf(key), level, code))
            // The polls that wait for the state would otherwise run in the entity's turn.
            .thenApplyAsync(state -> state.orElseThrow(ReadDeferredException::new), node.executor())
            .exceptionallyCompose(error ->
                ReadFailures.isTransient(Failures.cause(error))
                    ? CompletableFuture.failedFuture(error)
                    : completedFuture(unavailable(key, Failures.cause(error))))
            .toCompletableFuture();
    return cached(name, at, result);
  }

  /**
   * Returns an entity as it was at a position, or a problem if that cannot be told. Devices that
   * one commit has woken share the read. Fails only with {@link ReadDeferredException}.
   */
  CompletableFuture<Encoded> at(String key, boolean code, SessionToken position) {
    HostedType<?, ?, ?> type = types.find(Keys.typeOf(key));
    GatewayPartition partition = node.findFor(Keys.idOf(key)).orElse(null);
    Encoded unknown =
        Encoded.failed(
            key, Frame.Problem.of(Frame.Problem.UNAVAILABLE, "the earlier state cannot be read"));
    if (type == null || partition == null) {
      return completedFuture(unknown);
    }
    VersionVector rows = position.positions().meet(partition.held());
    Name name = new Name(key, code, rows);
    Read cached = reads.getIfPresent(name);
    if (cached != null && !cached.result().isCompletedExceptionally()) {
      return cached.result();
    }
    return cached(
        name,
        rows,
        throttle
            .run(
                1,
                () ->
                    readAt(partition, type, Keys.idOf(key), rows, code)
                        .exceptionally(_ -> Optional.empty()))
            .thenApply(state -> state.orElseThrow(ReadDeferredException::new).orElse(unknown))
            .toCompletableFuture());
  }

  /** Implements {@link dev.converge.node.changes.StateSource}. The recipients share its read. */
  CompletionStage<Optional<JsonNode>> shownAt(String key, VersionVector position) {
    SessionToken token = SessionToken.of(position);
    boolean isReached =
        node.findFor(Keys.idOf(key)).filter(it -> it.recent().upTo().covers(position)).isPresent();
    return latest(key, false)
        .thenCompose(state ->
            !state.isComplete() || (isReached && token.covers(state.seen()))
                ? completedFuture(shown(state))
                : foldedAt(key, token));
  }

  /** Folds an entity once at a time, since one that changes constantly is always ahead. */
  private CompletionStage<Optional<JsonNode>> foldedAt(String key, SessionToken position) {
    return folding.add(key)
        ? at(key, false, position)
            .whenComplete((_, _) -> folding.remove(key))
            .thenApply(EncodedStates::shown)
        : completedFuture(Optional.empty());
  }

  private static Optional<JsonNode> shown(Encoded state) {
    return Optional.ofNullable(state.isComplete() ? state.shown() : null).map(Supplier::get);
  }

  private <S> CompletionStage<Optional<Encoded>> readAt(
      GatewayPartition partition,
      HostedType<?, ?, S> type,
      String id,
      VersionVector rows,
      boolean code) {
    return partition
        .readAt(type.type(), id, rows)
        .thenApply(found -> found.map(it -> withLink(encode(type, id, it, code), it)));
  }

  private CompletableFuture<Encoded> cached(
      Name name, VersionVector at, CompletableFuture<Encoded> result) {
    Read begun = new Read(at, result, 0);
    reads.put(name, begun);
    return result.thenApply(found -> {
      reads.asMap().replace(name, begun, new Read(at, result, found.size()));
      return found;
    });
  }

  static Encoded unavailable(String key, Throwable cause) {
    LOG.warn("cannot send {} to devices: {}", key, cause.getMessage());
    return Encoded.failed(
        key, Frame.Problem.of(Frame.Problem.UNAVAILABLE, String.valueOf(cause.getMessage())));
  }

  static Frame.Problem unknownType(String type) {
    return Frame.Problem.of(Frame.Problem.UNKNOWN_TYPE, "unknown entity type '" + type + "'");
  }

  /** Forgets the states of a partition that reopens, as it may give out positions again. */
  void forget(int partition) {
    Predicate<String> isThere = key -> node.layout().partitionOf(Keys.idOf(key)) == partition;
    reads.asMap().keySet().removeIf(name -> isThere.test(name.key()));
    versions.removeIf(isThere);
  }

  /** Begins the states of a response to a session. */
  ResponseStates newResponse(OpenSession open) {
    return new ResponseStates(versions, open);
  }

  /** Releases the bases of patches that no session has used for a long time. */
  void expire() {
    versions.evict();
  }

  /** Reads an entity at a level, past the cache. */
  CompletionStage<Encoded> read(
      HostedType<?, ?, ?> type, String id, ReadLevel level, boolean code) {
    int number = node.layout().partitionOf(id);
    GatewayPartition partition = node.find(number).orElse(null);
    if (partition == null) {
      return CompletableFuture.failedFuture(node.unavailable(number));
    }
    // A state's token must name no other partition, or no later state would cover it.
    ReadLevel own =
        level instanceof ReadLevel.Session session
            ? ReadLevel.session(LogPositions.own(partition.id(), session.token()))
            : level;
    return read(partition, type, id, own, code);
  }

  private <C, E, S> CompletionStage<Encoded> read(
      GatewayPartition partition,
      HostedType<C, E, S> type,
      String id,
      ReadLevel level,
      boolean code) {
    return partition
        .read(type.type(), id, level, LIMIT)
        .thenApply(response -> withLink(encode(type, id, response, code), response))
        .exceptionallyCompose(error -> {
          if (!(Failures.cause(error) instanceof EntityErasedException erased)) {
            return CompletableFuture.failedFuture(error);
          }
          SessionToken seen = SessionToken.of(partition.held());
          String why = String.valueOf(erased.getMessage());
          return completedFuture(
              new Encoded(
                  EntityState.erased(type.type().name(), id, seen.text(), 0, why),
                  seen,
                  null,
                  0,
                  false));
        });
  }

  private Encoded withLink(Encoded encoded, EntityAnswer<?> response) {
    AccessRules rules = node.rules();
    String type = encoded.state().type();
    return rules.types().contains(type) && !response.version().isEmpty()
        ? encoded.withLink(rules.link(type, encoded.state().id(), response.state()))
        : encoded;
  }

  /**
   * A codec would also give users the last fields of a deleted document, and the items of an
   * expired cart.
   */
  @SuppressWarnings("unchecked") // S is the state of the document or the cart
  private <S> S disclosed(String type, S state) {
    if (state instanceof Cart.State cart) {
      return (S) cart.visible();
    }
    return state instanceof Document.State document
            && document.status() == Document.Status.DELETED
            && node.rules().types().contains(type)
        ? (S) new Document.State(document.status(), new TreeMap<>(), document.deletions())
        : state;
  }

  private <S> Encoded encode(
      HostedType<?, ?, S> type, String id, EntityAnswer<S> response, boolean code) {
    String name = type.type().name();
    String seen = response.token().text();
    long time = response.time().millis();
    S state = disclosed(name, response.state());
    StateCodec<S> codec = code ? type.type().states() : null;
    KeyedJson<?> keyed = GuardedType.keyed(type, state, codec != null);
    Rendering sent = keyed == null ? render(type, codec, state) : defer(keyed, type, codec, state);
    String version = codec == null ? null : SessionToken.of(response.version()).text();
    int form = codec == null ? 0 : codec.version();
    return new Encoded(
        new EntityState(name, id, seen, time, sent.state(), form, version, null),
        response.token(),
        sent.shown(),
        sent.size(),
        response.parked() == 0,
        response.version().isEmpty()
            && response.parked() == 0
            && !response.token().equals(SessionToken.EMPTY),
        Set.of(),
        null);
  }

  /** The parts of an {@link Encoded} that depend on the form. */
  record Rendering(JsonNode state, Supplier<JsonNode> shown, int size) {}

  private static <S> Rendering defer(
      KeyedJson<?> keyed, HostedType<?, ?, S> type, @Nullable StateCodec<S> codec, S state) {
    LargeState<?> large =
        new LargeState<>(keyed, codec != null, () -> render(type, codec, state).state());
    return new Rendering(
        large.placeholder(),
        codec == null ? large::rendered : () -> type.state(state),
        large.size());
  }

  /** Renders a whole state: as HTTP shows it if the codec is null. */
  static <S> Rendering render(HostedType<?, ?, S> type, @Nullable StateCodec<S> codec, S state) {
    if (codec == null) {
      JsonNode tree = type.state(state);
      requireReadable(tree, 1);
      byte[] text = FrameCodec.bytes(tree);
      JsonNode shown = RenderedState.of(tree, text);
      return new Rendering(shown, () -> shown, DecodedSize.ofJson(text));
    }
    String bytes;
    try {
      bytes = Base64.getEncoder().encodeToString(codec.encode(state));
    } catch (Throwable e) {
      throw UserCode.failure("the state codec of type '" + type.type().name() + "'", e);
    }
    return new Rendering(TextNode.valueOf(bytes), () -> type.state(state), bytes.length());
  }

  /** Counts the values of a state, and refuses one that would make devices refuse the message. */
  static long requireReadable(JsonNode value, int depth) {
    if (value.isContainerNode() && depth > MAX_DEPTH) {
      throw new IllegalStateException(
          "its state is nested more than " + MAX_DEPTH + " levels deep");
    }
    boolean mayBeLong = value.isBigDecimal() || (value.isBigInteger() && !value.canConvertToLong());
    if (mayBeLong && value.asText().length() > MAX_DIGITS) {
      throw new IllegalStateException(
          "its state contains a number with more than " + MAX_DIGITS + " digits");
    }
    long values = 1;
    for (JsonNode inner : value) {
      values += requireReadable(inner, depth + 1);
    }
    return values;
  }
}
