package dev.converge.entity.internal.telemetry;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.converge.crdt.internal.Sha256;
import dev.converge.node.json.BadInputException;
import dev.converge.node.json.Json;
import dev.converge.telemetry.Reading;
import dev.converge.telemetry.TelemetryType;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.math.BigInteger;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;
import org.jspecify.annotations.Nullable;

/**
 * Consecutive readings of one run, in a compressed columnar format. Immutable; holds only the
 * encoded bytes.
 */
public final class Segment {
  /** The maximum number of readings in a segment. */
  public static final int MAX_READINGS = 1_000;

  /** The maximum total {@linkplain Reading#checkedSize size} of the readings in a segment. */
  public static final int MAX_BYTES = 64 << 10;

  private static final int MAX_INFLATED = 384 << 10;

  private final byte[] bytes;

  /** Wraps encoded bytes, which are not validated until {@link #readings} is called. */
  public Segment(byte[] bytes) {
    this.bytes = bytes.clone();
  }

  /** Encodes one or more consecutive readings of a run. */
  public static Segment of(List<Reading> readings) {
    ByteArrayOutputStream packed = new ByteArrayOutputStream();
    try (OutputStream out = new GZIPOutputStream(packed)) {
      out.write(Json.show(SegmentColumns.write(readings)));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return new Segment(packed.toByteArray());
  }

  /**
   * Decodes the readings. The result is not cached.
   *
   * @throws BadInputException if the bytes are not a valid segment
   */
  public List<Reading> readings() {
    try (InputStream in = new GZIPInputStream(new ByteArrayInputStream(bytes))) {
      ByteArrayOutputStream json = new ByteArrayOutputStream();
      byte[] buffer = new byte[8192];
      for (int count = in.read(buffer); count >= 0; count = in.read(buffer)) {
        json.write(buffer, 0, count);
        Reading.require(
            json.size() <= MAX_INFLATED, "it decompresses to more than " + MAX_INFLATED + " bytes");
      }
      return SegmentColumns.read(Json.readByValue(json.toByteArray()));
    } catch (IOException | IllegalArgumentException | BadInputException e) {
      throw new BadInputException("invalid segment: " + e.getMessage(), "segment");
    }
  }

  /** Returns a copy of the bytes. */
  public byte[] bytes() {
    return bytes.clone();
  }

  /** Returns the SHA-256 of the bytes, in hexadecimal. */
  public String sha256() {
    return String.format(Locale.ROOT, "%064x", new BigInteger(1, Sha256.of(bytes)));
  }

  /** Returns the command that appends this segment to a {@link TelemetryType} entity. */
  public ObjectNode command() {
    return Json.object()
        .put("command", "append")
        .put("sha256", sha256())
        .put("segment", Base64.getEncoder().encodeToString(bytes));
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof Segment segment && Arrays.equals(bytes, segment.bytes);
  }

  @Override
  public int hashCode() {
    return Arrays.hashCode(bytes);
  }
}
