package dev.converge.examples.workorders;

import dev.converge.client.ConvergeClient;
import dev.converge.examples.web.WebExample;
import java.nio.file.Path;
import java.time.LocalDate;
import java.time.ZoneId;
import picocli.CommandLine.Command;

/** Serves the work-order application until the process is stopped. */
@Command(
    name = "work-orders",
    description = "Serve an offline-first web application for teams, with a demo sign-in.",
    mixinStandardHelpOptions = true)
public final class WorkOrders extends WebExample {
  public WorkOrders() {
    super(8600, Path.of("data", "work-orders"));
  }

  @Override
  protected String firstUsers() {
    return "Lead and as Worker 1";
  }

  @Override
  protected void addSampleData(ConvergeClient admin) {
    SampleData.addIfEmpty(admin, LocalDate.now(ZoneId.systemDefault()));
  }
}
