package dev.converge.node.sync;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import dev.converge.edge.client.EdgeClient;
import dev.converge.edge.client.EdgeConfig;
import dev.converge.edge.client.EdgeEntity;
import dev.converge.edge.client.ReadLevel;
import dev.converge.edge.client.Written;
import dev.converge.edge.client.core.EntityName;
import dev.converge.edge.client.core.News;
import dev.converge.edge.client.core.Queued;
import dev.converge.edge.client.core.Status;
import dev.converge.node.RuledNode;
import dev.converge.node.json.Json;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/** The Java client as a {@link TestDevice}. */
final class JavaDevice implements TestDevice {
  EdgeClient client;
  private final EdgeConfig config;
  private final List<Long> numbers = new ArrayList<>();
  private final Map<Integer, Written> written = new HashMap<>();
  private final Map<Long, Verdict> verdicts = new ConcurrentHashMap<>();

  JavaDevice(EdgeConfig config) {
    this.config = config;
    open();
  }

  private void open() {
    client = EdgeClient.open(config);
    client.pause();
    client.listen(news -> {
      if (news instanceof News.Moved moved) {
        note(moved.write());
      }
    });
  }

  private void note(Queued write) {
    if (write.status() != Status.PENDING && write.status() != Status.SENDING) {
      String rule = write.conflict() != null ? "conflict" : Objects.toString(write.rule(), "");
      verdicts.putIfAbsent(
          write.seq(), new Verdict(write.status() == Status.REFUSED, rule, verdicts.size()));
    }
  }

  private int track(long number) {
    numbers.add(number);
    return numbers.size() - 1;
  }

  int track(Written write) {
    written.put(numbers.size(), write);
    return track(write.number());
  }

  private long lastNumber() {
    return client.queue().all().stream().mapToLong(write -> write.number()).max().orElseThrow();
  }

  @Override
  public int write(String type, String id, String command, @Nullable Integer after) {
    EdgeEntity entity = client.entity(type, id);
    return track(
        (after == null ? entity : entity.after(Objects.requireNonNull(written.get(after))))
            .write(TestDevice.json(command)));
  }

  @Override
  public int prepend(String id, String text) {
    return track(client.text(id).splice(0, 0, text));
  }

  @Override
  public int attach(String type, String id, String content) {
    client.document(type, id).attach("files", content.getBytes(UTF_8), "text/plain");
    return track(lastNumber());
  }

  @Override
  public Verdict verdict(int write) {
    long number = numbers.get(write);
    if (!verdicts.containsKey(number)) {
      await()
          .pollInterval(Duration.ofMillis(2))
          .atMost(RuledNode.LIMIT)
          .until(() -> verdicts.containsKey(number));
    }
    return Objects.requireNonNull(verdicts.get(number));
  }

  @Override
  public void retry(int write) {
    long number = numbers.get(write);
    Verdict before = verdict(write);
    verdicts.remove(number);
    client.queue().again(number);
    if (!before.rule().equals("needs")) {
      return;
    }
    if (client.queue().refused().stream().anyMatch(it -> it.number() == number)) {
      verdicts.putIfAbsent(number, before);
    } else if (client.queue().all().stream().noneMatch(it -> it.number() == number)) {
      numbers.set(write, lastNumber());
    }
  }

  @Override
  public void dropRefused() {
    client.queue().refused().forEach(write -> client.queue().drop(write.number()));
  }

  @Override
  public JsonNode view(String type, String id) {
    return client.entities(type, id).contains(new EntityName(type, id))
        ? client.entity(type, id).view().value()
        : Json.object();
  }

  @Override
  public JsonNode read(String type, String id) {
    return client.entity(type, id).read(ReadLevel.strong()).join().value();
  }

  @Override
  public void want(String type, String prefix) {
    client.want(type, prefix);
  }

  @Override
  public String trySync() {
    client.resume();
    return Objects.toString(client.sync().join().error(), "");
  }

  @Override
  public void pause() {
    client.pause();
  }

  @Override
  public void close() {
    client.close();
  }

  @Override
  public void restart() {
    client.close();
    open();
  }

  @Override
  public List<String> waiting() {
    return client.status().setAside().stream()
        .filter(it -> it.error().code().equals("waiting"))
        .map(it -> it.id() + ": " + it.error().message())
        .toList();
  }

  @Override
  public String tryDrop(int write) {
    try {
      client.queue().drop(numbers.get(write));
      return "";
    } catch (IllegalArgumentException e) {
      return e.toString();
    }
  }
}
