package dev.converge.node.http;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AcceptTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "text/html,application/xhtml+xml,application/xml;q=0.9,*/*;q=0.8 | true",
        "Text/HTML ; Q=0.9, application/json;q=0.5                       | true",
        "text/html, application/json                                     | true",
        "text/html;q=0, application/json                                 | false",
        "text/html;q=0.5, application/json                               | false",
        "text/html;q=much                                                | false",
        "application/text/html                                           | false",
        "*/*                                                             | false",
        "''                                                              | false"
      })
  void aPageIsForWhoeverNamesItAndWantsJsonNoMore(String header, boolean wanted) {
    assertThat(Accept.prefers(header, "text/html")).isEqualTo(wanted);
  }
}
