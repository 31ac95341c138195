package dev.converge.kafka;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.apache.kafka.common.config.Config;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.connect.connector.Task;
import org.apache.kafka.connect.errors.ConnectException;
import org.apache.kafka.connect.source.ExactlyOnceSupport;
import org.apache.kafka.connect.source.SourceConnector;
import org.apache.kafka.connect.util.ConnectorUtils;

/**
 * A source connector that publishes the final events of entity types, each type to its own topic.
 *
 * <p>Each type is one source partition, whose offset is a cursor of the feed. The feed has the same
 * order and cursors at every node, so a task that resumes from a committed offset continues with
 * exactly the next event, which is what Connect's exactly-once delivery requires (KIP-618).
 */
public final class ConvergeSourceConnector extends SourceConnector {
  static final String VERSION =
      Objects.requireNonNullElse(
          ConvergeSourceConnector.class.getPackage().getImplementationVersion(), "unknown");

  private Map<String, String> properties = Map.of();
  private List<String> types = List.of();

  /** Creates a connector; only Kafka Connect calls this. */
  public ConvergeSourceConnector() {}

  @Override
  public String version() {
    return VERSION;
  }

  @Override
  public ConfigDef config() {
    return Settings.definition();
  }

  @Override
  public Config validate(Map<String, String> properties) {
    return new Config(Settings.validate(properties));
  }

  @Override
  public void start(Map<String, String> properties) {
    this.types = new Settings(properties).types();
    this.properties = new HashMap<>(properties);
  }

  @Override
  public Class<? extends Task> taskClass() {
    return ConvergeSourceTask.class;
  }

  @Override
  public List<Map<String, String>> taskConfigs(int maxTasks) {
    List<Map<String, String>> tasks = new ArrayList<>();
    for (List<String> share :
        ConnectorUtils.groupPartitions(types, Math.min(maxTasks, types.size()))) {
      Map<String, String> task = new HashMap<>(properties);
      task.put(Settings.TYPES, String.join(",", share));
      tasks.add(task);
    }
    return tasks;
  }

  @Override
  public ExactlyOnceSupport exactlyOnceSupport(Map<String, String> properties) {
    return ExactlyOnceSupport.SUPPORTED;
  }

  @Override
  public boolean alterOffsets(
      Map<String, String> properties, Map<Map<String, ?>, Map<String, ?>> offsets) {
    offsets.forEach((partition, offset) -> {
      // A null offset is a reset, which must also remove what is malformed.
      if (offset != null && !Offsets.isValid(partition, offset)) {
        throw new ConnectException(
            "cannot set the offset %s of %s; the format is %s"
                .formatted(offset, partition, Offsets.json("TYPE", "CURSOR")));
      }
    });
    return true;
  }

  @Override
  public void stop() {}
}
