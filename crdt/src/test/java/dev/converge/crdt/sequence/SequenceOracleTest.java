package dev.converge.crdt.sequence;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.converge.crdt.testing.Oracle;
import dev.converge.crdt.testing.Property;
import org.junit.jupiter.api.Test;

/** Lists and text show what FugueMax, written plainly, says. */
class SequenceOracleTest {
  @Test
  void text() {
    Oracle.agrees(Edits.text(), Text::toString, new FugueMaxSpecification(true));
  }

  @Test
  void crowdedText() {
    // As many histories as it takes to tell FugueMax from Fugue.
    Oracle.agrees(
        Boolean.getBoolean("tests.quick")
            ? Property.cases()
            : Integer.getInteger("converge.cases", Property.FULL_CASES),
        Edits.crowdedText(),
        Text::toString,
        new FugueMaxSpecification(true));
  }

  @Test
  void theSuiteTellsFugueMaxFromFugue() {
    // The two differ in few histories.
    assertThatThrownBy(() ->
            Oracle.agrees(
                Property.FULL_CASES,
                Edits.crowdedText(),
                Text::toString,
                new FugueMaxSpecification(true, false)))
        .isInstanceOf(AssertionError.class)
        .hasMessageContaining("differs from its specification");
  }

  @Test
  void list() {
    Oracle.agrees(
        Edits.list(), list -> String.join("", list.elements()), new FugueMaxSpecification(false));
  }
}
