package dev.converge.node.json;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneId;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class JavaValuesTest {
  public record Reading(float celsius, Instant at, Optional<String> note) {}

  private static String shown(Object value) {
    return new String(Json.show(Json.tree(value)), UTF_8).replace('"', '\'');
  }

  @Test
  void floatsKeepTheirDigits() {
    assertThat(shown(List.of(21.1f, new float[] {0.1f}, 0.1 + 0.2, 100.0)))
        .isEqualTo("[21.1,[0.1],0.30000000000000004,100]");
  }

  @Test
  void timesAreIsoStringsAndOptionalsTheirContent() {
    assertThat(shown(new Reading(21.1f, Instant.EPOCH, Optional.empty())))
        .isEqualTo("{'celsius':21.1,'at':'1970-01-01T00:00:00Z','note':null}");
    assertThat(
            shown(
                List.of(
                    LocalDate.of(2027, 1, 2),
                    Duration.ofMinutes(5),
                    ZoneId.of("Europe/Berlin"),
                    Optional.of(1.5f))))
        .isEqualTo("['2027-01-02','PT5M','Europe/Berlin',1.5]");
  }

  @Test
  void notANumberIsShownAsAString() {
    assertThat(shown(List.of(Double.NaN, Float.NaN))).isEqualTo("['NaN','NaN']");
  }

  @Test
  void aValueWithoutJsonFormIsRefusedByItsPath() {
    Map.<Object, String>of(
            Double.NaN,
            "NaN is not a JSON number",
            Float.POSITIVE_INFINITY,
            "Infinity is not a JSON number",
            "😀".substring(0, 1),
            "an unpaired surrogate",
            new Object(),
            "java.lang.Object cannot be converted to JSON")
        .forEach((value, why) ->
            assertThatIllegalArgumentException()
                .isThrownBy(() -> Json.validTree(Map.of("lines", List.of(1, Map.of("v", value)))))
                .withMessageContainingAll("'lines.1.v'", why));
  }
}
