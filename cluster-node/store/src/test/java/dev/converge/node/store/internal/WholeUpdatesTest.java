package dev.converge.node.store.internal;

import static java.math.BigInteger.ONE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import dev.converge.crdt.CausalGSet;
import dev.converge.crdt.CausalPNCounter;
import dev.converge.crdt.ORSet;
import dev.converge.crdt.causal.CausalCrdt;
import dev.converge.crdt.clock.ReplicaId;
import dev.converge.node.store.Element;
import dev.converge.node.store.Key;
import dev.converge.node.store.Mutation;
import dev.converge.node.store.StoreType;
import dev.converge.node.store.Writer;
import dev.converge.pekko.NodeClock;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

/** Updates with mutators, which return deltas, are applied completely or change nothing. */
class WholeUpdatesTest {
  private static final ReplicaId R = ReplicaId.of("r");
  private static final Writer WRITER = new Writer(R, new NodeClock(() -> 1_000));
  private static final StoreType<ORSet<Element>> SET = StoreType.ORSET;
  private static final Element A = Element.of("a");
  private static final Element B = Element.of("b");
  private static final Element C = Element.of("c");

  private final LocalBucket bucket = new LocalBucket(StoreLimits.DEFAULT, false);

  private <V extends CausalCrdt<V>> V update(StoreType<V> type, Mutation<V> mutation) {
    Key<V> key = Key.of(type.name(), type);
    return bucket.update(key, mutation, WRITER, false).valueOf(key);
  }

  private <V extends CausalCrdt<V>> void refused(
      StoreType<V> type, String cause, Mutation<V> mutation) {
    var before = bucket.state();
    assertThatThrownBy(() -> update(type, mutation)).hasMessageContaining(cause);
    assertThat(bucket.state()).isSameAs(before);
  }

  @BeforeEach
  void addA() {
    update(SET, (set, w) -> set.add(R, A));
  }

  @Test
  void chainedMutatorsAreAppliedWhole() {
    assertThat(update(SET, (set, w) -> set.add(R, B).add(R, C))).containsExactlyInAnyOrder(A, B, C);
    assertThat(update(SET, (set, w) -> set.remove(B).remove(A))).containsExactly(C);
    assertThat(update(SET, (set, w) -> set.merge(set.add(R, A).add(R, B)).remove(A)))
        .containsExactlyInAnyOrder(B, C);
    assertThat(update(StoreType.TEXT, (text, w) -> text.insert(w, 0, "a").insert(w, 0, "b")))
        .hasToString("ba");
    assertThat(
            update(StoreType.BOUNDEDCOUNTER, (c, w) -> c.increment(R, ONE).increment(R, ONE))
                .value())
        .isEqualTo(2);
    var nested =
        update(
            StoreType.ORMAP,
            (map, w) ->
                map.update("f", v -> v.update(R, SET.causal(), s -> s.add(R, A).add(R, B))));
    assertThat(StoreType.ORMAP.json(nested).path("f")).hasSize(2);
  }

  @Test
  void aChainFromOutsideTheFunctionThatLacksAWriteIsRefused() {
    ORSet<Element> prepared = update(SET, (set, w) -> set).add(R, B).add(R, C);
    refused(SET, "does not contain", (set, w) -> prepared);
  }

  @Test
  void aWriteToAnotherValueIsRefused() {
    refused(StoreType.GSET, "would be lost", (set, w) -> CausalGSet.<Element>empty().add(R, C));
    refused(SET, "would be lost", (set, w) -> set.merge(ORSet.<Element>empty().add(R, C)));
    CausalPNCounter stale = update(StoreType.PNCOUNTER, (c, w) -> c.increment(R, 1));
    update(StoreType.PNCOUNTER, (c, w) -> stale.increment(R, 1));
    refused(StoreType.PNCOUNTER, "would be lost", (c, w) -> stale.increment(R, 1));
  }

  @Test
  void anOutdatedDeltaFromOutsideTheFunctionIsRefused() {
    ORSet<Element> prepared = update(SET, (set, w) -> set).add(R, C);
    update(SET, (set, w) -> set.add(R, B));
    refused(SET, "dot", (set, w) -> prepared);
    update(SET, (set, w) -> set.remove(B));
    refused(SET, "key 'orset'", (set, w) -> prepared);
  }

  @Test
  void twoWritesToTheSameStateAreRefused() {
    refused(
        StoreType.PNCOUNTER, "would be lost", (c, w) -> c.increment(R, 1).merge(c.increment(R, 1)));
  }

  @Test
  void aDeltaIncludesTheChangesThatItBuildsOn() {
    assertThat(update(SET, (set, w) -> set.merge(set.remove(A)).add(R, B))).containsExactly(B);
  }

  @Test
  void aFailedUpdateLeavesNothingInAText() {
    update(StoreType.TEXT, (text, w) -> text.insert(w, 0, "a"));
    refused(
        StoreType.TEXT,
        "out of bounds",
        (text, w) -> text.merge(text.insert(w, 1, "?")).delete(w, 9, 1));
    assertThat(update(StoreType.TEXT, (text, w) -> text.insert(w, 1, "b"))).hasToString("ab");
  }

  @Test
  void aWholeValueFromOutsideKeepsTheDigestRight() {
    ORSet<Element> read = update(SET, (set, w) -> set);
    ORSet<Element> edited = read.merge(read.add(R, B));
    assertThat(update(SET, (set, w) -> edited)).containsExactlyInAnyOrder(A, B);
    LocalBucket peer = new LocalBucket(StoreLimits.DEFAULT, false);
    peer.join(RandomStates.overTheWire(bucket.state()));
    assertThat(bucket.digest()).isEqualTo(peer.digest());
  }

  @Test
  void combinationsOfDeltasThatLoseNothingAreAccepted() {
    ORSet<Element> read =
        update(
            SET,
            (set, w) -> {
              ORSet<Element> delta = set.add(R, B);
              return delta.merge(delta.add(R, C));
            });
    assertThat(read).containsExactlyInAnyOrder(A, B, C);
    assertThat(update(SET, (set, w) -> set.remove(A).merge(set.remove(B)))).containsExactly(C);
    assertThat(update(SET, (set, w) -> set.merge(read))).containsExactly(C);
    assertThat(update(SET, (set, w) -> ORSet.empty())).containsExactly(C);
    assertThat(update(SET, (set, w) -> read.remove(C))).isEmpty();
    assertThat(update(SET, (set, w) -> ORSet.<Element>empty().add(ReplicaId.of("import"), A)))
        .containsExactly(A);
    assertThat(update(SET, (set, w) -> set.clear().merge(set.add(R, B)))).containsExactly(B);
  }

  @Test
  void onlyANewEmptyValueIsLoggedAsChangingNothing() {
    ListAppender<ILoggingEvent> log = new ListAppender<>();
    log.start();
    Logger logger = (Logger) LoggerFactory.getLogger(CheckedUpdate.class);
    logger.addAppender(log);
    try {
      update(StoreType.TEXT, (text, w) -> text.insert(w, 0, "a"));
      update(StoreType.TEXT, (text, w) -> text.insert(w, 0, ""));
      update(StoreType.GSET, (set, w) -> CausalGSet.empty());
      update(StoreType.GSET, (set, w) -> set.add(R, A));
      update(StoreType.GSET, (set, w) -> set.add(R, A));
      update(
          StoreType.ORMAP,
          (map, w) -> map.update("f", v -> v.update(R, SET.causal(), s -> s.add(R, A))));
      update(
          StoreType.ORMAP,
          (map, w) -> map.update("f", v -> v.update(R, SET.causal(), s -> s.remove(B))));
      update(StoreType.ORMAP, (map, w) -> map.remove("absent"));
      assertThat(log.list).isEmpty();
      for (int i = 0; i < 2; i++) {
        assertThat(update(StoreType.GSET, (set, w) -> CausalGSet.empty()).elements())
            .containsExactly(A);
      }
      assertThat(log.list).singleElement().asString().contains("'gset'", "withoutContent()");
    } finally {
      logger.detachAppender(log);
    }
  }
}
