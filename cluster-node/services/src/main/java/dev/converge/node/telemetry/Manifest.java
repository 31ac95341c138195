package dev.converge.node.telemetry;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.converge.node.json.Json;
import dev.converge.telemetry.TelemetrySummary;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The list of a device's cold files, and the position in the journal where they end. Replacing it
 * is the commit of an archiving step. Each reader loads its own. Not thread-safe.
 */
final class Manifest {
  private static final int FORM = 1;

  final List<ColdFile> files = new ArrayList<>();

  /**
   * The packed time of the last event taken in, by replica. Unlike a position, it holds in any
   * journal.
   */
  final Map<String, Long> times = new TreeMap<>();

  /** The sequence number of that event, by replica. Releases up to 0.7.0 omit it. */
  final Map<String, Long> dots = new TreeMap<>();

  /** The time of arrival up to which the files lack readings, or 0. */
  long missingUntil;

  /** The journal position of the last event taken in. */
  long position;

  /** The replica in whose journal that position is. */
  String replica = "";

  /** The number of files ever written, which names the next. */
  long written;

  TelemetrySummary summary = new TelemetrySummary();

  /** A file, with the range of its timestamps and the time of its last arrival. */
  record ColdFile(
      String name, String sha256, long readings, long earliest, long latest, long received) {}

  /** Returns whether this has taken in a replica's events at least as far as another. */
  boolean reaches(Manifest other, String origin) {
    return times.getOrDefault(origin, -1L) >= other.times.getOrDefault(origin, -1L);
  }

  byte[] encode() {
    ObjectNode json =
        Json.object()
            .put("form", FORM)
            .put("replica", replica)
            .put("position", position)
            .put("written", written);
    times.forEach(json.putObject("times")::put);
    dots.forEach(json.putObject("dots")::put);
    if (missingUntil > 0) {
      json.put("missingUntil", missingUntil);
    }
    json.set("files", Json.tree(files));
    return Json.show(json.set("summary", summary.json()));
  }

  static Manifest decode(byte[] bytes) {
    JsonNode json = Json.read(bytes);
    if (json.required("form").asInt() != FORM) {
      throw new IllegalArgumentException(
          "the manifest was written by a newer release; upgrade this node");
    }
    Manifest manifest = new Manifest();
    manifest.position = json.required("position").asLong();
    manifest.replica = json.required("replica").asText();
    manifest.written = json.required("written").asLong();
    manifest.summary = TelemetrySummary.of(json.required("summary"));
    json.required("times")
        .properties()
        .forEach(time -> manifest.times.put(time.getKey(), time.getValue().asLong()));
    json.path("dots")
        .properties()
        .forEach(dot -> manifest.dots.put(dot.getKey(), dot.getValue().asLong()));
    manifest.missingUntil = json.path("missingUntil").asLong();
    for (JsonNode file : json.required("files")) {
      manifest.files.add(
          new ColdFile(
              file.required("name").asText(),
              file.required("sha256").asText(),
              file.required("readings").asLong(),
              file.required("earliest").asLong(),
              file.required("latest").asLong(),
              file.required("received").asLong()));
    }
    return manifest;
  }
}
