package dev.converge.node.lifecycle;

import static dev.converge.node.lifecycle.ClockedCluster.json;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.converge.node.json.Json;
import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The specification: the naive fold of all acknowledged writes, in the order of acknowledgement,
 * each with what its author had really seen. It shares no code with the product and forgets
 * nothing.
 */
final class Oracle {
  /** The default of {@code converge.entities.offline-horizon}. */
  static final Duration HORIZON = Duration.ofDays(30);

  /**
   * An acknowledged write.
   *
   * @param isReviewed whether the resolver of the node that took it was {@code manual}
   */
  private record Write(int id, JsonNode command, BitSet seen, long millis, boolean isReviewed) {
    boolean is(String name) {
      return command.path("command").asText().equals(name);
    }

    boolean saw(Write other) {
      return seen.get(other.id);
    }
  }

  private final Map<String, List<Write>> writes = new TreeMap<>();
  private final Set<String> erased = new HashSet<>();
  private int count;

  /** Records a write, and adds it to what its author has seen. */
  void acknowledged(String entity, JsonNode command, BitSet seen, long millis, boolean isReviewed) {
    writes
        .computeIfAbsent(entity, key -> new ArrayList<>())
        .add(new Write(count, command, (BitSet) seen.clone(), millis, isReviewed));
    seen.set(count++);
  }

  /** Returns the view of an author who has seen every write so far. */
  BitSet everything() {
    BitSet all = new BitSet();
    all.set(0, count);
    return all;
  }

  Set<String> entities() {
    return new TreeSet<>(writes.keySet());
  }

  void erase(String entity) {
    erased.add(entity);
  }

  boolean isErased(String entity) {
    return erased.contains(entity);
  }

  private List<Write> of(String entity) {
    return writes.getOrDefault(entity, List.of());
  }

  /** Returns whether an author who has seen {@code seen} knows the document to be deleted. */
  boolean isDeleted(String entity, BitSet seen) {
    return of(entity).stream().anyMatch(write -> write.is("delete") && seen.get(write.id));
  }

  /** Returns whether a node may hold a write instead of merging it. */
  boolean mayHold(String entity, BitSet seen, long now) {
    boolean mergesAtAnyAge = entity.startsWith("cart/") || entity.startsWith("counter/");
    return !mergesAtAnyAge
        && of(entity).stream()
            .anyMatch(write -> !seen.get(write.id) && now - write.millis >= HORIZON.toMillis());
  }

  /** Returns the references of all ledger events that are not erased. */
  Set<Integer> ledgerReferences() {
    Set<Integer> references = new TreeSet<>();
    for (String entity : writes.keySet()) {
      if (entity.startsWith("ledger/") && !isErased(entity)) {
        of(entity).forEach(write -> references.add(write.command.path("reference").asInt()));
      }
    }
    return references;
  }

  /** Returns the state as HTTP shows it; a ledger as the given version of its code shows it. */
  JsonNode state(String entity, int version) {
    List<Write> all = of(entity);
    return switch (entity.substring(0, entity.indexOf('/'))) {
      case "cart" -> cart(all);
      case "counter" -> json("{'value':%s}", sum(all, "increment", "by"));
      case "ledger" ->
          Ledgers.expected(
              version,
              sum(all, "post", "cents") - sum(all, "refund", "cents"),
              sum(all, "post", "tip"),
              sum(all, "post", "cashTip"));
      default -> document(all);
    };
  }

  /** Returns the states of a type by id, without erased entities and deleted documents. */
  Map<String, JsonNode> states(String type, int version) {
    Map<String, JsonNode> states = new TreeMap<>();
    for (String entity : writes.keySet()) {
      if (entity.startsWith(type + "/") && !isErased(entity) && !isDeleted(entity, everything())) {
        states.put(entity.substring(type.length() + 1), state(entity, version));
      }
    }
    return states;
  }

  /** Returns whether a write waits for a person. Nobody decides in these histories. */
  boolean hasConflict(String entity) {
    List<Write> all = of(entity);
    return all.stream().anyMatch(write -> isEscalated(write, all));
  }

  private static boolean isEscalated(Write write, List<Write> all) {
    return write.isReviewed && all.stream().anyMatch(it -> it.id < write.id && !write.saw(it));
  }

  private static long sum(List<Write> all, String command, String field) {
    return all.stream()
        .filter(it -> it.is(command))
        .mapToLong(it -> it.command.path(field).asLong())
        .sum();
  }

  private static JsonNode cart(List<Write> all) {
    List<Write> additions = new ArrayList<>();
    for (Write write : all) {
      if (write.is("add")) {
        additions.add(write);
      } else {
        additions.removeIf(added ->
            write.saw(added) && added.command.get("item").equals(write.command.get("item")));
      }
    }
    ObjectNode cart = json("{'items':{},'checkedOut':false}");
    ObjectNode items = cart.withObject("items");
    for (Write added : additions) {
      String item = added.command.path("item").asText();
      items.put(item, items.path(item).asInt() + added.command.path("quantity").asInt());
    }
    return json("%s", cart);
  }

  /** Deletion wins, and no author in these histories writes to a document it knows is deleted. */
  private static JsonNode document(List<Write> all) {
    boolean isDeleted = all.stream().anyMatch(write -> write.is("delete"));
    ObjectNode fields = Json.object();
    for (Write write : all) {
      if (!isDeleted && !isEscalated(write, all)) {
        fields.setAll((ObjectNode) write.command.get("fields"));
      }
    }
    return json("{'fields':%s,'deleted':%b}", fields, isDeleted);
  }
}
