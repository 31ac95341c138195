package dev.converge.examples.workorders;

import dev.converge.client.Command;
import dev.converge.client.ConvergeClient;
import java.time.LocalDate;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;

/** Two teams with some jobs. Only leads can invite, so a server must create the first one. */
final class SampleData {
  private record Job(
      String team, String title, String site, int dueInDays, String assignee, String state) {}

  private record Member(String team, String user, String role) {}

  private static final List<Job> JOBS =
      List.of(
          new Job("North", "Replace the pump seal", "Pump station 4", 0, "worker-1", "started"),
          new Job("North", "Inspect the fire doors", "Warehouse B", 1, "worker-1", "open"),
          new Job("North", "Service the rooftop chiller", "Main office", 3, "worker-2", "open"),
          new Job("North", "Test the backup generator", "Data center", 6, "", "open"),
          new Job("North", "Repair the dock lights", "Loading dock 2", -1, "worker-1", "done"),
          new Job("South", "Calibrate the flow meters", "Water works", 2, "worker-2", "open"),
          new Job("South", "Clear the storm drains", "Bus depot", 4, "", "open"));

  private static final List<Member> MEMBERS =
      List.of(
          new Member("North", "lead", "lead"),
          new Member("North", "worker-1", "worker"),
          new Member("North", "worker-2", "worker"),
          new Member("South", "lead-2", "lead"),
          new Member("South", "worker-2", "worker"));

  private static final String FIRST_NOTE =
      "The shaft seal of pump 2 leaks.\nClose valve V-12 before opening the housing.\n";

  private SampleData() {}

  /** Writes the data, unless the node already has members. */
  static void addIfEmpty(ConvergeClient admin, LocalDate today) {
    if (!admin.entities("member").ids("", "", 1).toCompletableFuture().join().isEmpty()) {
      return;
    }
    for (int i = 0; i < JOBS.size(); i++) {
      Job job = JOBS.get(i);
      Map<String, String> fields =
          Map.of(
              "team", job.team(),
              "title", job.title(),
              "site", job.site(),
              "due", today.plusDays(job.dueInDays()).toString(),
              "assignee", job.assignee(),
              "state", job.state());
      await(admin.document("job", "job-" + (i + 1)).patch(fields));
    }
    Command note = Command.of("splice").with("index", 0).with("text", FIRST_NOTE);
    await(admin.entities("text").run("job-1", note));
    // Members come last, so that an interrupted start does not leave teams without jobs.
    for (Member member : MEMBERS) {
      Map<String, Object> fields =
          Map.of(
              "team", member.team(),
              "user", member.user(),
              "role", member.role(),
              "accepted", true);
      await(admin.document("member", member.team() + "-" + member.user()).patch(fields));
    }
  }

  private static void await(CompletionStage<?> write) {
    write.toCompletableFuture().join();
  }
}
