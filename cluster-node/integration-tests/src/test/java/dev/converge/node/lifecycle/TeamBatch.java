package dev.converge.node.lifecycle;

import static dev.converge.node.lifecycle.ClockedCluster.json;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.converge.edge.client.QueuedWrite;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/** A device's batch that adds a task with a remark. Each part sets a field of the batch's own. */
final class TeamBatch {
  enum Kind {
    /** The remark names the earlier part as its parent. */
    FAMILY,
    /** A third part moves another task, as only leads can. */
    WITH_MOVE,
    /** A third part names a parent that does not exist. */
    WITH_ORPHAN,
    /** The remark comes before its parent. */
    CHILD_FIRST
  }

  private record Part(String type, String id, String parent) {
    String key() {
      return type + "/" + id;
    }

    String parentType() {
      return TeamRules.PARENTS.get(type);
    }
  }

  private final UserDevice device;
  private final Kind kind;
  private final String mark;
  private final List<Part> parts = new ArrayList<>();
  private final long firstNumber;

  /** Makes the batch on the device. All ids are without their type. */
  TeamBatch(UserDevice device, Kind kind, String id, String project, String moved) {
    this.device = device;
    this.kind = kind;
    this.mark = "batch " + id;
    parts.add(new Part("task", id, project));
    parts.add(new Part("remark", id, id));
    switch (kind) {
      case FAMILY -> {}
      case WITH_MOVE -> parts.add(new Part("task", moved, project));
      case WITH_ORPHAN -> parts.add(new Part("remark", id + "-orphan", "p/missing"));
      case CHILD_FIRST -> Collections.reverse(parts);
    }
    this.firstNumber = device.client().batch(same -> parts.forEach(this::write)).number();
    if (!device.isOnline()) {
      assertThat(marked(device.contents())).as("the pending %s", this).contains(keyOf(0), keyOf(1));
    }
  }

  private void write(Part part) {
    device.document(part.key()).patch(Map.of(part.parentType(), part.parent(), mark, "part"));
  }

  private String keyOf(int position) {
    return parts.get(position).key();
  }

  UserDevice device() {
    return device;
  }

  /** Returns the rule of each refused part. The device must have all verdicts. */
  List<String> refusals() {
    return device.client().queue().refused().stream()
        .filter(it -> it.number() >= firstNumber && it.number() < firstNumber + parts.size())
        .filter(it -> !it.isLost())
        .map(QueuedWrite::rule)
        .toList();
  }

  /** Returns the {@link #refusals} that the rules demand of a gateway with these contents. */
  List<String> expectedRefusals(TeamRules rules, Map<String, JsonNode> all) {
    Map<String, JsonNode> state = new TreeMap<>(all);
    for (Part part : parts) {
      if (!rules.mayPlace(device.user(), part.key(), part.parent(), state)) {
        return parts.stream().map(it -> it.equals(part) ? "not-allowed" : "batch").toList();
      }
      state.put(part.key(), json("{'%s':'%s'}", part.parentType(), part.parent()));
    }
    return List.of();
  }

  /**
   * Checks that a node has all parts if the device has no refusal, and otherwise none.
   *
   * @param deleted the keys that were ever deleted, which may have lost their part
   */
  void verify(Map<String, JsonNode> all, Set<String> deleted) {
    List<String> refusals = refusals();
    if (refusals.isEmpty()) {
      assertThat(kind).as("the accepted %s", this).isIn(Kind.FAMILY, Kind.WITH_MOVE);
      assertThat(marked(all))
          .as("the accepted %s", this)
          .containsAll(parts.stream().map(Part::key).filter(it -> !deleted.contains(it)).toList());
    } else {
      assertThat(refusals)
          .as("the refused %s", this)
          .hasSameSizeAs(parts)
          .anyMatch(rule -> !rule.equals("batch"));
      assertThat(marked(all)).as("the refused %s", this).isEmpty();
    }
  }

  private List<String> marked(Map<String, JsonNode> contents) {
    return contents.keySet().stream().filter(key -> contents.get(key).has(mark)).toList();
  }

  @Override
  public String toString() {
    return mark + " " + parts.stream().map(it -> it.key() + " under " + it.parent()).toList();
  }
}
