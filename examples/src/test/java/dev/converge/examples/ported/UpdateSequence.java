package dev.converge.examples.ported;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;

/** The updates of one key that a seed determines, on either library. */
public interface UpdateSequence {
  /**
   * An update. Values are given by their content.
   *
   * @param isDerived whether the function has changed only the value that it received
   * @param isUndone whether it has used another value, but all changes since that was read have
   *     been undone
   * @param refills whether it has removed an entry of a map, and created it again
   */
  record Step(
      String operations,
      boolean isDerived,
      boolean isUndone,
      boolean refills,
      String returned,
      String response,
      String stored) {}

  /** How an update compares with Pekko's. */
  enum Verdict {
    EQUAL,
    EQUAL_FROM_ANOTHER_VALUE,
    REFUSED,
    KEEPS_WHAT_PEKKO_DROPS,
    STARTS_AN_ENTRY_AFRESH
  }

  /** Runs the next update. If it is to be refused, its function throws instead of returning. */
  Step next(boolean isRefused);

  /** Runs both sequences in lockstep, until their end or an intended difference. */
  static List<Verdict> compare(UpdateSequence converge, UpdateSequence pekko, long seed) {
    List<Verdict> verdicts = new ArrayList<>();
    String history = "Replay with -Dconverge.seed=" + seed;
    while (verdicts.size() < 12) {
      Step ours = converge.next(false);
      boolean isRefused = ours.response.equals("ModifyFailure") && !ours.isDerived;
      Step theirs = pekko.next(isRefused);
      history += "\n" + ours;
      assertThat(ours.response)
          .as(history)
          .isEqualTo(isRefused ? "ModifyFailure" : "UpdateSuccess");
      if (!isRefused && !ours.stored.equals(theirs.stored) && (ours.isUndone || ours.refills)) {
        assertThat(ours.stored).as(history).isEqualTo(theirs.returned);
        verdicts.add(
            ours.refills ? Verdict.STARTS_AN_ENTRY_AFRESH : Verdict.KEEPS_WHAT_PEKKO_DROPS);
        break;
      }
      assertThat(ours).as(history).isEqualTo(theirs);
      Verdict equal = ours.isDerived ? Verdict.EQUAL : Verdict.EQUAL_FROM_ANOTHER_VALUE;
      verdicts.add(isRefused ? Verdict.REFUSED : equal);
    }
    return verdicts;
  }
}
