package dev.converge.multinode;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectClass;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectPackage;

import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.engine.support.descriptor.MethodSource;
import org.junit.platform.launcher.TagFilter;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;

/** Runs scenarios for {@code multinode-tests/run}, and prints each one with its result. */
public final class SuiteRunner implements TestExecutionListener {
  private static final String SUITE = "dev.converge.multinode.suite";

  private final PrintStream report;
  private int passed;
  private int failed;

  private SuiteRunner(PrintStream report) {
    this.report = report;
  }

  public static void main(String[] tests) throws IOException {
    var request = LauncherDiscoveryRequestBuilder.request();
    if (tests.length == 0) {
      request.selectors(selectPackage(SUITE)).filters(TagFilter.excludeTags("integration"));
    }
    for (String test : tests) {
      if (SuiteRunner.class.getResource("suite/" + test + ".class") == null) {
        System.err.println("The suite has no class " + test + "; see multinode-tests/README.md.");
        System.exit(2);
      }
      request.selectors(selectClass(SUITE + "." + test));
    }
    PrintStream report = System.out;
    Path log = Files.createDirectories(Path.of("target")).resolve("suite.log").toAbsolutePath();
    report.println("Starting the nodes. The log is " + log);
    PrintStream toLog = new PrintStream(Files.newOutputStream(log), true, UTF_8);
    System.setOut(toLog);
    System.setErr(toLog);
    boolean hasPassed = false;
    try {
      hasPassed = run(request.filters(TagFilter.excludeTags("full")), report);
    } catch (RuntimeException | LinkageError e) {
      e.printStackTrace(report);
    }
    System.exit(hasPassed ? 0 : 1);
  }

  /** Returns whether scenarios ran and none failed. */
  static boolean run(LauncherDiscoveryRequestBuilder request, PrintStream report) {
    SuiteRunner runner = new SuiteRunner(report);
    LauncherFactory.create().execute(request.build(), runner);
    report.printf("%n%s passed, %s failed.%n", runner.passed, runner.failed);
    return runner.passed > 0 && runner.failed == 0;
  }

  @Override
  public void executionSkipped(TestIdentifier test, String reason) {
    report.println("skipped  " + title(test) + ": " + reason);
  }

  @Override
  public void executionFinished(TestIdentifier test, TestExecutionResult result) {
    String cause = result.getThrowable().map(Throwable::toString).orElse("").strip();
    if (result.getStatus() == TestExecutionResult.Status.FAILED) {
      // Also a class, whose scenarios do not run if its nodes fail to start.
      failed++;
      report.println("FAILED   " + title(test));
      cause.lines().limit(10).forEach(line -> report.println("         " + line));
      result.getThrowable().ifPresent(failure -> failure.printStackTrace(System.err));
    } else if (result.getStatus() == TestExecutionResult.Status.ABORTED) {
      executionSkipped(test, cause);
    } else if (test.isTest()) {
      passed++;
      report.println("passed   " + title(test));
    }
  }

  /** Turns the name of a test method into the sentence that it spells. */
  private static String title(TestIdentifier test) {
    if (!(test.getSource().orElse(null) instanceof MethodSource method)) {
      return test.getDisplayName();
    }
    String words = method.getMethodName().replaceAll("(?=[A-Z])|(?<=[a-z])(?=\\d)", " ");
    return words.substring(0, 1).toUpperCase(Locale.ROOT)
        + words.substring(1).toLowerCase(Locale.ROOT)
        + (" (" + method.getJavaClass().getSimpleName() + ")");
  }
}
