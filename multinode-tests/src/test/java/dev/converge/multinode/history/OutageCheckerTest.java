package dev.converge.multinode.history;

import static org.assertj.core.api.Assertions.assertThat;

import dev.converge.multinode.history.Anomaly.Kind;
import dev.converge.multinode.history.Operation.Action;
import dev.converge.multinode.history.Operation.Level;
import dev.converge.multinode.history.Operation.Outcome;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Each check fires on a planted anomaly, and not on the nearest legal history. */
class OutageCheckerTest {
  private static final String NODE = "node-1";
  private static final long STEP = 2_000_000;

  private final List<Operation> operations = new ArrayList<>();
  private final List<Fault> faults = new ArrayList<>();
  private long now;

  private void record(
      Action action, String key, String value, Level level, Outcome outcome, String... seen) {
    operations.add(
        new Operation(1, NODE, action, key, value, level, now, now + 10, outcome, List.of(seen)));
    now += STEP;
  }

  private void take(String taker, String owner) {
    record(Action.TAKE, "claim/c", taker, Level.FINAL, Outcome.OK, owner);
  }

  private void release(String owner, Level level, Outcome outcome) {
    record(Action.RELEASE, "claim/c", owner, level, outcome);
  }

  private void add(String cart, String element, Outcome outcome) {
    record(Action.ADD, cart, element, Level.SESSION, outcome, element);
  }

  private void page(int position, String... entries) {
    record(Action.FEED, "feed", "" + position, Level.LOCAL, Outcome.OK, entries);
  }

  private void last(String key, String... state) {
    record(Action.LAST_READ, key, "", Level.LOCAL, Outcome.OK, state);
  }

  /** Returns the kinds of anomalies; the ends are checked only at the given nodes. */
  private List<Kind> found(String... nodes) {
    return OutageChecker.check(new HistoryFile.Content(operations, faults), List.of(nodes)).stream()
        .map(Anomaly::kind)
        .distinct()
        .toList();
  }

  @Test
  void concurrentTakersCannotBothWin() {
    take("ada", "ada");
    now -= STEP;
    take("bob", "bob");
    release("ada", Level.FINAL, Outcome.OK);
    assertThat(found()).containsExactly(Kind.TWO_OWNERS);
  }

  @Test
  void onlyTheOwnersReleaseFreesAClaim() {
    take("ada", "ada");
    release("ada", Level.FINAL, Outcome.OK);
    take("bob", "bob");
    assertThat(found()).isEmpty();
    release("ada", Level.FINAL, Outcome.OK);
    take("ada", "ada");
    assertThat(found()).containsExactly(Kind.TWO_OWNERS);
  }

  @Test
  void aReleaseCannotFreeItsOwnersLaterTake() {
    release("ada", Level.LOCAL, Outcome.OK);
    take("ada", "ada");
    take("bob", "bob");
    assertThat(found()).containsExactly(Kind.TWO_OWNERS);
  }

  @Test
  void aReleaseWithAnUnknownOutcomeMayRunAtAnyLaterTime() {
    release("ada", Level.FINAL, Outcome.UNKNOWN);
    take("ada", "ada");
    take("bob", "bob");
    assertThat(found()).isEmpty();
  }

  @Test
  void aReleaseInATailMayFollowAnotherOwnersTake() {
    take("ada", "ada");
    release("ada", Level.LOCAL, Outcome.OK);
    take("bob", "ada");
    take("bob", "bob");
    assertThat(found()).isEmpty();
  }

  @Test
  void aSessionMayWaitButNotGoBack() {
    add("cart/a", "x", Outcome.OK);
    page(0, "1 cart/a x applied ");
    record(Action.READ, "cart/a", "", Level.SESSION, Outcome.UNKNOWN, "503");
    assertThat(found()).isEmpty();
    record(Action.READ, "cart/a", "", Level.SESSION, Outcome.OK);
    assertThat(found()).containsExactly(Kind.SESSION);
  }

  @Test
  void aTokenMustStayValid() {
    record(Action.READ, "cart/a", "", Level.SESSION, Outcome.REFUSED, "410");
    assertThat(found()).containsExactly(Kind.REFUSED);
  }

  private List<Kind> afterLateWrite(Level level, Outcome outcome, long gap, String state) {
    operations.clear();
    record(Action.PUT, "note/n", "old", level, outcome);
    now += gap - STEP;
    record(Action.PUT, "note/n", "new", Level.FINAL, Outcome.OK, "new");
    page(0, "1 note/n new applied new", "2 note/n old applied " + state);
    return found();
  }

  @Test
  void aFinalWriteBeatsTheWritesThatCertainlyPrecededIt() {
    assertThat(afterLateWrite(Level.LOCAL, Outcome.OK, STEP, "old")).containsExactly(Kind.UNDONE);
    assertThat(afterLateWrite(Level.SESSION, Outcome.OK, 20, "old")).containsExactly(Kind.UNDONE);
    assertThat(afterLateWrite(Level.LOCAL, Outcome.OK, STEP, "new")).isEmpty();
    assertThat(afterLateWrite(Level.LOCAL, Outcome.OK, 20, "old")).isEmpty();
    assertThat(afterLateWrite(Level.SESSION, Outcome.UNKNOWN, STEP, "old")).isEmpty();
  }

  @Test
  void aFinalResponseAgreesWithTheFeed() {
    record(Action.PUT, "note/n", "x", Level.FINAL, Outcome.OK, "x");
    page(0, "1 note/n x discarded ");
    assertThat(found()).containsExactly(Kind.FINAL_CHANGED);
  }

  @Test
  void anAcknowledgedWriteCountsOnce() {
    add("cart/a", "unknown", Outcome.UNKNOWN);
    add("cart/a", "x", Outcome.OK);
    assertThat(found()).containsExactly(Kind.LOST);
    page(0, "1 cart/a x applied ", "2 cart/a x duplicate ");
    assertThat(found()).isEmpty();
    page(2, "3 cart/a x applied ", "4 cart/a y applied ");
    assertThat(found()).containsExactly(Kind.DOUBLED, Kind.INVENTED);
  }

  @Test
  void anEmptiedPatchCountsForOneWrite() {
    record(Action.PUT, "note/n", "x", Level.LOCAL, Outcome.OK, "x");
    assertThat(found()).containsExactly(Kind.LOST);
    page(0, "1 note/n  applied ");
    assertThat(found()).isEmpty();
    page(1, "2 note/n  applied ");
    assertThat(found()).containsExactly(Kind.DOUBLED);
  }

  @Test
  void evenAnUnacknowledgedBatchIsWhole() {
    add("cart/a", "x", Outcome.UNKNOWN);
    add("cart/b", "x", Outcome.UNKNOWN);
    page(0, "1 cart/a x applied ", "1 cart/b x applied ");
    assertThat(found()).isEmpty();
    page(0, "1 cart/a x applied ");
    assertThat(found()).containsExactly(Kind.DIVIDED);
  }

  @Test
  void theFeedOnlyGrowsAndReachesEveryNode() {
    page(0, "2 claim/c ada applied ada");
    assertThat(found(NODE)).isEmpty();
    assertThat(found("node-2")).containsExactly(Kind.DIFFERENT);
    page(0);
    assertThat(found(NODE)).containsExactly(Kind.DIFFERENT);
    page(0, "1 claim/d bob applied bob", "2 claim/c ada applied ada");
    assertThat(found(NODE)).containsExactly(Kind.FEED_CHANGED);
  }

  @Test
  void theLastStateIsThatOfTheFeed() {
    take("ada", "ada");
    page(0, "1 claim/c ada applied ada");
    assertThat(found(NODE)).containsExactly(Kind.UNREAD);
    last("claim/c", "");
    assertThat(found(NODE)).containsExactly(Kind.DIFFERENT);
    last("claim/c", "ada");
    assertThat(found(NODE)).isEmpty();
  }

  private List<Kind> withPeriod(int firstStep, int endStep, String... nodes) {
    faults.clear();
    faults.add(Progress.period("a kill", List.of(nodes), firstStep * STEP, endStep * STEP));
    return found();
  }

  @Test
  void progressIsAFinalWriteAndANewFeedEntryAtEachNode() {
    add("cart/a", "x", Outcome.OK);
    page(0, "1 cart/a x applied ");
    take("ada", "ada");
    assertThat(withPeriod(0, 3, NODE)).isEmpty();
    assertThat(withPeriod(0, 2, NODE)).containsExactly(Kind.STALLED);
    assertThat(withPeriod(1, 3, NODE)).containsExactly(Kind.STALLED);
    assertThat(withPeriod(0, 3, NODE, "node-2")).containsExactly(Kind.STALLED);
  }
}
