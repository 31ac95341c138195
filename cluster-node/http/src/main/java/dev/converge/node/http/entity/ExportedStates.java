package dev.converge.node.http.entity;

import com.fasterxml.jackson.databind.JsonNode;
import dev.converge.node.entity.HostedType;
import dev.converge.node.http.Call;
import dev.converge.node.http.Problem;
import dev.converge.node.http.ProblemType;
import dev.converge.node.http.rules.RuleCheck;
import dev.converge.node.json.BadInputException;
import dev.converge.node.json.Json;
import dev.converge.replica.entity.command.Restoration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** The states that a batch has in place of commands, to restore the export of a custom type. */
final class ExportedStates {
  private ExportedStates() {}

  /** Returns what to run so that an entity has the state. */
  static <C, S> C restoration(Call call, HostedType<C, ?, S> type, JsonNode exported) {
    if (RuleCheck.applies(call)) {
      throw new Problem(
          ProblemType.FORBIDDEN,
          "users under access rules cannot restore states; use a token that is exempt from them");
    }
    if (EntityLevels.seesOnlySession(call)) {
      throw Problem.badRequest("a state replaces all that the node has; remove 'seen=context'");
    }
    S state = type.parseState(exported);
    // A parser fills gaps with defaults and rounds numbers, which would restore another state.
    byte[] json = Json.show(type.state(state));
    JsonNode shown = Json.read(json);
    if (!content(shown).equals(content(exported))) {
      throw new BadInputException(
          ("the state does not fit type '" + type.type().name() + "'" + where(shown, exported))
              + "; it must be complete, as an export of the type's present revision has it");
    }
    return Restoration.asCommand(
        state, present -> Arrays.equals(json, Json.show(type.state(present))));
  }

  private static String where(JsonNode shown, JsonNode exported) {
    Set<String> fields = new TreeSet<>();
    List.of(shown, exported).forEach(state -> state.fieldNames().forEachRemaining(fields::add));
    fields.removeIf(field -> content(shown.path(field)).equals(content(exported.path(field))));
    return fields.isEmpty() ? "" : " in the fields " + fields;
  }

  /** Ignores the order of arrays, because that of a set differs between processes. */
  private static String content(JsonNode node) {
    if (node.isArray()) {
      return node.valueStream().map(ExportedStates::content).sorted().toList().toString();
    }
    if (node.isObject()) {
      Map<String, String> fields = new TreeMap<>();
      node.forEachEntry((name, value) -> fields.put(Json.text(name).toString(), content(value)));
      return fields.toString();
    }
    return node.isNumber() ? node.decimalValue().stripTrailingZeros().toString() : node.toString();
  }
}
