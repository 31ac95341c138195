package dev.converge.node.sync.gateway;

import dev.converge.crdt.clock.CausalContext;
import dev.converge.crdt.clock.Dot;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.engine.event.OriginId;
import dev.converge.engine.fold.Folded;
import dev.converge.engine.fold.HistoryPage;
import dev.converge.engine.internal.replica.EntityReplica;
import dev.converge.node.sync.gateway.TagsType.Tag;
import dev.converge.pekko.Choice;
import dev.converge.pekko.CommandRefusedException;
import dev.converge.pekko.CommandTooLateException;
import dev.converge.pekko.EarlierRequestMissingException;
import dev.converge.pekko.Effect;
import dev.converge.pekko.EntityAnswer;
import dev.converge.pekko.EntityRef;
import dev.converge.pekko.EntityUnavailableException;
import dev.converge.pekko.HistoryWithStates;
import dev.converge.pekko.OpenConflict;
import dev.converge.pekko.ReadLevel;
import dev.converge.pekko.RequestReusedException;
import dev.converge.pekko.RunOptions;
import dev.converge.pekko.SessionToken;
import dev.converge.pekko.batch.BatchRefusedException;
import dev.converge.replica.entity.LocalBatch;
import dev.converge.replica.wire.BatchMark;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Flow;
import org.jspecify.annotations.Nullable;

/** An entity at a {@link SimulatedNode}. Waits for nothing: what is not here now fails. */
final class SimulatedEntity implements EntityRef<Tag, Tag, List<String>> {
  private final SimulatedNode node;
  private final String id;
  private final String key;

  /** Whether {@link #run} only notes its command, as a part of a batch. */
  private boolean isPart;

  private Tag noted = new Tag("", false);
  private RunOptions notedOptions = RunOptions.DEFAULT;

  SimulatedEntity(SimulatedNode node, String id) {
    this.node = node;
    this.id = id;
    this.key = new TagsType().type().key(id);
  }

  @Override
  public String id() {
    return id;
  }

  @Override
  public CompletionStage<EntityAnswer<List<String>>> run(Tag command, RunOptions options) {
    if (isPart) {
      noted = command;
      notedOptions = options;
      return new CompletableFuture<>();
    }
    return node.writeGate.thenApply(now -> decided(command, options));
  }

  /** Works like {@link LocalBatch#run}. */
  @SuppressWarnings("unchecked") // there is one type
  static List<EntityAnswer<?>> runTogether(
      SimulatedNode node, List<LocalBatch.Part<?, ?, ?>> batch) {
    List<SimulatedEntity> parts = new ArrayList<>();
    for (LocalBatch.Part<?, ?, ?> part : batch) {
      SimulatedEntity entity = new SimulatedEntity(node, part.id());
      entity.isPart = true;
      var unused = ((LocalBatch.Part<Tag, Tag, List<String>>) part).write().apply(entity);
      parts.add(entity);
    }
    Map<SimulatedEntity, CausalContext> effects = new LinkedHashMap<>();
    if (parts.stream().allMatch(part -> part.counted(part.notedOptions).isEmpty())) {
      for (SimulatedEntity part : parts) {
        try {
          part.admit(part.noted, part.notedOptions)
              .ifPresent(context -> effects.put(part, context));
        } catch (RuntimeException e) {
          throw new BatchRefusedException(parts.indexOf(part), part.key, e);
        }
      }
    }
    int following = effects.size();
    for (Map.Entry<SimulatedEntity, CausalContext> effect : effects.entrySet()) {
      SimulatedEntity part = effect.getKey();
      node.next(part.key);
      part.store(
          part.noted, part.notedOptions, effect.getValue(), new BatchMark(--following, 0, 0));
    }
    requireTimelyCommit(node);
    return parts.stream()
        .<EntityAnswer<?>>map(part -> part.answer(part.counted(part.notedOptions)))
        .toList();
  }

  private List<Dot> counted(RunOptions options) {
    return node.replica(key).find(Objects.requireNonNull(options.request())).stream().toList();
  }

  private EntityAnswer<List<String>> decided(Tag command, RunOptions options) {
    if (counted(options).isEmpty()) {
      admit(command, options)
          .ifPresent(context -> {
            store(command, options, context, null);
            requireTimelyCommit(node);
          });
    }
    return answer(counted(options));
  }

  /** Returns the context of a command's event; empty if it has no effect. */
  private Optional<CausalContext> admit(Tag command, RunOptions options) {
    EntityReplica<List<String>, Tag> replica = node.replica(key);
    SessionToken seen = Objects.requireNonNull(options.seen());
    requireHere(seen);
    CausalContext context = CausalContext.empty();
    for (SimulatedNode.Row row : node.journal()) {
      if (row.key().equals(key) && row.lsn() <= seen.positions().get(row.origin())) {
        context = context.with(row.event().dot());
      }
    }
    for (OriginId earlier : options.own()) {
      if (replica.find(earlier).isEmpty()) {
        throw new EarlierRequestMissingException(earlier);
      }
      for (SimulatedNode.Row row : node.journal()) {
        OriginId other = Objects.requireNonNull(row.event().originId());
        if (row.key().equals(key)
            && Objects.equals(other.author(), earlier.author())
            && other.numberByAuthor() <= earlier.numberByAuthor()) {
          context = context.with(row.event().dot());
        }
      }
    }
    Effect<Tag> effect =
        new TagsType().type().factory().apply(id).onCommand(replica.state(), command);
    if (effect instanceof Effect.Refuse<Tag> refuse) {
      throw new CommandRefusedException(refuse.reason());
    }
    if (!(effect instanceof Effect.Persist<Tag>)) {
      return Optional.empty();
    }
    long late = node.next(key) - Objects.requireNonNull(options.notAfter());
    if (late > 0) {
      throw new CommandTooLateException(late);
    }
    return Optional.of(context);
  }

  private void store(
      Tag command, RunOptions options, CausalContext context, @Nullable BatchMark mark) {
    OriginId request = Objects.requireNonNull(options.request());
    node.mint(key, command, request, context, mark);
    node.commandHashes.put(request, Objects.requireNonNull(options.commandHash()));
    node.authors.put(request, Objects.requireNonNullElse(options.author(), ""));
  }

  private static void requireTimelyCommit(SimulatedNode node) {
    if (node.commitIsSlow.getAsBoolean()) {
      throw new EntityUnavailableException("there is no answer within 3000 ms", null);
    }
  }

  private void requireHere(SessionToken seen) {
    if (!node.vector().covers(seen.positions())) {
      throw new EntityUnavailableException("that is not here yet", null);
    }
  }

  private EntityAnswer<List<String>> answer(List<Dot> written) {
    EntityReplica<List<String>, Tag> replica = node.replica(key);
    VersionVector place = VersionVector.empty();
    for (Dot dot : written) {
      SimulatedNode.Row row = node.row(key, dot).orElseThrow();
      place = place.with(row.origin(), row.lsn());
    }
    return new EntityAnswer<>(
        id,
        replica.state(),
        replica.vector(),
        false,
        node.token(key),
        written,
        0,
        SessionToken.of(place),
        replica.latestTime(),
        null);
  }

  @Override
  public CompletionStage<EntityAnswer<List<String>>> get(
      ReadLevel level, @Nullable Duration limit) {
    if (node.unreadable.containsKey(key)) {
      return CompletableFuture.failedFuture(node.unreadable.get(key));
    }
    return node.readGate.get().thenCompose(now -> read(level));
  }

  private CompletionStage<EntityAnswer<List<String>>> read(ReadLevel level) {
    try {
      if (level instanceof ReadLevel.Session session) {
        requireHere(session.token());
      }
      return CompletableFuture.completedFuture(answer(List.of()));
    } catch (EntityUnavailableException e) {
      return CompletableFuture.failedFuture(e);
    }
  }

  private static AssertionError unasked() {
    return new AssertionError("no gateway asks that");
  }

  @Override
  public CompletionStage<HistoryPage<Tag>> history(int from, int limit) {
    throw unasked();
  }

  @Override
  public CompletionStage<HistoryWithStates<Tag, List<String>>> historyWithStates(
      int from, int limit) {
    throw unasked();
  }

  @Override
  public CompletionStage<EntityAnswer<List<String>>> stateAt(Instant time) {
    throw unasked();
  }

  @Override
  public CompletionStage<Optional<EntityAnswer<List<String>>>> stateAfter(Dot event) {
    throw unasked();
  }

  @Override
  public CompletionStage<Optional<Folded<Tag>>> awaitFinal(Dot event, Duration limit) {
    throw unasked();
  }

  @Override
  public CompletionStage<EntityAnswer<List<String>>> awaitFinal(
      VersionVector version, Duration limit) {
    throw unasked();
  }

  @Override
  public Flow.Publisher<EntityAnswer<List<String>>> changes() {
    throw unasked();
  }

  @Override
  public CompletionStage<List<OpenConflict<Tag>>> conflicts() {
    throw unasked();
  }

  @Override
  public CompletionStage<EntityAnswer<List<String>>> decide(
      Dot conflict, Choice<Tag> choice, RunOptions options) {
    Long stored = node.commandHashes.get(options.request());
    if (stored != null && options.commandHash() != null && !stored.equals(options.commandHash())) {
      return CompletableFuture.failedFuture(
          new RequestReusedException(Objects.requireNonNull(options.request())));
    }
    return node.writeGate.thenApply(now ->
        answer(
            List.of(
                node.replica(key)
                    .find(Objects.requireNonNull(options.request()))
                    .orElseThrow(() -> new CommandRefusedException("no conflict is open")))));
  }
}
