package dev.converge.node.architecture;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaCodeUnit;
import com.tngtech.archunit.core.domain.JavaCodeUnitAccess;
import com.tngtech.archunit.core.domain.properties.HasName;
import com.tngtech.archunit.lang.ArchCondition;
import com.tngtech.archunit.lang.ConditionEvents;
import com.tngtech.archunit.lang.SimpleConditionEvent;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Reports the calls that use the JVM's common pool, which an application can fill. */
final class CommonPoolRule extends ArchCondition<JavaClass> {
  /**
   * A kind of call.
   *
   * @param call matches {@code OWNER.NAME(PARAMETERS)RESULT}, with qualified names
   * @param unless matches a call in the same method that makes it safe
   */
  private record Form(Pattern call, Pattern unless, String remedy) {
    Form(String call, String unless, String remedy) {
      this(Pattern.compile(call), Pattern.compile(unless), remedy);
    }

    Form(String call, String remedy) {
      this(call, "", remedy);
    }
  }

  private static final String CONCURRENT = "java\\.util\\.concurrent\\.";
  private static final String NO_EXECUTOR = "\\((?![^)]*\\.Executor\\b).*";
  private static final String EXECUTOR = "pass an executor, such as Daemon.SHARED in a node";

  private static final List<Form> FORMS =
      List.of(
          new Form(
              CONCURRENT
                  + "Complet\\w+\\.(\\w+Async|delayedExecutor|defaultExecutor)"
                  + NO_EXECUTOR,
              EXECUTOR),
          new Form(CONCURRENT + "SubmissionPublisher\\.<init>" + NO_EXECUTOR, EXECUTOR),
          new Form(CONCURRENT + "(ForkJoinPool\\.commonPool|\\w+\\.fork)\\(.*", EXECUTOR),
          new Form("scala\\.concurrent\\.ExecutionContext\\$?\\.global\\(.*", EXECUTOR),
          new Form("java\\.util\\..*\\.parallel\\w*\\(.*", "run the parts on an executor"),
          new Form(
              "java\\.net\\.http\\..*\\.(sendAsync|buildAsync)\\(.*",
              "use HttpCalls.send in a node, and Exchanges.send in the client"),
          new Form(
              "java\\.lang\\.Process(Handle)?\\.onExit\\(.*", "call waitFor on another thread"),
          new Form(
              ".*\\.Caffeine\\.(newBuilder|from)\\(.*",
              ".*\\.Caffeine\\.executor\\(.*",
              "set the builder's executor, such as Runnable::run"),
          new Form(
              "(org\\.apache\\.pekko|scala)\\.(.*\\)"
                  + CONCURRENT
                  + "CompletionStage"
                  + "|.*\\.watchTermination\\(.*|stream\\.javadsl\\.Sink\\.(?!queue|actorRef|withAttributes).*)",
              ".*\\.(ScalaStages\\.plain|StreamEnd\\.then)\\(.*",
              "pass the stage through ScalaStages.plain, as it runs even thenApply there"));

  /** The forms that match each distinct call. Matching every call would take seconds. */
  private final Map<String, List<Form>> matching = new HashMap<>();

  CommonPoolRule() {
    super("not use the common pool");
  }

  @Override
  public void check(JavaClass type, ConditionEvents events) {
    for (JavaCodeUnit method : type.getCodeUnits()) {
      for (JavaCodeUnitAccess<?> call : calls(method).toList()) {
        for (Form form : matching.computeIfAbsent(text(call), CommonPoolRule::forms)) {
          if (calls(method).noneMatch(it -> form.unless().matcher(text(it)).matches())) {
            String message = call.getDescription() + ", which uses the common pool; ";
            events.add(SimpleConditionEvent.violated(call, message + form.remedy()));
          }
        }
      }
    }
  }

  private static List<Form> forms(String call) {
    return call.startsWith("dev.converge.")
        ? List.of()
        : FORMS.stream().filter(form -> form.call().matcher(call).matches()).toList();
  }

  private static Stream<JavaCodeUnitAccess<?>> calls(JavaCodeUnit method) {
    return Stream.concat(
        method.getCallsFromSelf().stream(), method.getCodeUnitReferencesFromSelf().stream());
  }

  private static String text(JavaCodeUnitAccess<?> call) {
    var target = call.getTarget();
    List<String> parameters = HasName.Utils.namesOf(target.getRawParameterTypes());
    return (call.getTargetOwner().getName() + "." + target.getName())
        + ("(" + String.join(",", parameters) + ")" + target.getRawReturnType().getName());
  }
}
