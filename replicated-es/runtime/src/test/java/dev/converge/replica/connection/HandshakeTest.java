package dev.converge.replica.connection;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.converge.entity.internal.types.WireException;
import dev.converge.replica.connection.Frame.Kind;
import java.util.Objects;
import java.util.Random;
import org.junit.jupiter.api.Test;

class HandshakeTest {
  private final Random random = new Random(1);
  private final Secret secret = new Secret("what peers share");

  private byte[] number() {
    byte[] number = new byte[32];
    random.nextBytes(number);
    return number;
  }

  private Handshake caller(Secret known) {
    return Handshake.caller("a", "here:1", "b", known, number());
  }

  private Handshake listener(Secret known) {
    return Handshake.listener("b", known, number());
  }

  private static Frame answer(Handshake of, Frame frame) {
    return Objects.requireNonNull(of.take(frame));
  }

  @Test
  void each_end_proves_that_it_knows_the_secret() {
    Handshake a = caller(secret);
    Handshake b = listener(secret);
    Frame proof = answer(a, answer(b, a.hello()));
    assertThat(b.isDone()).isFalse();
    Frame back = answer(b, proof);
    assertThat(b.isDone()).isTrue();
    assertThat(b.peer()).isEqualTo("a");
    assertThat(b.address()).isEqualTo("here:1");
    assertThat(a.isDone()).isFalse();
    assertThat(a.take(back)).isNull();
    assertThat(a.isDone()).isTrue();
  }

  @Test
  void another_secret_is_refused_by_the_one_who_is_called_before_it_proves_anything() {
    Handshake a = caller(new Secret("a guess"));
    Handshake b = listener(secret);
    Frame guess = answer(a, answer(b, a.hello()));
    assertThatThrownBy(() -> b.take(guess))
        .isInstanceOf(WireException.class)
        .hasMessageContaining("different secrets");
    assertThat(b.isDone()).isFalse();
  }

  @Test
  void a_listener_responds_with_the_accepted_secret_that_the_caller_has() {
    Handshake a = caller(secret);
    Handshake b = listener(new Secret("the new one").withPrevious(secret));
    assertThat(a.take(answer(b, answer(a, answer(b, a.hello()))))).isNull();
    assertThat(a.isDone()).isTrue();
  }

  @Test
  void a_proof_serves_once_and_for_one_end_only() {
    Handshake a = caller(secret);
    Frame hello = a.hello();
    Handshake b = listener(secret);
    Frame proof = answer(a, answer(b, hello));
    Handshake again = listener(secret);
    answer(again, hello);
    assertThatThrownBy(() -> again.take(proof)).as("said again").isInstanceOf(WireException.class);
    assertThatThrownBy(() -> a.take(proof)).as("sent back").isInstanceOf(WireException.class);
  }

  @Test
  void who_says_no_address_of_its_own_is_refused() {
    Handshake nowhere = Handshake.caller("a", "nowhere", "b", secret, number());
    assertThatThrownBy(() -> listener(secret).take(nowhere.hello()))
        .isInstanceOf(WireException.class)
        .hasMessageContaining("expected an address as host:port");
  }

  @Test
  void who_calls_somebody_else_or_does_not_greet_is_told_so() {
    Handshake toC = Handshake.caller("a", "here:1", "c", secret, number());
    assertThatThrownBy(() -> listener(secret).take(toC.hello()))
        .hasMessageContaining("reached b instead of the requested node");
    for (Kind kind : Kind.values()) {
      assertThatThrownBy(() -> listener(secret).take(new Frame(kind, 0, new byte[] {1, 9, 9})))
          .isInstanceOf(WireException.class);
    }
  }
}
