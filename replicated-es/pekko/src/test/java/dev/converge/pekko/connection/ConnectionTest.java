package dev.converge.pekko.connection;

import static org.assertj.core.api.Assertions.assertThat;

import dev.converge.pekko.connection.Frame.Kind;
import dev.converge.pekko.peer.LinkLoad;
import dev.converge.pekko.peer.Traffic;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** What strangers can do to a node that listens. */
class ConnectionTest {
  private final Connection called =
      Connection.listener(Handshake.listener("b", Secret.NONE, new byte[32]), 0);

  private void says(Frame frame, long now) {
    assertThat(called.received(ByteBuffer.wrap(frame.bytes()), now)).isEmpty();
  }

  private Connection connect() {
    Connection caller =
        Connection.caller(Handshake.caller("a", "here:1", "b", Secret.NONE, new byte[32]), 0);
    for (int i = 0; i < 2; i++) {
      called.received(ByteBuffer.wrap(Objects.requireNonNull(caller.next(0))), 0);
      caller.received(ByteBuffer.wrap(Objects.requireNonNull(called.next(0))), 0);
    }
    return caller;
  }

  @Test
  void whoNeverProvesAnythingIsClosedHoweverMuchItSays() {
    for (long now = 100; now < Connection.SILENCE; now += 100) {
      says(new Frame(Kind.ALIVE, 0, new byte[0]), now);
      assertThat(called.end(now)).isNull();
    }
    assertThat(called.end(Connection.SILENCE)).isNotNull();
  }

  /**
   * As where a process, or the whole machine, stands still: what came meanwhile waits to be read.
   */
  @Test
  void timeInWhichNobodyLookedIsNoSilence() {
    Connection caller = connect();
    assertThat(caller.isUp()).isTrue();
    long now = 10 * Connection.SILENCE;
    assertThat(caller.end(now)).as("it was late itself").isNull();
    byte[] alive = Objects.requireNonNull(called.next(now));
    caller.received(ByteBuffer.wrap(alive), now);
    long heard = now;
    for (; now < heard + Connection.SILENCE; now += 100) {
      assertThat(caller.end(now)).isNull();
    }
    assertThat(caller.end(now)).as("it had time").isNotNull();
  }

  @ParameterizedTest
  @EnumSource(names = {"ROWS", "BULK"})
  void aMessageThatHasPartlyArrivedCountsAsLoad(Traffic traffic) {
    connect();
    boolean isBulk = traffic == Traffic.BULK;
    says(new Frame(isBulk ? Kind.PART : Kind.ROWS_PART, 0, new byte[100]), 0);

    assertThat(called.load(60_000)).isEqualTo(new LinkLoad(false, false, !isBulk, isBulk, 0, 0));

    Frame last = new Frame(isBulk ? Kind.LAST : Kind.ROWS_LAST, 0, new byte[1]);
    assertThat(called.received(ByteBuffer.wrap(last.bytes()), 60_000)).hasSize(1);
    assertThat(called.load(60_000)).isEqualTo(LinkLoad.IDLE);
  }

  private static long silenceUntilEnd(Connection connection, long heardAt) {
    long now = heardAt;
    while (connection.end(now) == null) {
      now += 100;
    }
    return now - heardAt;
  }

  @ParameterizedTest
  @EnumSource(names = {"ROWS", "BULK"})
  void bothEndsOfACongestedConnectionWaitForRetransmissions(Traffic traffic) {
    Connection caller = connect();
    caller.received(ByteBuffer.wrap(Objects.requireNonNull(called.next(0))), 0);
    caller.send(0, new byte[1 << 20], traffic, 0);
    called.received(ByteBuffer.wrap(Objects.requireNonNull(caller.next(200))), 200);
    caller.received(ByteBuffer.wrap(Objects.requireNonNull(called.next(200))), 200);

    assertThat(silenceUntilEnd(caller, 200)).isEqualTo(2 * Connection.SILENCE);
    assertThat(silenceUntilEnd(called, 200)).isEqualTo(2 * Connection.SILENCE);
  }

  @Test
  void aBacklogThatBeganDuringTheSilenceDoesNotExtendIt() {
    Connection caller = connect();
    caller.received(ByteBuffer.wrap(Objects.requireNonNull(called.next(0))), 0);
    caller.send(0, new byte[1 << 20], Traffic.BULK, 0);
    caller.next(200);

    assertThat(silenceUntilEnd(caller, 0)).isEqualTo(Connection.SILENCE);
  }

  @Test
  void whoSpeaksAnotherLanguageIsToldSoAndClosed() {
    byte[] http = "GET / HTTP/1.1\r\n\r\n".getBytes(StandardCharsets.US_ASCII);
    assertThat(called.received(ByteBuffer.wrap(http), 1)).isEmpty();
    assertThat(called.end(1)).contains("invalid frame of kind 71");
    byte[] answer = called.next(1);
    assertThat(answer).isNotNull();
    assertThat(called.next(1)).isNull();
  }

  @Test
  void theSilenceTimeoutIsConfigurable() {
    called.endingAfter(10_000);
    for (long now = 100; now < 10_000; now += 100) {
      assertThat(called.end(now)).isNull();
    }
    assertThat(called.end(10_000)).contains("timed out after 10000 ms");
  }

  @Test
  void messagesOfStrangersAreRefused() {
    says(new Frame(Kind.WHOLE, 0, new byte[10]), 1);
    assertThat(called.end(1)).isNotNull();
    assertThat(called.isUp()).isFalse();
  }
}
