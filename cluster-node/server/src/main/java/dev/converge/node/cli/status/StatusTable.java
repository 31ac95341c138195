package dev.converge.node.cli.status;

import com.fasterxml.jackson.databind.JsonNode;
import dev.converge.node.cli.common.Columns;
import dev.converge.node.cli.status.NodeView.Member;
import dev.converge.node.cli.status.NodeView.Responding;
import dev.converge.node.cli.status.NodeView.Unreachable;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Collectors;

/** Renders views of nodes, a row each. Pure. */
final class StatusTable {
  private static final Set<String> NAMING_THEIR_ENTITY = Set.of("timer", "projection");

  private StatusTable() {}

  /** Returns the alarms and the warnings in responses of {@code /v1/status}. */
  static List<String> remarks(List<JsonNode> statuses) {
    List<String> lines = new ArrayList<>();
    for (JsonNode status : statuses) {
      String region = status.path("node").asText();
      String node = status.path("worker").asText(region);
      for (JsonNode alarm : status.path("alarms")) {
        String kind = alarm.path("kind").asText();
        boolean isOfRegion = alarm.has("partition") || kind.equals("hook");
        String subject = alarm.path("worker").asText(isOfRegion ? region : node);
        String entity =
            alarm.has("id") && !NAMING_THEIR_ENTITY.contains(kind)
                ? alarm.path("type").asText() + " '" + alarm.path("id").asText() + "': "
                : "";
        lines.add(subject + " " + kind + ": " + entity + alarm.path("detail").asText());
      }
      status.path("warnings").forEach(text -> lines.add(node + " warning: " + text.asText()));
    }
    return lines;
  }

  static List<String> lines(List<NodeView> views) {
    List<List<String>> rows = new ArrayList<>();
    rows.add(List.of("URL", "NODE", "STATE", "LEADER", "MEMBERS"));
    for (NodeView view : views) {
      rows.add(row(view));
    }
    return Columns.lines(rows);
  }

  private static List<String> row(NodeView view) {
    if (view instanceof Unreachable s) {
      return List.of(s.url().toString(), s.reason());
    }
    Responding a = (Responding) view;
    String sees = a.members().stream().map(StatusTable::member).collect(Collectors.joining(", "));
    String state =
        a.ready() ? "ready" : "not ready" + (a.cause().isEmpty() ? "" : ": " + a.cause());
    return List.of(a.url().toString(), a.self(), state, a.leader(), sees.isEmpty() ? "-" : sees);
  }

  private static String member(Member member) {
    return member.replica()
        + " "
        + member.status().toLowerCase(Locale.ROOT)
        + (member.reachable() ? "" : " (unreachable)");
  }
}
