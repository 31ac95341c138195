package dev.converge.multinode.device;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.DataInputStream;
import java.io.IOException;
import java.net.Socket;
import java.util.regex.Pattern;

/**
 * An MQTT control packet, parsed just far enough to tamper with publications.
 *
 * @param body a character for each byte
 */
record RawPacket(int header, String body) {
  /** MQTT 5, a clean start, no keep-alive, and a client id from the broker. */
  static final RawPacket CONNECT = new RawPacket(0x10, "\0\4MQTT\5\2\0\0\0\0\0");

  static RawPacket read(Socket from) throws IOException {
    DataInputStream in = new DataInputStream(from.getInputStream());
    int header = in.readUnsignedByte();
    int length = 0;
    for (int shift = 0, digit = 0x80; digit >= 0x80; shift += 7) {
      digit = in.readUnsignedByte();
      length |= (digit & 0x7f) << shift;
    }
    byte[] body = new byte[length];
    in.readFully(body);
    return new RawPacket(header, new String(body, ISO_8859_1));
  }

  /** Writes the packet, or loses it if the socket is closed. */
  void writeTo(Socket to) {
    StringBuilder bytes = new StringBuilder().append((char) header);
    int length = body.length();
    for (; length >= 0x80; length >>= 7) {
      bytes.append((char) (0x80 | (length & 0x7f)));
    }
    try {
      to.getOutputStream()
          .write(bytes.append((char) length).append(body).toString().getBytes(ISO_8859_1));
    } catch (IOException e) {
      // The socket's reader notices its end.
    }
  }

  boolean isPublish() {
    return header >> 4 == 3;
  }

  /**
   * Acknowledges a publication, and returns it with QoS 0, which can be dropped and repeated
   * freely.
   */
  RawPacket takeFrom(Socket sender) {
    if ((header & 0x06) == 0) {
      return this;
    }
    int id = 2 + (body.charAt(0) << 8) + body.charAt(1);
    new RawPacket(0x40, body.substring(id, id + 2)).writeTo(sender);
    return new RawPacket(0x30, body.substring(0, id) + body.substring(id + 2));
  }

  /** Readdresses a publication from one of three nodes to the next. */
  RawPacket toNextNode() {
    return new RawPacket(
        header,
        Pattern.compile("/up/node-(\\d)")
            .matcher(body)
            .replaceFirst(node -> "/up/node-" + (Integer.parseInt(node.group(1)) % 3 + 1)));
  }
}
