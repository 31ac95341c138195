package dev.converge.node.outcome;

import static dev.converge.node.outcome.Callers.Is.DONE;
import static dev.converge.node.outcome.Callers.Is.NOT_DONE;
import static dev.converge.node.outcome.Callers.Is.UNKNOWN;

import dev.converge.client.ConvergeClient;
import dev.converge.node.region.TestPostgres;
import dev.converge.node.region.TestRegion;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Works like {@link WriteOutcomesTest} for callers at a worker that does not host the entities. */
@Tag("integration")
class WriteOutcomesInRegionTest {
  @TempDir static Path directory;
  private static TestRegion region;
  private static Callers callers;

  @BeforeAll
  static void start() throws Exception {
    region =
        new TestRegion(directory, "eu", 1)
            .settings("converge.entities.ask-timeout = 2s")
            .building(node -> node.serve(new Till.Served(Till.PLAIN, true)))
            .start(1, 2);
    int other = 3 - region.hostOf(0);
    callers =
        new Callers(
            region.node(other),
            region.http(other),
            ConvergeClient.builder()
                .nodes(List.of(region.http(other)))
                .timeout(Duration.ofSeconds(4))
                .build());
  }

  @AfterAll
  static void stop() {
    if (callers != null) {
      callers.client().close();
    }
    if (region != null) {
      region.close();
    }
  }

  static Stream<Step> steps() {
    return Stream.of(
        new Step("none", Set.of(DONE), "local", ids -> () -> {}),
        new Step("loading", Set.of(NOT_DONE), "local", Step.throwsIn("factory")),
        new Step("command-handler", Set.of(NOT_DONE), "local", Step.throwsIn("command")),
        new Step(
            "failed-commit",
            Set.of(UNKNOWN),
            "local",
            ids -> onInsert("RAISE EXCEPTION 'injected'")),
        new Step("slow-commit", Set.of(UNKNOWN), "local", ids -> onInsert("PERFORM pg_sleep(3)")),
        new Step("rendering", Set.of(DONE), "local", Step.throwsIn("render")));
  }

  @ParameterizedTest
  @MethodSource("steps")
  void aCommandHasTheEffectThatItsCallerLearns(Step step) throws Exception {
    step.assertEffects(callers.node(), step.play(callers.ofEntities(), callers.ofEntities()));
  }

  private static AutoCloseable onInsert(String statement) {
    String url = region.databases().get(0);
    TestPostgres.execute(
        url,
        """
        CREATE FUNCTION public.fault() RETURNS trigger AS $$ BEGIN %s; RETURN NULL; END $$ LANGUAGE plpgsql;
        DO $$ BEGIN EXECUTE (
          SELECT format('CREATE TRIGGER fault BEFORE INSERT ON %%I.event_log EXECUTE FUNCTION public.fault()', schemaname)
          FROM pg_tables WHERE tablename = 'event_log'); END $$\
        """
            .formatted(statement));
    return () -> TestPostgres.execute(url, "DROP FUNCTION public.fault CASCADE");
  }
}
