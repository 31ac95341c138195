package dev.converge.examples.boards;

import dev.converge.client.ConvergeClient;
import dev.converge.examples.web.WebExample;
import java.nio.file.Path;
import java.time.Instant;
import picocli.CommandLine.Command;

/** Serves the kanban application until the process is stopped. */
@Command(
    name = "boards",
    description = "Serve a kanban application with invitations and public links.",
    mixinStandardHelpOptions = true)
public final class Boards extends WebExample {
  public Boards() {
    super(8610, Path.of("data", "boards"));
  }

  @Override
  protected String firstUsers() {
    return "Ann and as Bob";
  }

  @Override
  protected void addSampleData(ConvergeClient admin) {
    SampleData.addIfEmpty(admin, Instant.now());
  }
}
