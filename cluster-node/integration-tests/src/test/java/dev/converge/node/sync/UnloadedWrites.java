package dev.converge.node.sync;

import static dev.converge.node.sync.TestDevice.DELETE;
import static dev.converge.node.sync.TestDevice.json;
import static dev.converge.node.sync.TestDevice.patch;
import static dev.converge.node.sync.TestDevice.replace;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.converge.node.json.Json;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The table of document settings, states and commands, with the outcome that each must have. */
final class UnloadedWrites {
  /** Each name has the resolver and both other settings, joined by two hyphens. */
  static final List<String> TYPES =
      Stream.of("last-writer-wins", "field-merge", "manual", "last-edit-wins")
          .flatMap(it -> Stream.of(it + "--delete-wins", it + "--update-wins"))
          .flatMap(it -> Stream.of(it + "--merge", it + "--first-wins"))
          .toList();

  static final String SETTINGS =
      TYPES.stream()
          .map(type ->
              "converge.documents.%s { resolver = %s, on-delete-update = %s, on-create-create = %s }\n"
                  .formatted(type, type.split("--")[0], type.split("--")[1], type.split("--")[2]))
          .collect(Collectors.joining());

  private static final String CREATE = replace("'n':41,'old':1");
  private static final String INCREMENT =
      "{'command':'edit','edits':[{'op':'increment','path':'n','value':1}]}";

  private static final Map<String, List<String>> STATES =
      new TreeMap<>(
          Map.of(
              "absent", List.of(),
              "live", List.of(CREATE),
              "deleted", List.of(CREATE, DELETE),
              "recreated", List.of(CREATE, DELETE, CREATE)));

  private static final Map<String, List<String>> SCRIPTS =
      new TreeMap<>(
          Map.of(
              "patch", List.of(patch("'a':1")),
              "remove", List.of(patch("'old':null")),
              "increment", List.of(INCREMENT),
              "replace", List.of(replace("'a':1")),
              "delete", List.of(DELETE),
              "patch-patch", List.of(patch("'a':1"), patch("'b':2")),
              "patch-increment", List.of(patch("'a':1"), INCREMENT),
              "patch-replace", List.of(patch("'a':1"), replace("'b':2")),
              "delete-replace", List.of(DELETE, replace("'b':2"))));

  private UnloadedWrites() {}

  /** A document that is brought into a state by {@code history}, and then gets {@code script}. */
  record Cell(String type, String id, boolean isLoaded, List<String> history, List<String> script) {
    private boolean is(String state) {
      return history.equals(STATES.get(state));
    }

    /** Returns whether a first attempt may be refused with {@code not-loaded}. */
    boolean mayBeRefused() {
      return !isLoaded && !is("absent");
    }

    /** Returns whether the document is right after the verdicts of the last attempts. */
    boolean isRight(List<String> verdicts, JsonNode state) {
      if (mayBeRefused() && verdicts.equals(List.of("refused not-loaded", "merge"))) {
        // A replacement does not depend on the deletion before it.
        return new Cell(type, id, false, history, script.subList(1, 2))
            .isRight(List.of("merge"), state);
      }
      if (!isLoaded && is("deleted") && verdicts.equals(List.of("refused not-loaded", "applied"))) {
        // A replacement recreates the document, and would have overwritten the refused patch.
        return script.get(1).contains("replace") && state.equals(after(history, script));
      }
      if (verdicts.stream().anyMatch(it -> !it.matches("applied|no-effect|merge|conflict"))) {
        return false;
      }
      if (verdicts.contains("conflict")) {
        return mayBeRefused() && type.startsWith("manual");
      }
      if (state.equals(after(history, script))) {
        return true;
      }
      if (!mayBeRefused() || !type.endsWith("--merge")) {
        return false;
      }
      // Two creations are merged, and the author is told.
      if (verdicts.contains("merge") && script.get(0).contains("replace")) {
        return state.equals(
            after(List.of(CREATE), List.of(script.get(0).replace("replace", "patch"))));
      }
      // An update that wins against a deletion brings back the old fields.
      List<String> updates = script.stream().map(it -> it.replace("replace", "patch")).toList();
      return is("deleted")
          && (type.startsWith("last-edit-wins") || type.contains("update-wins"))
          && state.equals(
              after(List.of(CREATE), updates.stream().filter(it -> !it.equals(DELETE)).toList()));
    }
  }

  /**
   * Returns the cells for one of two callers. Outside the full tier they share the types, so that
   * each still meets every resolver and both values of the other settings.
   */
  static List<Cell> cells(String prefix, boolean isFirst) {
    List<Cell> cells = new ArrayList<>();
    for (String type : TYPES) {
      boolean isOfFirst = Integer.bitCount(TYPES.indexOf(type)) % 2 == 0;
      if (isOfFirst != isFirst && !Boolean.getBoolean("tests.full")) {
        continue;
      }
      for (String load : List.of("loaded", "unloaded")) {
        STATES.forEach((state, history) ->
            SCRIPTS.forEach((name, script) -> {
              String id = String.join("-", prefix, load, state, name);
              cells.add(new Cell(type, id, load.equals("loaded"), history, script));
            }));
      }
    }
    return cells;
  }

  /** Returns the state after commands that run one after the other. */
  static JsonNode after(List<String> history, List<String> script) {
    ObjectNode fields = Json.object();
    boolean exists = false;
    boolean isDeleted = false;
    for (String text : Stream.concat(history.stream(), script.stream()).toList()) {
      JsonNode command = json(text);
      if (text.equals(DELETE) || text.contains("replace")) {
        fields.removeAll();
      }
      if (text.equals(INCREMENT)) {
        fields.put("n", fields.path("n").asInt() + 1);
      }
      for (Map.Entry<String, JsonNode> field : command.path("fields").properties()) {
        fields.remove(field.getKey());
        if (!field.getValue().isNull()) {
          fields.set(field.getKey(), field.getValue());
        }
      }
      isDeleted = text.equals(DELETE) && exists;
      exists |= !text.equals(DELETE);
    }
    return json(Json.object().put("deleted", isDeleted).set("fields", fields).toString());
  }
}
