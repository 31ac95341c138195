package dev.converge.replica.connection;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class SecretTest {
  private final Secret old = new Secret("the old secret");
  private final Secret current = new Secret("the new secret");

  @Test
  void a_signature_covers_one_request_and_needs_a_shared_secret() {
    String signature = current.withPrevious(old).sign("a here:1");
    assertThat(old.accepts("a here:1", signature)).isTrue();
    assertThat(current.accepts("a here:1", signature)).isTrue();
    assertThat(current.accepts("a there:1", signature)).isFalse();
    assertThat(current.accepts("a here:1", old.sign("a here:1"))).isFalse();
    assertThat(current.accepts("a here:1", "")).isFalse();
    assertThat(Secret.NONE.accepts("a here:1", "")).isTrue();
  }
}
