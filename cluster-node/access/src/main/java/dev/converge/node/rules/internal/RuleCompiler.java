package dev.converge.node.rules.internal;

import dev.cel.common.CelAbstractSyntaxTree;
import dev.cel.common.CelException;
import dev.cel.common.CelIssue;
import dev.cel.common.CelOptions;
import dev.cel.common.CelValidationResult;
import dev.cel.common.types.CelKind;
import dev.cel.common.types.CelType;
import dev.cel.common.types.ListType;
import dev.cel.common.types.MapType;
import dev.cel.common.types.SimpleType;
import dev.cel.compiler.CelCompiler;
import dev.cel.compiler.CelCompilerBuilder;
import dev.cel.compiler.CelCompilerFactory;
import dev.cel.extensions.CelExtensions;
import dev.cel.parser.CelStandardMacro;
import dev.cel.runtime.CelRuntime;
import dev.cel.runtime.CelRuntimeFactory;
import dev.converge.node.entity.SealedFields;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;

/** Compiles CEL expressions. Creating one loads the CEL library. Single-threaded. */
final class RuleCompiler {
  /** Rules run on entities' threads, and callers control the lists that they loop over. */
  private static final int MAX_ITERATIONS = 100_000;

  private final CelOptions options =
      CelOptions.current()
          .enableHeterogeneousNumericComparisons(true)
          .comprehensionMaxIterations(MAX_ITERATIONS)
          .build();
  private final CelRuntime runtime =
      CelRuntimeFactory.plannerRuntimeBuilder()
          .setOptions(options)
          .addLibraries(CelExtensions.strings())
          .build();
  private final Map<List<String>, CelCompiler> compilers = new HashMap<>();
  private final LongSupplier wallMillis;

  RuleCompiler(LongSupplier wallMillis) {
    this.wallMillis = wallMillis;
  }

  /**
   * Compiles a rule.
   *
   * @param sealed the fields that a node cannot read, for each variable that stands for an entity
   */
  Expression compile(RuleKind kind, String text, Map<String, SealedFields> sealed)
      throws RuleException {
    List<String> variables = kind.variables(sealed.containsKey("parent"));
    CelValidationResult result = compilers.computeIfAbsent(variables, this::compiler).compile(text);
    if (result.hasError()) {
      throw new RuleException(describe(variables, result));
    }
    try {
      CelAbstractSyntaxTree ast = result.getAst();
      CelKind gives = ast.getResultType().kind();
      if (gives != kind.result() && gives != CelKind.DYN) {
        throw kind.wrongResult();
      }
      Usage usage = new Usage(ast);
      usage.check(sealed);
      return new Expression(runtime.createProgram(ast), usage, wallMillis);
    } catch (CelException e) {
      throw new RuleException("is not a valid CEL expression: " + e.getMessage());
    }
  }

  private CelCompiler compiler(List<String> variables) {
    CelCompilerBuilder builder =
        CelCompilerFactory.standardCelCompilerBuilder()
            .setOptions(options)
            .setStandardMacros(CelStandardMacro.STANDARD_MACROS)
            .addLibraries(CelExtensions.strings());
    for (String name : variables) {
      builder = builder.addVar(name, typeOf(name));
    }
    return builder.build();
  }

  private static CelType typeOf(String variable) {
    return switch (variable) {
      case "id", "rootId" -> SimpleType.STRING;
      case "now" -> SimpleType.TIMESTAMP;
      case "changed" -> ListType.create(SimpleType.STRING);
      case "user" -> MapType.create(SimpleType.STRING, SimpleType.DYN);
      default -> SimpleType.DYN;
    };
  }

  private static String describe(List<String> variables, CelValidationResult result) {
    if (result.getErrors().isEmpty()) {
      return "is not a valid CEL expression: " + result.getErrorString();
    }
    CelIssue first = result.getErrors().get(0);
    return "is not a valid CEL expression at %s:%s: %s; its variables are %s"
        .formatted(
            first.getSourceLocation().getLine(),
            first.getSourceLocation().getColumn() + 1,
            first.getMessage(),
            String.join(", ", variables));
  }
}
