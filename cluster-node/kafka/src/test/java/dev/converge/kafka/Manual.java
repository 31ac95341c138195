package dev.converge.kafka;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/** The samples on the manual's page about Kafka. */
final class Manual {
  private Manual() {}

  static String page() throws IOException {
    return Files.readString(Path.of("../../docs/kafka.md"));
  }

  static List<String> blocks(String label) throws IOException {
    return Pattern.compile("```" + label + "\n(.*?)```", Pattern.DOTALL)
        .matcher(page())
        .results()
        .map(block -> block.group(1))
        .toList();
  }

  /** Returns the connector's settings in one of the JSON blocks. */
  static Map<String, String> settings(int block) throws IOException {
    Map<String, String> settings = new HashMap<>();
    Json.read(blocks("json").get(block).getBytes(UTF_8))
        .properties()
        .forEach(one -> settings.put(one.getKey(), one.getValue().asText()));
    return settings;
  }
}
