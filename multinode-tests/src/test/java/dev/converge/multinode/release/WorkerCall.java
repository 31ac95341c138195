package dev.converge.multinode.release;

import com.fasterxml.jackson.databind.ObjectMapper;
import dev.converge.node.ConvergeNode;
import dev.converge.replica.remote.Region;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;

/**
 * A call between two workers, with the bytes of its request and response in hexadecimal.
 *
 * @param partition -1 for a call to the worker itself
 * @param isExact whether the request changes nothing, and gets this response whenever the region's
 *     fixture is opened; other responses contain clock readings or depend on earlier calls
 */
record WorkerCall(String service, int partition, boolean isExact, String request, String response) {
  private static final ObjectMapper JSON = new ObjectMapper();
  private static final String FILE = "calls.jsonl";

  static List<WorkerCall> read(Release release) throws IOException {
    return JSON.readerFor(WorkerCall.class)
        .<WorkerCall>readValues(Files.readString(release.file(FILE)))
        .readAll();
  }

  static void write(Release release, List<WorkerCall> calls) throws IOException {
    List<String> lines = new ArrayList<>();
    for (WorkerCall call : calls) {
      lines.add(JSON.writeValueAsString(call));
    }
    Files.write(release.file(FILE), lines);
  }

  WorkerCall asExact() {
    return new WorkerCall(service, partition, true, request, response);
  }

  /** Sends the request's bytes to the present host of the partition, and returns its response. */
  String replay(ConvergeNode worker) {
    Region region = worker.entities().partitions().orElseThrow().region().orElseThrow();
    byte[] bytes = HexFormat.of().parseHex(request);
    return region
        .call(partition, service, bytes, Region.Delivery.REPEATABLE, Duration.ofSeconds(30))
        .thenApply(HexFormat.of()::formatHex)
        .toCompletableFuture()
        .join();
  }
}
