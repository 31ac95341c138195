package dev.converge.node.rules.internal;

import dev.cel.common.CelAbstractSyntaxTree;
import dev.cel.common.ast.CelExpr;
import dev.cel.common.ast.CelExpr.ExprKind;
import dev.cel.common.navigation.CelNavigableAst;
import dev.cel.common.navigation.CelNavigableExpr;
import dev.converge.node.entity.SealedFields;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/** The variables of an expression, and the fields that it selects from them. Immutable. */
final class Usage {
  private final Map<String, Set<String>> selected = new HashMap<>();
  private final Set<String> usedWhole = new HashSet<>();

  /** The names that macros bind. They may hide a variable, so they are not checked. */
  private final Set<String> bound = new HashSet<>();

  Usage(CelAbstractSyntaxTree ast) {
    List<CelNavigableExpr> nodes = CelNavigableAst.fromAst(ast).getRoot().allNodes().toList();
    List<CelExpr> identifiers = new ArrayList<>();
    Set<Long> operands = new HashSet<>();
    for (CelNavigableExpr node : nodes) {
      CelExpr expr = node.expr();
      if (expr.getKind() == ExprKind.Kind.IDENT) {
        identifiers.add(expr);
      } else if (expr.getKind() == ExprKind.Kind.COMPREHENSION) {
        bound.add(expr.comprehension().iterVar());
      } else if (expr.getKind() == ExprKind.Kind.SELECT
          && expr.select().operand().getKind() == ExprKind.Kind.IDENT) {
        CelExpr operand = expr.select().operand();
        operands.add(operand.id());
        selected.computeIfAbsent(name(operand), _ -> new TreeSet<>()).add(expr.select().field());
      }
    }
    for (CelExpr identifier : identifiers) {
      if (!operands.contains(identifier.id())) {
        usedWhole.add(name(identifier));
      }
    }
  }

  /** A leading dot refers to a variable although a macro hides it. */
  private static String name(CelExpr identifier) {
    String name = identifier.ident().name();
    return name.startsWith(".") ? name.substring(1) : name;
  }

  boolean uses(String variable) {
    return usedWhole.contains(variable) || selected.containsKey(variable);
  }

  /** Returns the only fields of a variable that are read; empty if any may be. */
  Optional<Set<String>> fieldsOf(String variable) {
    return usedWhole.contains(variable)
        ? Optional.empty()
        : Optional.of(selected.getOrDefault(variable, Set.of()));
  }

  /** Rejects fields that could never make a rule hold. */
  void check(Map<String, SealedFields> byVariable) throws RuleException {
    for (String field : checked("user")) {
      if (!List.of("id", "groups", "claims").contains(field)) {
        throw new RuleException("uses user." + field + ", but user has only id, groups and claims");
      }
    }
    for (String variable : List.of("doc", "old", "parent", "root")) {
      SealedFields sealed = byVariable.getOrDefault(variable, SealedFields.NONE);
      for (String field : checked(variable)) {
        if (sealed.contains(field)) {
          throw new RuleException(
              "uses the sealed field '%s', which nodes cannot decrypt; use another field"
                  .formatted(field));
        }
      }
    }
  }

  private Set<String> checked(String variable) {
    return bound.contains(variable) ? Set.of() : selected.getOrDefault(variable, Set.of());
  }
}
