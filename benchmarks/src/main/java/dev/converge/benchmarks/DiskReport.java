package dev.converge.benchmarks;

import com.fasterxml.jackson.databind.JsonNode;
import dev.converge.node.ConvergeNode;
import dev.converge.node.cli.local.FreePorts;
import dev.converge.node.config.NodeConfig;
import dev.converge.node.config.NodeConfig.DocumentTypeConfig;
import dev.converge.node.config.NodeConfig.OnCreateCreate;
import dev.converge.node.config.NodeConfig.OnDeleteUpdate;
import dev.converge.node.config.NodeConfig.Resolver;
import dev.converge.node.entity.HostedType;
import dev.converge.node.json.Fields;
import dev.converge.node.json.Json;
import dev.converge.node.lifecycle.StartupException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;

/**
 * Measures a node's journal under a steady load, with the default settings and a simulated clock.
 * The node restarts every day. The argument is the number of days, 70 by default.
 */
public final class DiskReport {
  private static final int ENTITIES = 10;
  private static final int WRITES_AN_HOUR = 100;

  /** Long enough for the node to take a housekeeping step. */
  private static final Duration UPKEEP = Duration.ofMillis(600);

  private DiskReport() {}

  /** Prints a row for documents and one for counters. */
  public static void main(String[] args) throws IOException, StartupException {
    int days = args.length == 0 ? 70 : Integer.parseInt(args[0]);
    System.out.printf("%s writes a day to %s entities%n", 24 * WRITES_AN_HOUR, ENTITIES);
    for (String type : List.of("note", "counter")) {
      Path folder = Files.createTempDirectory("converge-disk");
      try {
        System.out.println(type + ": " + String.join(", ", run(type, days, folder)));
      } finally {
        try (Stream<Path> files = Files.walk(folder)) {
          files.sorted(Comparator.reverseOrder()).forEach(file -> file.toFile().delete());
        }
      }
    }
  }

  private static List<String> run(String type, int days, Path folder)
      throws IOException, StartupException {
    int port = FreePorts.row(2, new Random());
    DocumentTypeConfig notes =
        new DocumentTypeConfig(
            Resolver.FIELD_MERGE, OnDeleteUpdate.DELETE_WINS, OnCreateCreate.MERGE);
    NodeConfig config =
        NodeConfig.builder("node-1")
            .dataDir(folder)
            .ports(port, port + 1)
            .documents(Map.of("note", notes))
            .build();
    AtomicLong skipped = new AtomicLong();
    List<String> sizes = new ArrayList<>();
    for (int day = 1; day <= days; day++) {
      try (ConvergeNode node =
          ConvergeNode.builder(config)
              .clock(() -> System.currentTimeMillis() + skipped.get())
              .start()) {
        HostedType<?, ?, ?> hosted =
            node.types().stream()
                .filter(it -> it.type().name().equals(type))
                .findFirst()
                .orElseThrow();
        for (int hour = 0; hour < 24; hour++) {
          skipped.addAndGet(Duration.ofHours(1).toMillis());
          write(node, hosted, day * 24 + hour);
        }
        // Entities write checkpoints of what has left memory when the node stops.
        do {
          LockSupport.parkNanos(UPKEEP.toNanos());
          for (int i = 0; i < ENTITIES; i++) {
            node.entities().get(hosted.type(), "e" + i).get().toCompletableFuture().join();
          }
        } while (node.entities().status().notSettled() > 0);
      }
      if (day == 1 || day % 5 == 0) {
        sizes.add(
            String.format(
                Locale.ROOT,
                "day %d: %.2f MB",
                day,
                Files.size(folder.resolve("journal.db")) / 1e6));
      }
    }
    return sizes;
  }

  private static <C> void write(ConvergeNode node, HostedType<C, ?, ?> type, int hour) {
    boolean isCounter = type.type().name().equals("counter");
    List<CompletableFuture<?>> answers = new ArrayList<>();
    for (int i = 0; i < WRITES_AN_HOUR; i++) {
      JsonNode body =
          isCounter
              ? Json.object()
              : Json.object().set("fields", Json.object().put("price", hour + i));
      C command = type.command(isCounter ? "increment" : "patch", Fields.of("the command", body));
      answers.add(
          node.entities().get(type.type(), "e" + i % ENTITIES).run(command).toCompletableFuture());
    }
    answers.forEach(CompletableFuture::join);
  }
}
