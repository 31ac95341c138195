package dev.converge.sharding;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.json.JsonMapper;
import dev.converge.sharding.Directory.Report;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import org.apache.pekko.actor.AbstractActor;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.Props;
import org.apache.pekko.cluster.ddata.DistributedData;
import org.apache.pekko.cluster.ddata.Key;
import org.apache.pekko.cluster.ddata.LWWMap;
import org.apache.pekko.cluster.ddata.LWWMapKey;
import org.apache.pekko.cluster.ddata.Replicator;
import org.apache.pekko.cluster.ddata.SelfUniqueAddress;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Exchanges reports with workers of release 3, which keep them in Pekko Distributed Data. Only a
 * rolling upgrade uses it. Thread-safe; nothing blocks.
 */
final class ReleaseThreeReports {
  private static final Logger LOG = LoggerFactory.getLogger(ReleaseThreeReports.class);
  private static final Key<LWWMap<String, String>> KEY = LWWMapKey.create("converge-workers");
  private static final ObjectMapper JSON =
      JsonMapper.builder().disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES).build();

  private final ActorRef replicator;
  private final SelfUniqueAddress self;
  private final ActorRef subscriber;

  /** By the member's unique number. */
  private volatile Map<String, Report> reports = Map.of();

  ReleaseThreeReports(ActorSystem system) {
    replicator = DistributedData.get(system).replicator();
    self = DistributedData.get(system).selfUniqueAddress();
    subscriber =
        ((ExtendedActorSystem) system)
            .systemActorOf(
                Props.create(Subscriber.class, () -> new Subscriber()), "converge-workers");
    replicator.tell(new Replicator.Subscribe<>(KEY, subscriber), subscriber);
  }

  Report of(long member) {
    return reports.getOrDefault(Long.toString(member), Report.NONE);
  }

  /** Spreads this worker's report if it has changed. */
  void publish(Report report) {
    String id = Long.toString(self.uniqueAddress().longUid());
    if (!report.equals(reports.get(id))) {
      String json = JSON.valueToTree(report).toString();
      update(map -> map.put(self, id, json));
    }
  }

  /** Removes the reports of all but these members. */
  void retain(Set<Long> members) {
    reports.keySet().stream()
        .filter(id -> !members.contains(Long.valueOf(id)))
        .forEach(id -> update(map -> map.remove(self, id)));
  }

  private void update(Function<LWWMap<String, String>, LWWMap<String, String>> change) {
    replicator.tell(
        new Replicator.Update<>(
            KEY, LWWMap.<String, String>create(), Replicator.writeLocal(), change),
        subscriber);
  }

  /** Parses only the reports that have changed, since each worker changes its own every second. */
  private void changed(Map<String, String> before, Map<String, String> entries) {
    Map<String, Report> read = new HashMap<>();
    entries.forEach(
        (id, json) -> {
          try {
            Report known = json.equals(before.get(id)) ? reports.get(id) : null;
            read.put(id, known != null ? known : JSON.readValue(json, Report.class));
          } catch (JsonProcessingException e) {
            LOG.debug("ignoring an unreadable report of a worker", e);
          }
        });
    reports = read;
  }

  private final class Subscriber extends AbstractActor {
    private Map<String, String> entries = Map.of();

    @Override
    @SuppressWarnings("unchecked") // it subscribes to one key
    public Receive createReceive() {
      return receiveBuilder()
          .match(
              Replicator.Changed.class,
              change -> {
                Map<String, String> before = entries;
                entries =
                    ((Replicator.Changed<LWWMap<String, String>>) change).dataValue().getEntries();
                changed(before, entries);
              })
          .matchAny(other -> {})
          .build();
    }
  }
}
