package dev.converge.engine.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.converge.engine.testkit.Linearizability.Operation;
import dev.converge.engine.testkit.Linearizability.Step;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks histories of a register, with the inputs {@code r}, {@code wN} and {@code cNM}. */
class LinearizabilityTest {
  private static Step<String, String> register(String state, String input) {
    return switch (input.charAt(0)) {
      case 'r' -> new Step<>(state, state, true);
      case 'w' -> new Step<>(input.substring(1), "ok");
      default ->
          state.equals(input.substring(1, 2))
              ? new Step<>(input.substring(2), "ok")
              : new Step<>(state, "no", true);
    };
  }

  private static boolean isLinearizable(List<Operation<String, String>> history) {
    try {
      Linearizability.check("0", LinearizabilityTest::register, history);
      return true;
    } catch (AssertionError e) {
      return false;
    }
  }

  @ParameterizedTest(name = "{0}")
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          a read during a write sees either value | true  | w1 ok 0 9, r 0 1 2, r 1 3 4
          calls take effect out of their order    | true  | w1 ok 0 9, w2 ok 1 8, r 1 10 11
          an unknown write takes effect late      | true  | w1 ? 0 1, r 0 2 3, r 1 4 5
          an unknown write never takes effect     | true  | w1 ? 0 1, r 0 2 3
          a stale read                            | false | w1 ok 0 1, r 0 2 3
          a read goes back during a write         | false | w1 ok 0 9, r 1 1 2, r 0 3 4
          a read from the future                  | false | r 1 0 1, w1 ok 2 3
          two winners of a compare-and-set        | false | c01 ok 0 5, c02 ok 0 5
          a stale refusal                         | false | w1 ok 0 1, c12 no 2 3
          a refused write takes effect            | false | c12 no 0 1, r 2 2 3
          an unknown write is undone              | false | w1 ? 0 1, r 1 2 3, r 0 4 5
          an unknown write takes effect twice     | false | w1 ? 0 1, r 1 2 3, w2 ok 4 5, r 1 6 7
          an unknown write precedes its call      | false | r 1 0 1, w1 ? 2 3
          """)
  void knownHistoriesGetTheirVerdicts(String name, boolean isGood, String text) {
    List<Operation<String, String>> history = new ArrayList<>();
    for (String operation : text.split(", ", -1)) {
      String[] part = operation.split(" ", -1);
      String output = part[1].equals("?") ? null : part[1];
      history.add(
          new Operation<>(part[0], output, Long.parseLong(part[2]), Long.parseLong(part[3])));
    }
    assertThat(isLinearizable(history)).isEqualTo(isGood);
  }

  @Test
  void theSearchAgreesWithATrialOfAllOrders() {
    Random random = new Random(1);
    int good = 0;
    for (int run = 0; run < 3_000; run++) {
      List<Operation<String, String>> history = new ArrayList<>();
      for (int i = 1 + random.nextInt(6); i > 0; i--) {
        String input = List.of("r", "w0", "w1", "c01", "c10").get(random.nextInt(5));
        String output = register(String.valueOf(random.nextInt(2)), input).output();
        long called = random.nextInt(10);
        history.add(
            new Operation<>(
                input, random.nextInt(5) == 0 ? null : output, called, called + random.nextInt(5)));
      }
      boolean expected = hasOrder("0", history);
      good += expected ? 1 : 0;
      assertThat(isLinearizable(history)).as("%s", history).isEqualTo(expected);
    }
    assertThat(good).isBetween(500, 2_500);
  }

  private static boolean hasOrder(String state, List<Operation<String, String>> left) {
    for (int i = 0; i < left.size(); i++) {
      List<Operation<String, String>> rest = new ArrayList<>(left);
      Operation<String, String> first = rest.remove(i);
      Step<String, String> step = register(state, first.input());
      if (rest.stream().allMatch(it -> it.output() == null || it.returned() >= first.called())
          && (first.output() == null || first.output().equals(step.output()))
          && hasOrder(step.state(), rest)) {
        return true;
      }
    }
    return left.stream().allMatch(it -> it.output() == null);
  }

  private static void checkDoubleSale() {
    Linearizability.check(
        "",
        (String holder, String buyer) ->
            holder.isEmpty() ? new Step<>(buyer, "sold") : new Step<>(holder, "refused"),
        List.of(new Operation<>("ada", "sold", 1, 2), new Operation<>("bob", "sold", 3, 4)));
  }

  @Test
  void aSeatThatIsSoldTwiceIsRejected() {
    assertThatThrownBy(LinearizabilityTest::checkDoubleSale).hasMessageContaining("input=bob");
  }

  @Test
  void aFailureAtTheEndOfALongHistoryNamesTheOperation() {
    List<Operation<String, String>> history = new ArrayList<>();
    for (int i = 0; i < 2_000; i++) {
      history.add(new Operation<>("w" + i % 3, "ok", i, i + 2));
    }
    history.add(new Operation<>("r", "7", 3_000, 3_001));
    assertThatThrownBy(() -> Linearizability.check("0", LinearizabilityTest::register, history))
        .hasMessageContaining("explains 2000 of 2001 responses")
        .hasMessageContaining("input=r, output=7");
  }
}
