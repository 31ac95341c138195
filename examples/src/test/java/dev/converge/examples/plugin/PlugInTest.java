package dev.converge.examples.plugin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import dev.converge.client.Command;
import dev.converge.client.ConvergeClient;
import dev.converge.client.Entity;
import dev.converge.client.ProblemException;
import dev.converge.examples.NodesInJvm;
import dev.converge.examples.Run;
import dev.converge.node.json.Json;
import java.lang.reflect.Constructor;
import java.lang.reflect.Method;
import java.net.URL;
import java.net.URLClassLoader;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the {@code examples/plugin} jar on two nodes in this JVM. */
@Tag("integration")
class PlugInTest {
  @TempDir private Path folder;

  @Test
  void twoNodesServeThePlugInAndAgreeAboutASeatThatBothSold() {
    Run run = Run.of(new PlugIn());

    assertThat(run.lines())
        .containsSubsequence(
            "1. node-1: ada books A1. 200: booked for ada.",
            "   node-2: bob also tries to book A1. 422: seat A1 is taken.",
            "   node-2: bob books B7. 200: booked for bob.",
            "   node-1: ada books B7, applied")
        .anyMatch(line -> line.startsWith("   node-2: bob books B7, discarded: "));
    assertThat(run.exit()).isZero();
  }

  @Test
  void brokenJarsDoNotKeepANodeFromServingEverythingElse() throws Exception {
    Path plugins = Files.createDirectories(folder.resolve("plugins"));
    PluginJar.build(plugins.resolve("seats.jar"), folder.resolve("build"));
    byte[] whole = Files.readAllBytes(plugins.resolve("seats.jar"));
    Files.write(plugins.resolve("cut-off.jar"), Arrays.copyOf(whole, whole.length / 2));

    try (NodesInJvm nodes = NodesInJvm.start(1, List.of(), plugins)) {
      ConvergeClient node = nodes.clients().get(0);
      Command book = Command.of("book").with("seat", "A1").with("person", "ada");
      Entity hall = node.entities("hall").run("h", book).toCompletableFuture().join();
      assertThat(hall.state().at("/seats/A1").asText()).isEqualTo("ada");
      JsonNode type = get(node, "/v1/types/hall");
      assertThat(type.at("/commands/book/required"))
          .hasToString("[\"command\",\"person\",\"seat\"]");
      assertThat(type.at("/state/properties/seats/type").asText()).isEqualTo("object");
      assertThat(get(node, "/v1/openapi.json").at("/paths").has("/v1/entities/hall/{id}")).isTrue();
      assertThat(get(node, "/health/live").path("status").asText()).isEqualTo("live");
    }
    Files.write(plugins.resolve("seats.jar"), new byte[] {1, 2, 3});
    try (NodesInJvm nodes = NodesInJvm.start(1, List.of(), plugins)) {
      ConvergeClient node = nodes.clients().get(0);
      assertThatThrownBy(() -> node.entities("hall").get("h").toCompletableFuture().join())
          .cause()
          .isInstanceOfSatisfying(
              ProblemException.class, no -> assertThat(no.status()).isEqualTo(404))
          .hasMessageContainingAll(
              "entity type 'hall' not found; available types: [cart, claim, converge.telemetry, counter, escrow, lease, list, text, value, ydoc]",
              "add it with NodeBuilder.serve");
      node.counter("c").increment(1).toCompletableFuture().join();
      assertThat(node.counter("c").get().toCompletableFuture().join().intValue()).isEqualTo(1);
    }
  }

  private static JsonNode get(ConvergeClient node, String path) {
    HttpResponse<byte[]> response =
        node.send("GET", path, null, BodyHandlers.ofByteArray()).toCompletableFuture().join();
    assertThat(response.statusCode()).as(path).isEqualTo(200);
    return Json.read(response.body());
  }

  /** The plug-in is a standalone project, so this module's build does not run its tests. */
  @Test
  void theTestsOfTheProjectToBeCopiedPass() throws Exception {
    Path project = Path.of(System.getProperty("basedir", "examples"), "plugin", "src");
    List<String> command = new ArrayList<>(List.of("-proc:none", "-d", folder.toString()));
    command.addAll(List.of("-cp", System.getProperty("java.class.path")));
    try (Stream<Path> files = Files.walk(project)) {
      files.map(Path::toString).filter(name -> name.endsWith(".java")).forEach(command::add);
    }
    int result =
        Objects.requireNonNull(ToolProvider.getSystemJavaCompiler())
            .run(null, null, null, command.toArray(new String[0]));
    assertThat(result).isZero();

    List<String> run = new ArrayList<>();
    URL[] classes = {folder.toUri().toURL()};
    try (URLClassLoader loader = new URLClassLoader(classes, getClass().getClassLoader())) {
      Constructor<?> test = loader.loadClass("seats.HallTest").getDeclaredConstructor();
      test.setAccessible(true);
      for (Method method : test.getDeclaringClass().getDeclaredMethods()) {
        if (method.isAnnotationPresent(Test.class)) {
          method.setAccessible(true);
          method.invoke(test.newInstance());
          run.add(method.getName());
        }
      }
    }
    assertThat(run).contains("allReplicasConverge");
  }
}
