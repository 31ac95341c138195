import java.io.OutputStream;
import java.io.PrintStream;
import org.junit.platform.engine.discovery.DiscoverySelectors;
import org.junit.platform.launcher.TagFilter;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;
import org.junit.platform.launcher.listeners.SummaryGeneratingListener;
import org.junit.platform.launcher.listeners.TestExecutionSummary;

/** Runs the named test classes for {@code against-release}, and prints each failure. */
public final class RunTests {
  public static void main(String[] classes) {
    PrintStream report = System.out;
    System.setOut(new PrintStream(OutputStream.nullOutputStream())); // the nodes' logs
    boolean differs = false;
    for (String name : classes) {
      try {
        TestExecutionSummary summary = run(name);
        report.printf(
            "%s: %s of %s passed%n",
            name, summary.getTestsSucceededCount(), summary.getTestsFoundCount());
        for (TestExecutionSummary.Failure failure : summary.getFailures()) {
          print(report, failure.getTestIdentifier().getDisplayName(), failure.getException());
          differs = true;
        }
      } catch (RuntimeException | LinkageError e) {
        print(report, name, e);
        differs = true;
      }
    }
    System.exit(differs ? 1 : 0);
  }

  private static TestExecutionSummary run(String name) {
    SummaryGeneratingListener listener = new SummaryGeneratingListener();
    LauncherFactory.create()
        .execute(
            LauncherDiscoveryRequestBuilder.request()
                .selectors(DiscoverySelectors.selectClass(name))
                .filters(TagFilter.excludeTags("full"))
                .build(),
            listener);
    return listener.getSummary();
  }

  private static void print(PrintStream report, String test, Throwable failure) {
    Throwable cause = failure;
    while (cause.getCause() != null) {
      cause = cause.getCause();
    }
    String kind = cause instanceof LinkageError ? "DOES NOT LINK" : "DIFFERS";
    String withoutFrames = cause.toString().replaceAll("(?m)^\\s+at .*", "");
    report.printf("  %s: %s: %s%n", kind, test, withoutFrames.replaceAll("\\s+", " "));
  }
}
