package dev.converge.replica.connection;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.converge.replica.connection.Frame.Kind;
import dev.converge.replica.peer.LinkLoad;
import dev.converge.replica.peer.Traffic;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.zip.Deflater;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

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

  @ParameterizedTest
  @CsvSource({"500, 1", "1500, 2"})
  void aConnectionWaitsForRetransmissionsIfAnotherShowsThatItsPeerIsAlive(
      long heardElsewhere, int factor) {
    Connection caller = connect();
    caller.received(ByteBuffer.wrap(Objects.requireNonNull(called.next(0))), 0);

    for (Connection end : List.of(caller, called)) {
      end.peerWasHeardAt(heardElsewhere);
      assertThat(silenceUntilEnd(end, 0)).isEqualTo(factor * Connection.SILENCE);
    }
  }

  @Test
  void aBacklogThatBeganDuringTheSilenceDoesNotExtendIt() {
    Connection caller = connect();
    caller.received(ByteBuffer.wrap(Objects.requireNonNull(called.next(0))), 0);
    caller.send(0, new byte[1 << 20], Traffic.BULK, 0);
    caller.next(200);

    assertThat(silenceUntilEnd(caller, 0)).isEqualTo(Connection.SILENCE);
  }

  /** Sends 100 similar messages, checks their arrival, and returns the bytes of the last one. */
  private int lastSizeOf(Connection caller, Traffic traffic, long queueing) {
    int size = 0;
    for (int i = 0; i < 100; i++) {
      byte[] message = ("x".repeat(i % 3) + "0123456789".repeat(20) + i).getBytes(UTF_8);
      // The first mark gets no echo, so it shows how long the network's queue is.
      long now = i == 0 ? 0 : queueing;
      caller.send(7, message, traffic, now);
      byte[] frames = Objects.requireNonNull(caller.next(now));
      assertThat(called.received(ByteBuffer.wrap(frames), now))
          .singleElement()
          .satisfies(it -> assertThat(it.bytes()).isEqualTo(message))
          .satisfies(it -> assertThat(it.channel()).isEqualTo(7));
      size = frames.length;
      if (i > 0 && size > 200) {
        break; // before the window is full
      }
    }
    return size;
  }

  @ParameterizedTest
  @CsvSource({
    "STATUS, 100, true, true",
    "STATUS, 10, true, false",
    "STATUS, 100, false, false",
    "CONTROL, 100, true, false"
  })
  void onlyStatusMessagesOnAFullLinkAreCompressedAndOnlyIfThePeerOffersIt(
      Traffic traffic, long queueing, boolean isOffered, boolean isCompressed) {
    Connection caller = connect();
    byte[] echo =
        isOffered ? called.next(0) : new Frame(Kind.ALIVE, 0, new byte[8]).bytes(); // an older one
    caller.received(ByteBuffer.wrap(Objects.requireNonNull(echo)), 0);

    assertThat(lastSizeOf(caller, traffic, queueing))
        .isBetween(isCompressed ? 5 : 200, isCompressed ? 30 : 220);
  }

  @Test
  void theFormatOfCompressedMessagesIsStable() {
    connect();
    assertThat(HexFormat.of().formatHex(called.next(0))).isEqualTo("00000009000000000000000001");

    byte[] frames =
        HexFormat.of()
            .parseHex("0b4000102ac82fce2cc9cccf533004000000ffff0b41000a2a80b18c00000000ffff");

    assertThat(called.received(ByteBuffer.wrap(frames), 0))
        .extracting(it -> it.channel() + " " + new String(it.bytes(), UTF_8))
        .containsExactly("64 position 1", "65 position 2");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void anInvalidOrOversizedCompressedMessageEndsTheConnection(boolean isOversized) {
    connect();
    byte[] part = {-1, -1, -1};
    if (isOversized) {
      try (Deflater deflater = new Deflater(Deflater.DEFAULT_COMPRESSION, true)) {
        deflater.setInput(new byte[10 << 20]);
        part = new byte[Frame.MAX_PAYLOAD];
        part = Arrays.copyOf(part, deflater.deflate(part, 0, part.length, Deflater.SYNC_FLUSH));
      }
    }

    says(new Frame(Kind.COMPRESSED, 0, part), 1);

    assertThat(called.end(1)).contains(isOversized ? "exceeds 16384 bytes" : "invalid compressed");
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
