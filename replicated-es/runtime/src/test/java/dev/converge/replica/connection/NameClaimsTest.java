package dev.converge.replica.connection;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.converge.replica.connection.Frame.Kind;
import dev.converge.replica.connection.NameClaims.Claim;
import dev.converge.replica.connection.NameClaims.Refusal;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.Objects;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Two processes that call under one name. */
class NameClaimsTest {
  private static final UUID FIRST = new UUID(0, 1);
  private static final UUID SECOND = new UUID(0, 2);
  private static final Refusal WAIT = new Refusal("h:1", false);
  private static final Refusal DUPLICATE = new Refusal("h:1", true);

  private final NameClaims claims = new NameClaims(Connection.SILENCE);

  private @Nullable Refusal call(UUID process, boolean isDuplicate, long now) {
    String address = "h:" + process.getLeastSignificantBits();
    return claims.claim("a", new Claim(process, isDuplicate), address, now);
  }

  @Test
  void a_second_process_is_a_duplicate_once_the_first_has_outlasted_its_timeout() {
    assertThat(call(FIRST, false, 0)).isNull();
    for (long now = 0; now < 3 * Connection.SILENCE; now += 500) {
      assertThat(call(SECOND, false, now)).isEqualTo(WAIT);
      assertThat(claims.duplicates(now)).isEmpty();
    }

    assertThat(call(SECOND, false, 6_000)).isEqualTo(DUPLICATE);
    assertThat(claims.duplicates(6_000))
        .singleElement()
        .asString()
        .contains("node name a", "h:1 is connected", "h:2 is refused");
    assertThat(claims.duplicates(6_000 + NameClaims.RETENTION)).isEmpty();
  }

  @Test
  void a_restart_after_a_lost_machine_only_waits_for_the_old_connection_to_end() {
    call(FIRST, false, 0);
    assertThat(call(SECOND, false, 100)).isEqualTo(WAIT);
    assertThat(call(SECOND, false, 4_900)).as("after a stall of this node").isEqualTo(WAIT);
    claims.release("a", 5_000);

    assertThat(call(SECOND, false, 5_001)).isNull();
    assertThat(claims.duplicates(5_001)).isEmpty();
  }

  @Test
  void a_process_may_connect_again_before_its_old_connection_has_ended() {
    call(FIRST, false, 0);
    assertThat(call(FIRST, false, 1)).isNull();
    claims.release("a", 2);

    assertThat(call(SECOND, false, 3)).isEqualTo(WAIT);
  }

  @Test
  void a_duplicate_does_not_take_the_name_while_this_node_or_the_first_restarts() {
    assertThat(call(SECOND, true, 0)).isEqualTo(new Refusal("", true));
    assertThat(call(FIRST, false, 1)).isNull();
    claims.release("a", 2);
    assertThat(call(SECOND, true, 3)).isEqualTo(DUPLICATE);

    assertThat(call(new UUID(0, 3), false, 4)).isNull();
  }

  @Test
  void a_duplicate_is_admitted_once_the_first_stays_away() {
    call(FIRST, false, 0);
    claims.release("a", 0);
    for (long now = 0; now < NameClaims.RESERVED; now += 500) {
      assertThat(call(SECOND, true, now)).isEqualTo(DUPLICATE);
    }

    assertThat(call(SECOND, true, NameClaims.RESERVED)).isNull();
  }

  @Test
  void a_process_knows_that_it_is_a_duplicate_until_it_is_admitted() {
    OwnName name = new OwnName("a");
    name.refused("b", WAIT, 0);
    assertThat(name.isInUse(1)).isTrue();
    assertThat(name.isInUse(NameClaims.RETENTION)).isFalse();
    assertThat(name.duplicate()).isEmpty();

    name.refused("b", DUPLICATE, 0);
    assertThat(name.duplicate().orElseThrow())
        .contains("a replica named a is still running at h:1");
    name.admitted();
    assertThat(name.isInUse(1)).isFalse();
    assertThat(name.duplicate()).isEmpty();
  }

  private static Handshake caller(Secret secret) {
    return Handshake.caller("a", "h:2", "b", secret, new byte[32])
        .withClaim(new Claim(SECOND, true));
  }

  private static Handshake refusingListener() {
    Handshake listener = Handshake.listener("b", Secret.NONE, new byte[32]);
    listener.admitBy(claim -> claim.equals(new Claim(SECOND, true)) ? DUPLICATE : null);
    return listener;
  }

  /** Returns the listener's response to the caller's proof. */
  private static Frame refusalOf(Handshake caller) {
    Handshake listener = refusingListener();
    Frame challenge = Objects.requireNonNull(listener.take(caller.hello()));
    listener.alive(ByteBuffer.wrap(Objects.requireNonNull(caller.claimFrame()).payload()));
    Frame last = listener.take(Objects.requireNonNull(caller.take(challenge)));
    assertThat(listener.isDone()).isFalse();
    return Objects.requireNonNull(last);
  }

  /** A fixture of the wire format, with the frames of a 0.7.0 caller; do not change it. */
  @Test
  void the_claim_and_its_refusal_keep_their_format() {
    HexFormat hex = HexFormat.of();
    Frame claim = Objects.requireNonNull(caller(Secret.NONE).claimFrame());
    assertThat(hex.formatHex(claim.bytes())).isEqualTo("00000011" + "00".repeat(15) + "02" + "01");

    Handshake listener = refusingListener();
    listener.take(new Frame(Kind.HELLO, 0, hex.parseHex("010161016203683a32" + "00".repeat(32))));
    listener.alive(ByteBuffer.wrap(claim.payload()));
    byte[] proof = hex.parseHex("3f817be1ff2ec535406b59aea70a88a414f930e0c4a5307fa6b9f6237507eee8");
    Frame refusal = Objects.requireNonNull(listener.take(new Frame(Kind.PROOF, 0, proof)));
    assertThat(hex.formatHex(refusal.bytes()))
        .isEqualTo(
            "0a000027"
                + "05"
                + "01"
                + "03683a31"
                + "20"
                + "eb30b61284a56aba612ceef8fd452d6bbf525980a85846745fe22c5b92e6d18e");
  }

  @Test
  void a_caller_learns_that_it_is_a_duplicate() {
    Handshake caller = caller(Secret.NONE);

    assertThat(caller.take(refusalOf(caller))).isNull();
    assertThat(caller.refusal()).isEqualTo(DUPLICATE);
    assertThat(caller.isDone()).isFalse();
  }

  @Test
  void a_refusal_counts_only_with_the_secret() {
    Frame refusal = refusalOf(caller(Secret.NONE));
    Handshake caller = caller(new Secret("another"));
    caller.hello();
    caller.take(new Frame(Kind.CHALLENGE, 0, new byte[32]));

    assertThatThrownBy(() -> caller.take(refusal)).hasMessageContaining("different secrets");
    assertThatThrownBy(() -> caller.take(new Frame(Kind.NAME_IN_USE, 0, "x".getBytes(UTF_8))))
        .hasMessageContaining("invalid handshake");
    assertThat(caller.refusal()).isNull();
  }
}
