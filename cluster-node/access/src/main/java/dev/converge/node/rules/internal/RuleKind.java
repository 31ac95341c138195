package dev.converge.node.rules.internal;

import dev.cel.common.types.CelKind;
import java.util.List;
import java.util.Locale;

/** The rules that a type can have, with the variables and the result of each. */
enum RuleKind {
  READERS("id doc"),
  GRANTS("id doc"),
  PARENT_ID("id doc"),
  PARENT_INHERIT("id doc"),
  CREATE("id doc changed user now"),
  UPDATE("id old doc changed user now"),
  DELETE("id old user now"),
  RECREATE("id old user now"),
  RESTORE("id old user now"),
  HISTORY("id doc user");

  private final String variables;

  RuleKind(String variables) {
    this.variables = variables;
  }

  /** Returns the name of the setting. */
  String key() {
    return name().toLowerCase(Locale.ROOT).replace('_', '.');
  }

  /** Returns the variables, among which the rules for writes to a child have its place. */
  List<String> variables(boolean hasParent) {
    boolean isForWrites = variables.endsWith(" now");
    return List.of(
        (hasParent && isForWrites ? variables + " parent root rootId" : variables).split(" "));
  }

  CelKind result() {
    return switch (this) {
      case READERS -> CelKind.LIST;
      case GRANTS -> CelKind.MAP;
      case PARENT_ID -> CelKind.STRING;
      case PARENT_INHERIT, CREATE, UPDATE, DELETE, RECREATE, RESTORE, HISTORY -> CelKind.BOOL;
    };
  }

  /** Returns the error for a result of another type. */
  RuleException wrongResult() {
    return new RuleException(
        switch (this) {
          case READERS -> "must give a list of groups";
          case PARENT_ID -> "must give an id, or an empty string for no parent";
          case GRANTS -> "must give a map from user ids to lists of groups";
          case PARENT_INHERIT, CREATE, UPDATE, DELETE, RECREATE, RESTORE, HISTORY ->
              "must give true or false";
        });
  }
}
