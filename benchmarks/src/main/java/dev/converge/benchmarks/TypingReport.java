package dev.converge.benchmarks;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.typesafe.config.ConfigFactory;
import dev.converge.edge.protocol.Frame;
import dev.converge.edge.protocol.Verdict;
import dev.converge.edge.protocol.WriteName;
import dev.converge.edge.protocol.internal.FrameCodec;
import dev.converge.edge.protocol.internal.Limits;
import dev.converge.edge.protocol.internal.WriteItem;
import dev.converge.node.ConvergeNode;
import dev.converge.node.cli.local.FreePorts;
import dev.converge.node.config.AccessConfig;
import dev.converge.node.config.NodeConfig;
import dev.converge.node.config.NodeConfig.Endpoint;
import dev.converge.node.json.Json;
import java.io.IOException;
import java.io.InputStream;
import java.lang.management.ManagementFactory;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * A node's CPU time for each character that a device has typed offline, for a short and a long
 * text. Each character is a write of its own, sent in batches of 100; the sender's thread is not
 * counted. Arguments: the two lengths, 8000 and 80000 by default.
 */
public final class TypingReport {
  private static final int BATCH = 100;

  private enum Commands {
    /** As the Java and browser clients send them. */
    BY_ID,
    BY_POSITION
  }

  private final int port;
  private int texts;
  private long batches;

  private TypingReport(int port) {
    this.port = port;
  }

  /** Prints the report. */
  public static void main(String[] args) throws Exception {
    int few = args.length > 0 ? Integer.parseInt(args[0]) : 8_000;
    int many = args.length > 1 ? Integer.parseInt(args[1]) : 80_000;
    Path folder = Files.createTempDirectory("converge-typing");
    int port = FreePorts.row(2, new Random());
    ConvergeNode node =
        ConvergeNode.start(
            NodeConfig.builder("node-1")
                .access(AccessConfig.ANONYMOUS_OPERATORS)
                .dataDir(folder)
                .http(new Endpoint("127.0.0.1", port))
                .remote(new Endpoint("127.0.0.1", port + 1))
                .build(),
            ConfigFactory.empty());
    try {
      new TypingReport(port).print(few, many);
    } finally {
      node.stop();
      try (Stream<Path> files = Files.walk(folder)) {
        files.sorted(Comparator.reverseOrder()).forEach(file -> file.toFile().delete());
      }
    }
  }

  private void print(int few, int many) throws IOException {
    System.out.printf(
        Locale.ROOT,
        "| µs of CPU a character | %,d | %,d | ratio |%n| --- | --- | --- | --- |%n",
        few,
        many);
    // Otherwise the compiler's work would count for whichever length first needs some code.
    type(many, Commands.BY_POSITION, true);
    for (Commands commands : Commands.values()) {
      for (boolean isShared : new boolean[] {false, true}) {
        type(few, commands, isShared);
        double brief = (type(few, commands, isShared) + type(few, commands, isShared)) / 2;
        double lengthy = type(many, commands, isShared);
        System.out.printf(
            Locale.ROOT,
            "| %s, %s | %.0f | %.0f | %.2f |%n",
            commands == Commands.BY_ID ? "by id" : "by position",
            isShared ? "after another writer" : "alone",
            brief,
            lengthy,
            lengthy / brief);
      }
    }
  }

  /** Types into a new text, and returns the node's microseconds for each character. */
  private double type(int characters, Commands commands, boolean isShared) throws IOException {
    String id = "t" + ++texts;
    if (isShared) {
      write(hello("other-" + texts), List.of(item(id, 1, command(commands, "other", 1))));
    }
    String session = hello("typist-" + texts);
    CpuByThread start = CpuByThread.now();
    long own = ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime();
    List<WriteItem> batch = new ArrayList<>();
    for (int number = 1; number <= characters; number++) {
      batch.add(item(id, number, command(commands, "typist", number)));
      if (batch.size() == BATCH || number == characters) {
        write(session, batch);
        batch.clear();
      }
    }
    own = ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime() - own;
    double micros = CpuByThread.now().microsSince(start, characters) - own / 1e3 / characters;
    Frame.Answer read = (Frame.Answer) ask(session, new Frame.Read(1, "text", id, false, null));
    JsonNode state = read.item() == null ? null : read.item().state();
    if (state == null || state.path("text").asText().length() != characters + (isShared ? 1 : 0)) {
      throw new IllegalStateException("the text does not have all characters");
    }
    return micros;
  }

  private static JsonNode command(Commands commands, String author, int number) {
    if (commands == Commands.BY_POSITION) {
      return Json.object()
          .put("command", "splice")
          .put("index", number - 1)
          .put("text", "x")
          .put("author", author);
    }
    ObjectNode command = Json.object().put("command", "merge");
    ObjectNode run = command.putObject("runs").putObject(author + ":" + number).put("text", "x");
    if (number > 1) {
      run.put("after", author + ":" + (number - 1));
    }
    return command;
  }

  private static WriteItem item(String id, int number, JsonNode command) {
    List<WriteName> own = number == 1 ? List.of() : List.of(new WriteName("run", number - 1));
    return new WriteItem(
        new WriteName("run", number),
        "text",
        id,
        command,
        "",
        own,
        0,
        WriteItem.Corrected.UNKNOWN,
        1,
        0,
        "");
  }

  private String hello(String device) throws IOException {
    Frame hello =
        new Frame.Hello(1, 1, device, "run", "", Map.of(), List.of(), new TreeSet<>(), 0, 0, 0, 0);
    return ((Frame.Welcome) ask("", hello)).sync();
  }

  private void write(String session, List<WriteItem> items) throws IOException {
    Frame answer = ask(session, new Frame.Write(++batches, Long.MAX_VALUE, items));
    for (Verdict verdict : ((Frame.Verdicts) answer).items()) {
      if (verdict.is() != Verdict.Is.APPLIED) {
        throw new IllegalStateException("a character was not applied: " + verdict);
      }
    }
  }

  /** Uses the calling thread alone, unlike the JDK's newer client. */
  private Frame ask(String session, Frame frame) throws IOException {
    HttpURLConnection http =
        (HttpURLConnection)
            URI.create("http://127.0.0.1:" + port + "/v1/sync").toURL().openConnection();
    http.setRequestProperty("Content-Type", "application/json");
    if (!session.isEmpty()) {
      http.setRequestProperty("X-Session-Id", session);
    }
    http.setDoOutput(true);
    http.getOutputStream().write(FrameCodec.write(List.of(frame)));
    try (InputStream in = http.getInputStream()) {
      List<Frame> answer = FrameCodec.read(in.readAllBytes(), Limits.DEFAULT);
      return answer.get(answer.size() - 1);
    }
  }
}
