package dev.converge.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.converge.client.ProblemException.Violation;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class InvalidDocumentTest {
  private static final String PROBLEM =
      """
      {"type":"/problems/invalid","status":422,"detail":"no match","rule":"invalid","errors":[
        {"path":"/title","message":"string expected"},{"path":"","message":"too many fields"}]}
      """;

  @Test
  void aRejectedWriteHasItsErrorsByPathAndIsNotRetried() throws Exception {
    try (FakeNode node = new FakeNode(FakeNode.says(422, PROBLEM));
        ConvergeClient client = ConvergeClient.of(node.url())) {
      CompletableFuture<Entity> write =
          client.entities("job").run("j1", Command.of("patch")).toCompletableFuture();
      assertThatThrownBy(() -> write.get(30, TimeUnit.SECONDS))
          .cause()
          .isInstanceOfSatisfying(
              ProblemException.class,
              problem ->
                  assertThat(problem.errors())
                      .containsExactly(
                          new Violation("/title", "string expected"),
                          new Violation("", "too many fields")));
      assertThat(node.asked).hasSize(1);
    }
  }
}
