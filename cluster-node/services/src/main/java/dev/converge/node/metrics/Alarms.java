package dev.converge.node.metrics;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.converge.crdt.clock.ReplicaId;
import dev.converge.node.health.Cause;
import dev.converge.node.health.Health;
import dev.converge.node.json.Json;
import dev.converge.node.security.access.Scopes;
import dev.converge.pekko.EntitiesStatus;
import dev.converge.pekko.EntityKey;
import dev.converge.pekko.TypesStatus;
import dev.converge.replica.connection.LayoutMismatch;
import dev.converge.replica.entity.LinearizableOptions;
import dev.converge.replica.membership.state.ReplicasStatus;
import dev.converge.replica.peer.LinkReport;
import dev.converge.replica.peer.PeerStatus;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The one list of a node's alarms. The status, the console and the metric {@code converge_alarms}
 * all show it, so an alarm that is added here fires the shipped alert. Thread-safe.
 */
public final class Alarms {
  /** Longer than a restart or a rolling upgrade holds finality back. */
  private static final Duration FINALITY_ALARM = Duration.ofMinutes(5);

  private final StuckWork stuck;
  private volatile Optional<Supplier<RegionView>> region = Optional.empty();

  public Alarms(StuckWork stuck) {
    this.stuck = stuck;
  }

  /** Adds the alarms of a worker's region. */
  void addRegion(Supplier<RegionView> view) {
    region = Optional.of(view);
  }

  /**
   * Returns the alarms that a caller with these scopes may see.
   *
   * @param names returns the name under which a replica is shown
   */
  public ArrayNode of(NodeState state, Scopes scopes, Function<ReplicaId, String> names) {
    ArrayNode alarms = Json.array();
    addHealth(alarms, state.health(), scopes);
    for (LayoutMismatch mismatch : state.layoutMismatches()) {
      add(alarms, AlarmKind.LAYOUT_MISMATCH, mismatch.message()).put("peer", mismatch.peer());
    }
    addMismatches(alarms, state.types(), scopes);
    EntitiesStatus entities = state.entities();
    addEntities(alarms, AlarmKind.DAMAGED, entities.damaged(), scopes);
    addEntities(alarms, AlarmKind.INCOMPATIBLE, state.types().incompatible(), scopes);
    addEntities(alarms, AlarmKind.DIFFERING, entities.differing(), scopes);
    addEntities(alarms, AlarmKind.TOO_LATE, entities.cameTooLate(), scopes);
    addEntities(alarms, AlarmKind.PARKED, entities.parked(), scopes);
    state
        .replicas()
        .filter(set -> set.finalityLagMillis() > FINALITY_ALARM.toMillis())
        .ifPresent(set -> add(alarms, AlarmKind.JOURNAL_GROWING, journalGrowing(set, names)));
    state.replicas().ifPresent(set -> addNotes(alarms, set, scopes));
    state.replicas().ifPresent(set -> addSuspended(alarms, set));
    for (PeerStatus peer : new TreeMap<>(state.peers()).values()) {
      if (peer.saturation().fallsBehind()) {
        add(alarms, AlarmKind.LINK_NARROW, linkNarrow(peer)).put("peer", peer.name());
      }
    }
    if (scopes.isAll()) { // The texts of these may name any entity.
      new TreeMap<>(entities.hookFailures())
          .entrySet().stream()
              .limit(StuckWork.MOST_OF_A_KIND)
              .forEach(hook -> add(alarms, AlarmKind.HOOK, hook.getKey() + ": " + hook.getValue()));
      for (LinkReport report : state.reports().stream().limit(StuckWork.MOST_OF_A_KIND).toList()) {
        add(alarms, kindOf(report.kind()), report.detail()).put("peer", report.peer());
      }
      alarms.addAll(stuck.alarms());
    }
    region.ifPresent(it -> addWorkers(alarms, it.get()));
    return alarms;
  }

  /** Returns the number of alarms of each kind, also of those that have none. */
  Map<String, Double> counts(NodeState state) {
    Map<String, Double> counts = new TreeMap<>();
    kinds().forEach(kind -> counts.put(kind, 0.0));
    for (JsonNode alarm : of(state, Scopes.ALL, ReplicaId::name)) {
      counts.merge(alarm.path("kind").asText(), 1.0, Double::sum);
    }
    return counts;
  }

  /** Returns every kind of alarm that a node can raise. */
  static Set<String> kinds() {
    Set<String> kinds = new TreeSet<>(ReplicasStatus.alarmKinds());
    Stream.of(AlarmKind.values()).map(AlarmKind::code).forEach(kinds::add);
    Stream.of(LinkReport.Kind.values()).map(Alarms::kindOf).forEach(kinds::add);
    Stream.of(Cause.values()).filter(Cause::refusesWrites).map(Cause::code).forEach(kinds::add);
    return kinds;
  }

  private static String kindOf(LinkReport.Kind report) {
    return "link-" + report.name().toLowerCase(Locale.ROOT);
  }

  private static void addWorkers(ArrayNode alarms, RegionView view) {
    for (RegionView.Worker worker : view.workers()) {
      if (!worker.isLive()) {
        String name = worker.state().name();
        String detail =
            "worker " + name + " is unreachable; its partitions move once it is removed";
        add(alarms, AlarmKind.WORKER_UNREACHABLE, detail).put("worker", name);
      }
    }
  }

  private static void addHealth(ArrayNode alarms, Health health, Scopes scopes) {
    health
        .causes()
        .forEach((cause, detail) -> {
          if (cause.refusesWrites()) {
            // A database's error may name its host or any key.
            add(alarms, cause.code(), scopes.isAll() ? detail : cause.summary());
          }
        });
    health
        .unavailablePartitions()
        .forEach((number, cause) -> {
          String detail = "partition " + number + " is unavailable";
          add(
                  alarms,
                  AlarmKind.PARTITION_UNAVAILABLE,
                  scopes.isAll() ? detail + ": " + cause : detail)
              .put("partition", number);
        });
    if (health.isDiskLow()) {
      add(
          alarms,
          AlarmKind.DISK_LOW,
          health.disk().orElseThrow() + "; free up space before writes are rejected");
    }
    health.largeStore().ifPresent(detail -> add(alarms, AlarmKind.STORE_LARGE, detail));
  }

  private static void addMismatches(ArrayNode alarms, TypesStatus types, Scopes scopes) {
    types.differences().stream()
        .filter(LinearizableOptions::isMismatch)
        .limit(StuckWork.MOST_OF_A_KIND)
        .forEach(it ->
            add(
                    alarms,
                    AlarmKind.LINEARIZABLE_MISMATCH,
                    ("%s is %s, so its commands are refused unless that"
                            + " node is suspended; deploy the same option on all nodes")
                        .formatted(
                            scopes.isAll() ? "entity type '" + it.type() + "'" : "an entity type",
                            LinearizableOptions.describe(it)))
                .put("peer", it.node()));
  }

  private static void addNotes(ArrayNode alarms, ReplicasStatus set, Scopes scopes) {
    Map<String, Set<String>> byKind = new TreeMap<>();
    for (String note : set.notes()) {
      String kind = ReplicasStatus.alarmOf(note);
      if (kind != null) {
        boolean isHidden = !scopes.isAll() && note.contains(ReplicasStatus.UNRECOVERED);
        byKind
            .computeIfAbsent(kind, _ -> new LinkedHashSet<>())
            .add(isHidden ? ReplicasStatus.UNRECOVERED + "some entities" : note);
      }
    }
    byKind.forEach((kind, notes) ->
        notes.stream().limit(StuckWork.MOST_OF_A_KIND).forEach(it -> add(alarms, kind, it)));
  }

  private static void addSuspended(ArrayNode alarms, ReplicasStatus set) {
    for (ReplicasStatus.Member member : set.members()) {
      if (member.suspended()) {
        String name = member.replica().name();
        long rows = member.lagRows().values().stream().mapToLong(Long::longValue).sum();
        String state =
            member.reachable()
                ? "is returning, "
                    + rows
                    + " rows behind; if that lasts, check whether it can commit"
                : member.released()
                    ? "released; compaction continues, but the cluster tolerates one failure less until it returns or you replace it"
                    : "unreachable; compaction and expiry wait until it returns, is released or is retired";
        add(alarms, AlarmKind.MEMBER_SUSPENDED, name + " is suspended and " + state)
            .put("peer", name);
      }
    }
  }

  private static String linkNarrow(PeerStatus peer) {
    return String.format(
        Locale.ROOT,
        "the link to %s is too narrow: in the last minute, this node wrote %.1f rows per second and"
            + " the link carried %.1f, so the peer falls behind; add bandwidth or write less",
        peer.name(),
        peer.saturation().written(),
        peer.saturation().delivered());
  }

  private static String journalGrowing(ReplicasStatus set, Function<ReplicaId, String> names) {
    String awaited = set.heldBackBy().stream().map(names).collect(Collectors.joining(", "));
    return "no events have become final for "
        + Duration.ofMillis(set.finalityLagMillis()).toMinutes()
        + " minutes"
        + (awaited.isEmpty() ? "" : " (waiting for " + awaited + ")")
        + ", so the journal cannot be compacted and grows on disk. Start or reconnect the missing"
        + " nodes, or retire those that are permanently lost with ./converge retire";
  }

  private static void addEntities(
      ArrayNode alarms, AlarmKind kind, Map<String, ?> details, Scopes scopes) {
    details.keySet().stream()
        .sorted()
        .map(EntityKey::of)
        .filter(key -> scopes.hasEntity(key.type(), key.id()))
        .limit(StuckWork.MOST_OF_A_KIND)
        .forEach(key ->
            add(alarms, kind, String.valueOf(details.get(key.toString())))
                .put("type", key.type())
                .put("id", key.id()));
  }

  private static ObjectNode add(ArrayNode alarms, String kind, String detail) {
    return alarms.addObject().put("kind", kind).put("detail", detail);
  }

  private static ObjectNode add(ArrayNode alarms, AlarmKind kind, String detail) {
    return add(alarms, kind.code(), detail);
  }
}
