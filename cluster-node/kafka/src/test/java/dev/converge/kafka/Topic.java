package dev.converge.kafka;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.cloudevents.CloudEvent;
import io.cloudevents.jackson.JsonFormat;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;

/** A {@code read_committed} consumer of a topic, from its beginning. Not thread-safe. */
final class Topic implements AutoCloseable {
  private final String name;
  private final KafkaConsumer<String, String> consumer;
  private final List<ConsumerRecord<String, String>> records = new ArrayList<>();

  Topic(Connect connect, String name) {
    this.name = name;
    Map<String, Object> settings =
        Map.of(
            "bootstrap.servers",
            connect.bootstrap(),
            "isolation.level",
            "read_committed",
            "allow.auto.create.topics",
            false,
            "auto.offset.reset",
            "earliest");
    consumer = new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer());
    consumer.assign(
        Child.await("the topic " + name)
            .until(() -> consumer.partitionsFor(name), all -> !all.isEmpty())
            .stream()
            .map(one -> new TopicPartition(name, one.partition()))
            .toList());
  }

  /** Parses a record with the CloudEvents SDK. */
  static CloudEvent cloudEvent(ConsumerRecord<String, String> record) {
    assertThat(new String(record.headers().lastHeader("content-type").value(), UTF_8))
        .startsWith(JsonFormat.CONTENT_TYPE);
    CloudEvent event = new JsonFormat().deserialize(record.value().getBytes(UTF_8));
    assertThat(event.getSubject()).isEqualTo(record.key());
    return event;
  }

  /** Returns all records that were committed before this call, and possibly later ones. */
  List<ConsumerRecord<String, String>> read() {
    Map<TopicPartition, Long> ends = consumer.endOffsets(consumer.assignment());
    while (ends.entrySet().stream()
        .anyMatch(end -> consumer.position(end.getKey()) < end.getValue())) {
      consumer.poll(Duration.ofMillis(100)).forEach(records::add);
    }
    return records;
  }

  List<ConsumerRecord<String, String>> awaitCount(int count) {
    Child.await(count + " records in " + name).until(() -> read().size(), size -> size >= count);
    return records;
  }

  void awaitRecord(Predicate<ConsumerRecord<String, String>> wanted) {
    Child.await("a record in " + name).until(() -> read().stream().anyMatch(wanted));
  }

  @Override
  public void close() {
    consumer.close();
  }
}
