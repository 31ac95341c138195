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

  byte[] encode() {
    ObjectNode json =
        Json.object()
            .put("form", FORM)
            .put("replica", replica)
            .put("position", position)
            .put("written", written);
    times.forEach(json.putObject("times")::put);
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
