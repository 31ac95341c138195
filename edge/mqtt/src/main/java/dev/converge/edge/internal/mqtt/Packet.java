package dev.converge.edge.internal.mqtt;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * One MQTT publication: a message of the sync protocol, a fragment of one, or a will. Absent
 * properties are empty texts.
 *
 * @param link the correlation data, a character for each byte, which a device draws for each
 *     connection
 * @param token the device's bearer token
 * @param replyTo the response topic, on which the sending gateway listens
 * @param fragment the message's number, the fragment's offset and the message's size
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
public record Packet(
    String topic, String link, String token, String replyTo, String fragment, byte[] payload) {
  /** The {@code field} of the problem with which a gateway refuses a packet's token. */
  public static final String TOKEN_FIELD = "token";

  /** An upper bound for headers, lengths, names of properties and the value of {@code fragment}. */
  private static final int FRAMING = 96;

  /** Creates a will. */
  public static Packet will(String topic, String link, String text) {
    return new Packet(topic, link, "", "", "", text.getBytes(UTF_8));
  }

  /**
   * Splits a message into packets of at most {@code maxPacket} bytes on the wire.
   *
   * @throws IllegalArgumentException if the properties alone fill a packet
   */
  List<Packet> split(long number, int maxPacket) {
    int room = maxPacket - FRAMING - (topic + link + token + replyTo).getBytes(UTF_8).length;
    if (room < 1) {
      throw new IllegalArgumentException(
          "packets of "
              + maxPacket
              + " bytes are too small for the topic and token; increase the maximum packet size");
    }
    if (payload.length <= room) {
      return List.of(this);
    }
    List<Packet> fragments = new ArrayList<>();
    for (int at = 0; at < payload.length; at += room) {
      byte[] bytes = Arrays.copyOfRange(payload, at, Math.min(at + room, payload.length));
      fragments.add(
          new Packet(topic, link, token, replyTo, number + " " + at + " " + payload.length, bytes));
    }
    return fragments;
  }

  /** Omits the token. */
  @Override
  public String toString() {
    return payload.length + " bytes on " + topic;
  }
}
