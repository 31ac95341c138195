package dev.converge.edge.protocol.internal;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import dev.converge.edge.protocol.Frame;
import java.util.Arrays;
import java.util.Base64;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The transfer of a large command in {@linkplain Frame.Piece pieces}, which goes on after a lost
 * connection. The write then carries a reference to the content in place of the command.
 */
public final class Parts {
  /** The length of a command from which it is sent in pieces. */
  public static final int THRESHOLD = 16 << 10;

  /** The rule of the verdict {@code again} for a reference whose content the gateway lacks. */
  public static final String MISSING = "parts";

  private static final String COMMAND = "~parts";
  private static final Pattern SUM = Pattern.compile("[0-9a-f]{64}");

  private Parts() {}

  /** Returns the address of a content. */
  public static String sum(byte[] content) {
    return Checksum.sha256(content, 32);
  }

  static String checkSum(String sum) {
    if (!SUM.matcher(sum).matches()) {
      throw new IllegalArgumentException("a SHA-256 checksum must be 64 characters of [0-9a-f]");
    }
    return sum;
  }

  /** Cuts at most {@code length} bytes from a command, from the offset {@code at}. */
  public static Frame.Piece piece(long ask, JsonNode command, int at, int length) {
    byte[] whole = FrameCodec.bytes(command);
    int from = Math.min(at, whole.length);
    byte[] piece = Arrays.copyOfRange(whole, from, Math.min(whole.length, from + length));
    return new Frame.Piece(
        ask, sum(whole), whole.length, from, Base64.getEncoder().encodeToString(piece));
  }

  /** Returns the reference to a command. */
  public static JsonNode reference(JsonNode command) {
    return JsonNodeFactory.instance
        .objectNode()
        .put("command", COMMAND)
        .put("sum", sum(FrameCodec.bytes(command)));
  }

  /** Returns the address in a reference; null for an ordinary command. */
  public static @Nullable String referredTo(JsonNode command) {
    return command.path("command").asText().equals(COMMAND) ? command.path("sum").asText() : null;
  }
}
