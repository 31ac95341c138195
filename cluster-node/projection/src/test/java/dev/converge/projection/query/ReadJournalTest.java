package dev.converge.projection.query;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.typesafe.config.ConfigFactory;
import dev.converge.engine.conflict.ConflictResolver;
import dev.converge.engine.conflict.Resolvers;
import dev.converge.engine.fold.EventContext;
import dev.converge.node.ConvergeNode;
import dev.converge.node.config.NodeConfig;
import dev.converge.node.lifecycle.StartupException;
import dev.converge.pekko.Effect;
import dev.converge.pekko.EntityErasedException;
import dev.converge.pekko.EntityType;
import dev.converge.pekko.Erasure;
import dev.converge.pekko.ReplicatedEntity;
import dev.converge.pekko.RunOptions;
import dev.converge.pekko.SessionToken;
import dev.converge.pekko.feed.FeedCursor;
import dev.converge.pekko.feed.FeedGoneException;
import dev.converge.pekko.javadsl.CommandHandler;
import dev.converge.pekko.javadsl.EventHandler;
import dev.converge.pekko.javadsl.ReplicatedEventSourcedBehavior;
import dev.converge.pekko.javadsl.ReplicatedEventSourcing;
import dev.converge.pekko.javadsl.ReplicationContext;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.apache.pekko.Done;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.japi.Pair;
import org.apache.pekko.persistence.query.Offset;
import org.apache.pekko.persistence.query.PersistenceQuery;
import org.apache.pekko.persistence.query.typed.EventEnvelope;
import org.apache.pekko.projection.eventsourced.javadsl.EventSourcedProvider;
import org.apache.pekko.serialization.Serialization;
import org.apache.pekko.serialization.SerializationExtension;
import org.apache.pekko.serialization.Serializer;
import org.apache.pekko.serialization.Serializers;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.stream.javadsl.Source;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import scala.Option;
import scala.jdk.javaapi.FutureConverters;

/** The read journal of one node. Every test has its own entity types. */
@Tag("integration")
@Tag("any-partitions")
class ReadJournalTest {
  record Add(long by) {}

  record Total(long sum) {}

  /** Of two concurrent additions of the same amount, the later is discarded. */
  private static class Sum extends ReplicatedEntity<Add, Add, Total> {
    @Override
    public Total emptyState() {
      return new Total(0);
    }

    @Override
    public Effect<Add> onCommand(Total total, Add add) {
      return Effect.persist(add);
    }

    @Override
    public Total onEvent(Total total, Add add, EventContext context) {
      return new Total(total.sum() + add.by());
    }

    @Override
    public ConflictResolver<Total, Add> conflicts() {
      return Resolvers.firstWriterWins(add -> Long.toString(add.by()));
    }
  }

  /** Stands for a deployment whose handler no longer accepts a stored event. */
  private static final class Brittle extends Sum {
    static volatile boolean isBroken;

    @Override
    public Total onEvent(Total total, Add add, EventContext context) {
      if (isBroken && add.by() == 13) {
        throw new IllegalStateException("broken code");
      }
      return super.onEvent(total, add, context);
    }
  }

  private static final class Tagged extends ReplicatedEventSourcedBehavior<Add, Add, Total> {
    Tagged(ReplicationContext replication) {
      super(replication);
    }

    @Override
    public Total emptyState() {
      return new Total(0);
    }

    @Override
    protected CommandHandler<Add, Add, Total> commandHandler() {
      return (total, add) -> Effect().persist(add);
    }

    @Override
    protected EventHandler<Total, Add> eventHandler() {
      return (total, add, context) -> new Total(total.sum() + add.by());
    }

    @Override
    @SuppressWarnings("ReferenceEquality") // as in Pekko's manual
    public Set<String> tagsFor(Add add) {
      ReplicationContext at = getReplicationContext();
      if (at.replicaId() != at.origin() || !at.origin().id().startsWith("node-1")) {
        return Set.of();
      }
      return Set.of(add.by() % 2 == 0 ? "even" : "odd", "of-" + persistenceId().entityId());
    }
  }

  /** Can be compacted without waiting for the offline horizon. */
  private static final class Tally extends Sum {
    @Override
    public boolean usesContext() {
      return false;
    }

    @Override
    public ConflictResolver<Total, Add> conflicts() {
      return Resolvers.none();
    }
  }

  private static final EntityType<Add, Add, Total> SLICED = EntityType.of("sliced", Sum::new);
  private static final EntityType<Add, Add, Total> STALE = EntityType.of("stale", Sum::new);
  private static final EntityType<Add, Add, Total> SINGLE = EntityType.of("single", Sum::new);
  private static final EntityType<Add, Add, Total> NAMED = EntityType.of("zz-named", Sum::new);
  private static final EntityType<Add, Add, Total> ERASED = EntityType.of("erased", Sum::new);
  private static final EntityType<Add, Add, Total> QUIET = EntityType.of("quiet", Sum::new);
  private static final EntityType<Add, Add, Total> HOT =
      EntityType.<Add, Add, Total>of("hot", Tally::new)
          .withStates(Total.class)
          .withDeleteEventsOnSnapshot();
  private static final EntityType<Add, Add, Total> LEFT =
      ReplicatedEventSourcing.actorType("left", Tagged::new);
  private static final EntityType<Add, Add, Total> RIGHT =
      ReplicatedEventSourcing.actorType("right", Tagged::new);

  private static final EntityType<Add, Add, Total> BRITTLE = EntityType.of("brittle", Brittle::new);

  private static final Offset START = Offset.noOffset();
  private static final AtomicLong CLOCK_AHEAD = new AtomicLong();

  @TempDir static Path directory;
  private static ConvergeNode node;
  private static ConvergeReadJournal journal;

  /** Skips compacted events and delivers erasures. */
  private static ConvergeReadJournal lenient;

  @BeforeAll
  static void start() throws StartupException, IOException {
    String manual =
        Files.readString(Path.of("../../docs/projections.md"))
            .split("```hocon\n", -1)[1]
            .split("```", -1)[0];
    var builder =
        ConvergeNode.builder(NodeConfig.builder("node-1").dataDir(directory).build())
            .settings(ConfigFactory.parseString(manual + "audit-journal.skip-unreadable = on"))
            .clock(() -> System.currentTimeMillis() + CLOCK_AHEAD.get())
            .withoutHttp();
    List.of(SLICED, STALE, SINGLE, NAMED, ERASED, QUIET, HOT, LEFT, RIGHT, BRITTLE)
        .forEach(builder::host);
    node = builder.start();
    eventually(() -> assertThat(node.isReady() && node.unavailablePartitions().isEmpty()).isTrue());
    PersistenceQuery queries = PersistenceQuery.get(node.system());
    journal = queries.getReadJournalFor(ConvergeReadJournal.class, ConvergeReadJournal.IDENTIFIER);
    lenient = queries.getReadJournalFor(ConvergeReadJournal.class, "audit-journal");
  }

  /** The streams of an application's own actor system must not outlive the node unnoticed. */
  @AfterAll
  static void stopAndSeeThatStreamsFail() {
    ActorSystem own = ActorSystem.create("own");
    try {
      ConvergeReadJournal bound =
          PersistenceQuery.get(own)
              .getReadJournalFor(ConvergeReadJournal.class, ConvergeReadJournal.IDENTIFIER);
      Source<EventEnvelope<Add>, ?> live = bound.eventsBySlices("single", 0, 1023, START);
      assertThatThrownBy(() -> join(live.run(own)))
          .hasMessageContaining("ConvergeReadJournal.bind");
      ConvergeReadJournal.bind(own, node);
      add(SINGLE, "last", 1);
      List<String> ids = new CopyOnWriteArrayList<>();
      CompletionStage<Done> stream = live.runForeach(it -> ids.add(it.persistenceId()), own);
      eventually(() -> assertThat(ids).contains("single|last"));
      node.stop();
      assertThatThrownBy(() -> join(stream))
          .cause()
          .isNotInstanceOf(java.util.concurrent.TimeoutException.class);
    } finally {
      node.stop();
      own.terminate();
    }
  }

  private static void eventually(ThrowingRunnable assertion) {
    await().atMost(Duration.ofSeconds(60)).ignoreExceptions().untilAsserted(assertion);
  }

  private static <T> T join(CompletionStage<T> stage) {
    return stage.toCompletableFuture().orTimeout(60, TimeUnit.SECONDS).join();
  }

  private static void add(EntityType<Add, Add, Total> type, String id, long by) {
    join(node.entities().get(type, id).run(new Add(by)));
  }

  private static <T> List<T> all(Source<T, ?> source) {
    return join(source.runWith(Sink.seq(), node.system()));
  }

  private static <T> List<T> follow(Source<T, ?> source) {
    List<T> seen = new CopyOnWriteArrayList<>();
    source.runForeach(seen::add, node.system());
    return seen;
  }

  private static List<EventEnvelope<Add>> current(String type, Offset after) {
    return all(journal.currentEventsBySlices(type, 0, 1023, after));
  }

  private static List<String> lines(List<EventEnvelope<Add>> envelopes) {
    return envelopes.stream()
        .map(it -> it.persistenceId() + " #" + it.sequenceNr() + " +" + it.event().by())
        .toList();
  }

  /** Returns an offset after a round trip through the columns of Pekko's JDBC offset store. */
  private static Offset stored(Offset offset) {
    Serialization serialization = SerializationExtension.get(node.system());
    Serializer serializer = serialization.findSerializerFor(offset);
    String manifest = Serializers.manifestFor(serializer, offset);
    byte[] bytes = serializer.toBinary(offset);
    assertThat(serializer.identifier() + ":" + manifest).hasSizeLessThanOrEqualTo(4);
    assertThat(Base64.getEncoder().encodeToString(bytes)).hasSizeLessThanOrEqualTo(255);
    return (Offset) serialization.deserialize(bytes, serializer.identifier(), manifest).get();
  }

  private static String idInSlice(int slice) {
    return IntStream.range(0, 1_000_000)
        .mapToObj(Integer::toString)
        .filter(id -> journal.sliceForPersistenceId(SLICED.key(id)) == slice)
        .findFirst()
        .orElseThrow();
  }

  @Test
  void aDamagedEntityDoesNotHideTheEventsAndIdsOfLaterOnes() {
    add(BRITTLE, "before", 1);
    add(BRITTLE, "damaged", 13);
    add(BRITTLE, "later", 2);
    List<String> healthy = List.of("brittle|before #1 +1", "brittle|later #1 +2");
    Brittle.isBroken = true;
    try {
      node.entities().reload();
      eventually(() ->
          assertThatThrownBy(() -> join(node.entities().get(BRITTLE, "damaged").get()))
              .hasMessageContaining("broken code"));

      List<EventEnvelope<Add>> seen = new CopyOnWriteArrayList<>();
      var current = journal.<Add>currentEventsBySlices("brittle", 0, 1023, START);
      assertThatThrownBy(() -> join(current.runForeach(seen::add, node.system())))
          .hasMessageContainingAll("brittle/damaged", "skip-unreadable");
      assertThat(lines(seen)).isEqualTo(healthy);
      assertThat(lines(all(lenient.<Add>eventsBySlices("brittle", 0, 1023, START).take(2))))
          .isEqualTo(healthy);
      assertThatThrownBy(() -> all(journal.eventsBySlices("brittle", 0, 1023, START).take(2)))
          .hasMessageContaining("brittle/damaged");
      assertThat(all(journal.persistenceIds().filter(id -> id.startsWith("brittle")).take(3)))
          .containsExactlyInAnyOrder("brittle|before", "brittle|damaged", "brittle|later");
    } finally {
      Brittle.isBroken = false;
      join(node.entities().erase(BRITTLE, "damaged", "test", RunOptions.DEFAULT));
    }
  }

  @Test
  void slicesDivideTheEventsAndResumeAtEveryOffset() {
    List<String> ids = List.of(idInSlice(0), idInSlice(511), idInSlice(512), idInSlice(1023));
    List<String> written = new ArrayList<>();
    for (int i = 0; i < 12; i++) {
      add(SLICED, ids.get(i % 4), i);
      written.add("sliced|" + ids.get(i % 4) + " #" + (i / 4 + 1) + " +" + i);
    }

    List<EventEnvelope<Add>> events = current("sliced", START);
    assertThat(lines(events)).containsExactlyInAnyOrderElementsOf(written);
    for (int i : new int[] {0, 5, 11}) {
      assertThat(lines(current("sliced", stored(events.get(i).offset()))))
          .isEqualTo(lines(events.subList(i + 1, 12)));
    }
    for (Pair<Integer, Integer> range : journal.sliceRanges(2)) {
      List<EventEnvelope<Add>> own =
          events.stream()
              .filter(it -> it.slice() >= range.first() && it.slice() <= range.second())
              .toList();
      assertThat(
              lines(
                  all(
                      journal.currentEventsBySlices(
                          "sliced", range.first(), range.second(), START))))
          .hasSize(6)
          .isEqualTo(lines(own));
    }

    var provider =
        EventSourcedProvider.<Add>eventsBySlices(
            node.system(), ConvergeReadJournal.IDENTIFIER, "sliced", 0, 1023);
    Optional<Offset> last = Optional.of(provider.extractOffset(events.get(11)));
    List<EventEnvelope<Add>> live =
        follow(join(provider.source(() -> CompletableFuture.completedFuture(last))));
    add(SLICED, ids.get(0), 99);
    eventually(() -> assertThat(lines(live)).containsExactly("sliced|" + ids.get(0) + " #4 +99"));
  }

  @Test
  void aDiscardedEventLeavesAGapAndEveryQueryAgreesOnTheNumbers() {
    add(STALE, "a", 0);
    SessionToken early = join(node.entities().get(STALE, "a").get()).token();
    LongStream.range(1, 100).forEach(by -> add(STALE, "a", by));
    Offset before = current("stale", START).get(99).offset();
    // Both are far from the position that their context suggests, and the first is discarded.
    join(node.entities().get(STALE, "a").run(new Add(5), RunOptions.DEFAULT.withSeen(early)));
    join(node.entities().get(STALE, "a").run(new Add(500), RunOptions.DEFAULT.withSeen(early)));

    List<EventEnvelope<Add>> events = current("stale", before);
    assertThat(lines(events)).containsExactly("stale|a #102 +500");
    assertThat(all(journal.currentEventsByPersistenceId("stale|a", 100, Long.MAX_VALUE)))
        .extracting(it -> it.sequenceNr())
        .containsExactly(100L, 102L);
    assertThat(join(journal.<Add>loadEnvelope("stale|a", 102)).event()).isEqualTo(new Add(500));
    assertThat(join(journal.timestampOf("stale|a", 102)))
        .contains(Instant.ofEpochMilli(events.get(0).timestamp()));
    assertThat(join(journal.timestampOf("stale|a", 101))).isEmpty();
    assertThatThrownBy(() -> join(journal.loadEnvelope("stale|a", 103)))
        .hasCauseInstanceOf(NoSuchElementException.class);
  }

  @Test
  void theEventsOfOneEntityAreReadInARangeAndLiveInBothLanguages() {
    assertThat(all(journal.currentEventsByPersistenceId("single|a|b", 0, Long.MAX_VALUE)))
        .isEmpty();
    var live =
        journal
            .eventsByPersistenceId("single|a|b", 2, 4)
            .map(it -> it.event())
            .runWith(Sink.seq(), node.system());
    LongStream.rangeClosed(1, 5).forEach(by -> add(SINGLE, "a|b", by));

    ConvergeScalaReadJournal scala =
        PersistenceQuery.get(node.system()).readJournalFor(ConvergeReadJournal.IDENTIFIER);
    assertThat(all(scala.currentEventsByPersistenceId("single|a|b", 0, Long.MAX_VALUE).asJava()))
        .extracting(it -> it.sequenceNr())
        .containsExactly(1L, 2L, 3L, 4L, 5L);
    assertThat(join(live)).containsExactly(new Add(2), new Add(3), new Add(4));
    assertThat(all(scala.currentEventsBySlices("single", 0, 1023, START).asJava())).hasSize(5);
    assertThat(join(FutureConverters.asJava(scala.timestampOf("single|a|b", 6))))
        .isEqualTo(Option.empty());
    assertThat(scala.sliceRanges(4).last().start()).isEqualTo(768);
  }

  @Test
  void eachPersistenceIdIsEmittedOnce() {
    List.of("b", "a", "a").forEach(id -> add(NAMED, id, 1));
    List<String> live = follow(journal.persistenceIds().filter(id -> id.startsWith("zz-named|")));
    eventually(() -> assertThat(live).hasSize(2));
    add(NAMED, "a", 2);
    add(NAMED, "c", 1);
    join(
        node.entities()
            .get(NAMED, "c")
            .run(new Add(2), RunOptions.DEFAULT.withSeen(SessionToken.EMPTY)));
    add(NAMED, "d", 1);

    eventually(() ->
        assertThat(live)
            .containsExactlyInAnyOrder("zz-named|a", "zz-named|b", "zz-named|c", "zz-named|d"));
    assertThat(all(journal.currentPersistenceIds()))
        .endsWith("zz-named|a", "zz-named|b", "zz-named|c", "zz-named|d");
    assertThat(all(journal.currentPersistenceIds(Optional.of("zz-named|a"), 2)))
        .containsExactly("zz-named|b", "zz-named|c");
  }

  @Test
  void anErasedEntityHasNoEventsAndItsErasureIsEmittedOnRequest() {
    add(ERASED, "a", 1);
    add(ERASED, "b", 2);
    join(node.entities().erase(ERASED, "a", "on request", RunOptions.DEFAULT));

    assertThat(lines(current("erased", START))).containsExactly("erased|b #1 +2");
    assertThat(all(lenient.<Object>currentEventsBySlices("erased", 0, 1023, START)))
        .filteredOn(it -> it.persistenceId().equals("erased|a"))
        .singleElement()
        .matches(it -> it.event() instanceof Erasure);
    assertThatThrownBy(() -> all(journal.eventsByPersistenceId("erased|a", 0, 9)))
        .hasCauseInstanceOf(EntityErasedException.class);
  }

  @Test
  void compactionFailsOnlyTheQueriesThatHaveLostEvents() {
    add(QUIET, "a", 1);
    Offset quiet = current("quiet", START).get(0).offset();
    IntStream.range(0, 110).forEach(i -> add(HOT, "a", 1));
    List<EventEnvelope<Add>> hot = current("hot", START);
    add(QUIET, "a", 2);
    compact();
    add(HOT, "a", 7);
    add(QUIET, "a", 3);

    List<EventEnvelope<Add>> rest = current("quiet", stored(quiet));
    assertThat(lines(rest)).containsExactly("quiet|a #2 +2", "quiet|a #3 +3");
    List<EventEnvelope<Add>> again = current("quiet", START);
    assertThat(again).hasSize(3);
    assertThat(lines(current("quiet", stored(again.get(0).offset())))).isEqualTo(lines(rest));
    assertThat(lines(current("hot", hot.get(109).offset()))).containsExactly("hot|a #111 +7");
    for (Offset lost : List.of(START, hot.get(108).offset())) {
      assertThatThrownBy(() -> current("hot", lost))
          .hasCauseInstanceOf(FeedGoneException.class)
          .hasMessageContaining("skip-compacted");
    }
    assertThat(lines(all(lenient.currentEventsBySlices("hot", 0, 1023, START))))
        .containsExactly("hot|a #111 +7");
    assertThatThrownBy(() -> all(journal.currentEventsByPersistenceId("hot|a", 0, 999)))
        .hasMessageContaining("up to sequence number 110");
    assertThat(all(lenient.currentEventsByPersistenceId("hot|a", 0, 999)))
        .extracting(it -> it.sequenceNr())
        .containsExactly(111L);
  }

  /** Makes the hot entity write a snapshot as it leaves memory, and lets the retention pass. */
  private static void compact() {
    eventually(() -> {
      assertThat(join(node.entities().get(HOT, "a").get()).isFinal()).isTrue();
      assertThat(node.entities().status().notSettled()).isZero();
    });
    node.entities().reload();
    CLOCK_AHEAD.addAndGet(Duration.ofDays(8).toMillis());
    eventually(() -> {
      CLOCK_AHEAD.addAndGet(Duration.ofMinutes(1).toMillis());
      assertThat(
              join(node.entities().feed().read(FeedCursor.OLDEST, 1, entity -> false))
                  .page()
                  .truncated())
          .isTrue();
    });
  }

  @Test
  void badArgumentsAreNamed() {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> journal.eventsBySlices("sliced", 5, 1024, START))
        .withMessageContaining("5 to 1024");
    assertThatIllegalArgumentException()
        .isThrownBy(() -> journal.eventsBySlices("sliced", 0, 9, Offset.sequence(4)))
        .withMessageContaining("Sequence(4)");
    assertThatIllegalArgumentException().isThrownBy(() -> FeedOffset.parse("0start"));
    assertThatThrownBy(() -> current("Sliced", START))
        .hasMessageContaining("'Sliced' is not hosted");
    assertThatThrownBy(() -> all(journal.eventsByPersistenceId("a", 0, 9)))
        .hasMessageContaining("TYPE|ID");
  }

  @Test
  void aQueryByTagSpansTypesAndFeedsAStockProjectionFromItsOffset() {
    for (int by = 1; by <= 6; by++) {
      add(by % 3 == 0 ? RIGHT : LEFT, "t", by);
    }
    var even = all(journal.currentEventsByTag("even", Offset.sequence(0)));
    assertThat(even.stream().map(it -> it.persistenceId() + " #" + it.sequenceNr()))
        .containsExactly("left|t #2", "left|t #3", "right|t #2");
    assertThat(all(journal.currentEventsByTag("of-t", START))).hasSize(6);

    var provider =
        EventSourcedProvider.<Add>eventsByTag(
            node.system(), ConvergeReadJournal.IDENTIFIER, "even");
    var source =
        join(
            provider.source(() ->
                CompletableFuture.completedFuture(Optional.of(stored(even.get(1).offset())))));
    List<Long> seen = follow(source.map(it -> it.event().by()));
    add(RIGHT, "u", 7);
    add(RIGHT, "u", 8);
    eventually(() -> assertThat(seen).containsExactly(6L, 8L));
  }
}
