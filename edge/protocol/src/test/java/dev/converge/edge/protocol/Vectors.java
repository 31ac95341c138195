package dev.converge.edge.protocol;

import com.fasterxml.jackson.databind.JsonNode;
import dev.converge.edge.protocol.internal.FrameCodec;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.DynamicTest;

/** The test vectors in {@code edge/vectors}: one test for each. */
public final class Vectors {
  private Vectors() {}

  public static List<DynamicTest> of(String file, Consumer<JsonNode> run) {
    JsonNode vectors;
    try {
      vectors = FrameCodec.json(Files.readAllBytes(Path.of("..", "vectors", file + ".json")));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    List<DynamicTest> tests = new ArrayList<>();
    for (JsonNode vector : vectors) {
      if (!vector.path("why").isTextual()) {
        throw new AssertionError("a vector says why it is there: " + vector);
      }
      tests.add(DynamicTest.dynamicTest(vector.get("name").asText(), () -> run.accept(vector)));
    }
    return tests;
  }
}
