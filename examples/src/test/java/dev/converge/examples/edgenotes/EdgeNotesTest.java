package dev.converge.examples.edgenotes;

import static org.assertj.core.api.Assertions.assertThat;

import dev.converge.examples.Run;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs three node processes and two devices. */
@Tag("integration")
class EdgeNotesTest {
  @Test
  void twoPhonesEndWithTheSameNoteThoughOneWasOfflineAndItsNodeWasKilled() {
    Run run = Run.of(new EdgeNotes());

    assertThat(run.lines())
        .containsSubsequence(
            "   Note: title=Party",
            "   Anna sees drinks=lemonade title=Party; pending writes: 1",
            "   Note: cake=plum title=Party",
            "   Note: cake=plum drinks=lemonade title=Party",
            "   Note: cake=plum drinks=lemonade title=Party",
            "   All edits were merged automatically.");
    assertThat(run.exit()).isZero();
  }
}
