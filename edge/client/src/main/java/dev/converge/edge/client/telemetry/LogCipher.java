package dev.converge.edge.client.telemetry;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import dev.converge.edge.client.internal.store.StorageCipher;
import dev.converge.entity.internal.platform.DurableFiles;
import dev.converge.entity.internal.telemetry.Segment;
import dev.converge.node.json.Json;
import java.io.File;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import javax.crypto.SecretKey;

/**
 * The encryption of a telemetry log's files. Plain files stay readable, so a conversion that was
 * cut short simply goes on at the next start.
 */
final class LogCipher {
  /** The file whose presence says that the conversion is complete. */
  private static final String KEY_CHECK = "key-check";

  /** The first byte of an encrypted segment; gzip begins with 0x1f. */
  private static final byte ENCRYPTED = 1;

  private static final List<String> LINE = List.of("telemetry line");

  private final StorageCipher cipher;

  private LogCipher(StorageCipher cipher) {
    this.cipher = cipher;
  }

  /**
   * Unlocks the log in a subfolder of a device's, and encrypts the files that it wrote without a
   * key.
   */
  static LogCipher open(Path log, List<SecretKey> keys) throws IOException {
    String check =
        CheckedLine.read(log.resolve(KEY_CHECK)).stream()
            .findFirst()
            .flatMap(line -> line)
            .map(JsonNode::asText)
            .orElse(null);
    File device = Objects.requireNonNull(log.toAbsolutePath().getParent()).toFile();
    LogCipher opened = new LogCipher(StorageCipher.open(device, keys, check));
    if (opened.cipher.encrypts() && check == null) {
      for (File file : Objects.requireNonNull(log.toFile().listFiles())) {
        opened.convert(file.toPath());
      }
      DurableFiles.replace(
          log.resolve(KEY_CHECK), CheckedLine.write(Json.text(opened.cipher.keyCheck())));
    }
    return opened;
  }

  /** Encrypts a file. The open segment needs none of this, as each start seals and empties it. */
  private void convert(Path file) throws IOException {
    if (file.toString().endsWith(".part")) {
      Files.deleteIfExists(file);
    } else if (file.toString().endsWith(".segment")) {
      FileTime sealedAt = Files.getLastModifiedTime(file); // Retention goes by it.
      writeSegment(file, readSegment(file));
      Files.setLastModifiedTime(file, sealedAt);
    } else if (file.endsWith(TelemetryLog.SNAPSHOT)) {
      List<Optional<JsonNode>> lines = readLines(file);
      if (lines.size() == 1 && lines.get(0).isPresent()) {
        DurableFiles.replace(file, line(lines.get(0).get()));
      }
    }
  }

  /** Returns a {@link CheckedLine} with an object, or with the string that it is encrypted to. */
  byte[] line(JsonNode json) {
    return CheckedLine.write(
        cipher.encrypts()
            ? Json.text(cipher.encrypt(new String(Json.show(json), UTF_8), LINE))
            : json);
  }

  List<Optional<JsonNode>> readLines(Path file) throws IOException {
    List<Optional<JsonNode>> lines = CheckedLine.read(file);
    lines.replaceAll(line -> line.flatMap(this::decrypt));
    return lines;
  }

  private Optional<JsonNode> decrypt(JsonNode line) {
    return line.isTextual()
        ? cipher.decrypt(line.asText(), LINE).map(text -> Json.readByValue(text.getBytes(UTF_8)))
        : Optional.of(line);
  }

  /** Writes a segment durably, and returns the size of its file. */
  int writeSegment(Path file, Segment segment) throws IOException {
    byte[] bytes = cipher.encrypt(segment.bytes(), place(file));
    if (cipher.encrypts()) {
      bytes = ByteBuffer.allocate(1 + bytes.length).put(ENCRYPTED).put(bytes).array();
    }
    DurableFiles.replace(file, bytes);
    return bytes.length;
  }

  /** Reads a segment. Damage shows when its readings are unpacked. */
  Segment readSegment(Path file) throws IOException {
    byte[] bytes = Files.readAllBytes(file);
    return new Segment(
        bytes.length > 0 && bytes[0] == ENCRYPTED
            ? cipher.decrypt(Arrays.copyOfRange(bytes, 1, bytes.length), place(file)).orElse(bytes)
            : bytes);
  }

  private static List<String> place(Path file) {
    return List.of("telemetry segment", String.valueOf(file.getFileName()));
  }
}
