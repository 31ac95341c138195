package dev.converge.node.http.entity;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.TextNode;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class PageBudgetTest {
  @Test
  void concurrentCallersExceedTheBudgetByOneItemAtMost() {
    PageBudget budget = new PageBudget();
    JsonNode third = TextNode.valueOf("x".repeat((int) (PageBudget.MAX_CHARS / 3)));

    assertThat(IntStream.range(0, 100).parallel().filter(i -> budget.admit(third)).count())
        .isEqualTo(3);
    assertThat(budget.isSpent()).isTrue();
  }
}
