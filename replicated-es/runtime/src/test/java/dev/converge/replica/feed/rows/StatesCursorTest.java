package dev.converge.replica.feed.rows;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.converge.crdt.clock.HybridTimestamp;
import dev.converge.crdt.clock.ReplicaId;
import dev.converge.pekko.feed.FeedCursor;
import dev.converge.pekko.feed.FeedGoneException;
import dev.converge.pekko.feed.FeedPlace;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class StatesCursorTest {
  private static final FeedScope FOUR = FeedScope.merged(4);
  private static final HybridTimestamp LATEST = HybridTimestamp.ofPacked(Long.MAX_VALUE - 1);

  @Test
  void format_version_1_stays_readable() {
    StatesCursor cursor = new StatesCursor(FOUR, HybridTimestamp.ofPacked(1296), 37, 2, "a|b", "");

    assertThat(cursor.text()).isEqualTo("s1.4.0.100.11.2..kYXxi");
    assertThat(StatesCursor.parse(FOUR, "s1.4.0.100.11.2..kYXxi")).isEqualTo(cursor);
  }

  @ParameterizedTest
  @ValueSource(strings = {"x", "\u00e4", "\u20ac", "\uD83D\uDE00"})
  void a_shortened_cursor_fits_an_offset_column_and_identifies_its_key(String character) {
    String key = "type|" + character.repeat(1_000);
    FeedScope scope = new FeedScope(64, 63);
    String text =
        new StatesCursor(scope, LATEST, Long.MAX_VALUE - 1, 0, key, "").shortened().text();
    StatesCursor parsed = StatesCursor.parse(scope, text);

    assertThat(text).hasSizeLessThanOrEqualTo(255);
    assertThat(key).startsWith(parsed.key());
    assertThat(parsed.isShortFor(key)).isTrue();
    assertThat(parsed.isShortFor(key + "x")).isFalse();
  }

  @Test
  void the_longest_cursor_of_an_event_after_the_states_fits_an_offset_column() {
    ReplicaId origin = new ReplicaId("n".repeat(ReplicaId.MAX_NAME_LENGTH), Long.MAX_VALUE);
    FeedPlace last = new FeedPlace(LATEST, origin, Long.MAX_VALUE - 1);
    FeedCursor cursor =
        new MergedCursor(last, HybridTimestamp.ZERO, Long.MAX_VALUE - 1)
            .encode(new FeedScope(64, 63));

    assertThat(cursor.text()).hasSizeLessThanOrEqualTo(255);
    assertThat(MergedRows.hasIssued(cursor)).isTrue();
    assertThat(MergedRows.hasIssued(new FeedCursor(last, cursor.whole().with(origin, 1))))
        .as("after a node that ignores the count has advanced it")
        .isFalse();
  }

  @Test
  void an_end_without_a_final_time_or_a_count_is_no_cut() {
    FeedCursor uncounted =
        new MergedCursor(MergedCursor.endOf(LATEST), HybridTimestamp.ZERO, -1).encode(FOUR);

    assertThat(StatesCursor.before(FOUR, FeedCursor.START)).isNull();
    assertThat(StatesCursor.before(FOUR, uncounted)).isNull();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "s1.",
        "s1.4.0.100.11.4..k",
        "s1.4.0.0.11.2..k",
        "s1.4.0.100.-1.2..k",
        "s1.4.0.100.11.2..k!",
        "s1.4.1.100.11.0..k"
      })
  void a_malformed_cursor_and_one_of_another_feed_are_rejected(String text) {
    assertThatIllegalArgumentException().isThrownBy(() -> StatesCursor.parse(FOUR, text));
  }

  @Test
  void a_cursor_from_before_a_split_is_gone() {
    assertThatThrownBy(() -> StatesCursor.parse(FOUR, "s1.1.0.100.11.0..k"))
        .isInstanceOf(FeedGoneException.class)
        .hasMessageContaining("split into 4 partitions");
  }
}
