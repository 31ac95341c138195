package dev.converge.multinode.release;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import dev.converge.kafka.ConvergeSourceTask;
import dev.converge.multinode.suite.JsonHttp;
import java.io.File;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.apache.kafka.connect.source.SourceRecord;
import org.apache.kafka.connect.source.SourceTaskContext;
import org.apache.kafka.connect.storage.OffsetStorageReader;

/** Runs the Kafka connector's task without a broker, and stores its offset as Connect would. */
public final class KafkaOffsets implements AutoCloseable {
  static final String FILE = "kafka-offset.json";

  private static final ObjectMapper JSON = new ObjectMapper();

  private final ConvergeSourceTask task = new ConvergeSourceTask();
  private final JsonHttp node;
  private Stored last;

  record Stored(Map<String, ?> partition, Map<String, ?> offset) {}

  private KafkaOffsets(String url, Stored stored) {
    node = new JsonHttp(url);
    last = stored;
    // One object is both the context and its offset reader.
    task.initialize(
        (SourceTaskContext)
            Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {SourceTaskContext.class, OffsetStorageReader.class},
                (self, method, arguments) ->
                    switch (method.getName()) {
                      case "offsetStorageReader" -> self;
                      case "offset" ->
                          stored.partition().equals(arguments[0]) ? stored.offset() : null;
                      default -> throw new UnsupportedOperationException(method.getName());
                    }));
    task.start(Map.of("converge.urls", url, "converge.types", "invoice"));
  }

  /**
   * Takes a node's URL and the offset's file. Leaves two events before the offset and two after.
   */
  public static void main(String[] args) throws Exception {
    try (KafkaOffsets connector = new KafkaOffsets(args[0], new Stored(Map.of(), Map.of()))) {
      connector.publish(1);
      connector.publish(2);
      JSON.writeValue(new File(args[1]), connector.last);
      connector.publish(3);
      connector.publish(4);
    }
  }

  static void assertResumes(Release release, String url) throws Exception {
    Stored stored = JSON.readValue(release.file(FILE).toFile(), Stored.class);
    try (KafkaOffsets connector = new KafkaOffsets(url, stored)) {
      assertThat(connector.publish(5)).containsExactly(3, 4, 5);
    }
  }

  /** Writes a number, and returns the numbers of the records up to it. */
  private List<Integer> publish(int number) throws Exception {
    Features.patch(node, Features.path("invoice", "1"), Map.of("number", number));
    List<Integer> numbers = new ArrayList<>();
    Members.await(
        number + " is published",
        () -> {
          for (SourceRecord record :
              Objects.requireNonNullElse(task.poll(), List.<SourceRecord>of())) {
            last = new Stored(record.sourcePartition(), record.sourceOffset());
            if (record.topic().equals("converge.invoice")) {
              numbers.add(
                  JSON.readTree((String) record.value()).at("/data/state/fields/number").asInt());
            }
          }
          return numbers.contains(number);
        });
    return numbers;
  }

  @Override
  public void close() {
    task.stop();
  }
}
