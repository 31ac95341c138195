package dev.converge.node.cli.status;

import dev.converge.node.cli.common.Columns;
import dev.converge.node.cli.status.NodeView.FormatVersions;
import dev.converge.node.cli.status.NodeView.Replica;
import dev.converge.node.cli.status.NodeView.Replicas;
import dev.converge.node.cli.status.NodeView.Responding;
import dev.converge.pekko.wire.Forms;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Renders what nodes say of the replicas: a row each, and below it what needs attention. Pure. */
final class ReplicasTable {
  private ReplicasTable() {}

  /** Renders the table; empty if no node reports on replicas. */
  static List<String> lines(List<NodeView> views) {
    List<List<String>> rows = new ArrayList<>();
    List<String> remarks = new ArrayList<>();
    rows.add(List.of("NODE", "EPOCH", "PHASE", "NOT FINAL", "WAITS FOR", "REPLICAS"));
    for (NodeView view : views) {
      if (view instanceof Responding a && a.replicas().isPresent()) {
        Replicas replicas = a.replicas().get();
        rows.add(row(a.self(), replicas));
        remarks.addAll(remarks(a.self(), replicas));
      }
    }
    if (rows.size() == 1) {
      return List.of();
    }
    List<String> lines = new ArrayList<>(Columns.lines(rows));
    lines.add(forms(views));
    lines.addAll(remarks);
    return lines;
  }

  private static List<String> row(String self, Replicas replicas) {
    String members =
        replicas.members().stream().map(ReplicasTable::shown).collect(Collectors.joining(", "));
    return List.of(
        self,
        replicas.epoch() < 0 ? "-" : Long.toString(replicas.epoch()),
        replicas.phase(),
        lag(replicas.finalityLagMillis()),
        replicas.heldBackBy().isEmpty() ? "-" : String.join(", ", replicas.heldBackBy()),
        members.isEmpty() ? "-" : members);
  }

  static String shown(Replica replica) {
    List<String> remarks = new ArrayList<>();
    if (replica.suspended()) {
      remarks.add("suspended");
    }
    if (!replica.reachable()) {
      remarks.add("unreachable");
    }
    if (replica.lag() > 0) {
      remarks.add(replica.lag() + (replica.lag() == 1 ? " row behind" : " rows behind"));
    }
    return replica.name() + (remarks.isEmpty() ? "" : " (" + String.join(", ", remarks) + ")");
  }

  static String lag(long millis) {
    return millis == 0 ? "-" : String.format(Locale.ROOT, "%.1f s", millis / 1_000.0);
  }

  /** Describes the progress of an upgrade, from all nodes' reports. */
  private static String forms(List<NodeView> views) {
    int written = 1;
    Map<String, Integer> read = new TreeMap<>();
    List<String> holding = new ArrayList<>();
    for (NodeView view : views) {
      if (view instanceof Responding a && a.replicas().isPresent()) {
        FormatVersions forms = a.replicas().get().forms();
        written = Math.max(written, forms.written());
        // A node that holds back an upgrade advertises a lower format version than it reads.
        forms.read().forEach((node, form) -> read.merge(node, form, Math::max));
        if (forms.isHeld()) {
          holding.add(a.self());
        }
      }
    }
    int level = written;
    List<String> behind =
        read.entrySet().stream()
            .filter(form -> form.getValue() <= level)
            .map(Map.Entry::getKey)
            .toList();
    boolean awaitsNothing = written >= Forms.AUTOMATIC && behind.isEmpty() && holding.isEmpty();
    if (behind.size() == read.size() || awaitsNothing) {
      return "format version: " + written;
    }
    return "format version: "
        + written
        + (behind.isEmpty()
            ? ", all nodes read " + Collections.min(read.values())
            : ", a newer version requires upgrading " + String.join(", ", behind))
        + (holding.isEmpty()
            ? ""
            : ", held back at " + String.join(", ", holding) + " (converge.upgrade.hold)");
  }

  private static List<String> remarks(String self, Replicas replicas) {
    List<String> remarks = new ArrayList<>();
    replicas
        .refusesWrites()
        .ifPresent(reason -> remarks.add(self + " rejects commands: " + reason));
    replicas.proposals().forEach(wanted -> remarks.add(self + " proposes: " + wanted));
    replicas.notes().forEach(note -> remarks.add(self + ": " + note));
    return remarks;
  }
}
