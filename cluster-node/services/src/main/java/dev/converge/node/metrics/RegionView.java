package dev.converge.node.metrics;

import dev.converge.replica.remote.Region.WorkerState;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * A region as one worker sees it, derived from what the workers have published. It is a few seconds
 * old, and needs no response from any of them. Immutable.
 *
 * @param self the name of the worker whose view this is
 * @param partitions all of them, in order
 * @param regions the other regions by name, summed over the live workers
 */
public record RegionView(
    String name,
    String self,
    List<Worker> workers,
    List<Placement> partitions,
    Map<String, WorkerFacts.Link> regions) {
  /**
   * A member of the region's cluster.
   *
   * @param facts empty until they have arrived
   */
  public record Worker(WorkerState state, Optional<WorkerFacts> facts) {
    /** Returns whether the worker can serve, so that its facts are current. */
    public boolean isLive() {
      return state.isReachable() && !state.status().equals("Down");
    }

    private Optional<String> problem(int partition) {
      return facts.map(it -> it.problems().get(partition));
    }
  }

  /**
   * A partition and its host.
   *
   * @param host empty if no live worker has it open
   * @param problem why it is unavailable, with the details for an operator
   */
  public record Placement(
      int number,
      Optional<String> host,
      Optional<WorkerFacts.Progress> progress,
      Optional<String> problem) {}

  /** Returns the view of a region with {@code count} partitions. */
  public static RegionView of(String name, String self, int count, List<WorkerState> members) {
    List<Worker> workers = members.stream().map(RegionView::worker).toList();
    Map<String, WorkerFacts.Link> regions = new TreeMap<>();
    workers.stream()
        .filter(Worker::isLive)
        .flatMap(worker -> worker.facts().stream())
        .forEach(facts ->
            facts
                .regions()
                .forEach((other, link) -> regions.merge(other, link, WorkerFacts.Link::plus)));
    return new RegionView(
        name,
        self,
        workers,
        IntStream.range(0, count).mapToObj(number -> place(number, workers)).toList(),
        Collections.unmodifiableMap(regions));
  }

  private static Worker worker(WorkerState state) {
    return new Worker(
        state, Optional.ofNullable(state.facts().get(WorkerFacts.NAME)).flatMap(WorkerFacts::read));
  }

  private static Placement place(int number, List<Worker> workers) {
    List<Worker> listing =
        workers.stream().filter(worker -> worker.state().partitions().contains(number)).toList();
    for (Worker host : listing) {
      if (host.isLive()) {
        Optional<WorkerFacts.Progress> progress =
            host.facts().map(it -> it.partitions().get(number));
        // Facts without the partition predate its opening, and so does their problem.
        return new Placement(
            number,
            Optional.of(host.state().name()),
            progress,
            progress.flatMap(_ -> host.problem(number)));
      }
    }
    String problem =
        listing.isEmpty()
            ? reportedProblems(number, workers)
            : "its last host " + listing.get(0).state().name() + " is unreachable";
    return new Placement(number, Optional.empty(), Optional.empty(), Optional.of(problem));
  }

  /** Includes the report of the worker that fails to open the partition, whichever that is. */
  private static String reportedProblems(int number, List<Worker> workers) {
    String reported =
        workers.stream()
            .filter(Worker::isLive)
            .flatMap(worker -> worker.problem(number).stream())
            .distinct()
            .collect(Collectors.joining("; "));
    return reported.isEmpty() ? "no worker has opened it yet" : reported;
  }

  /** Returns the number of store keys on the live workers. */
  long keys() {
    return workers.stream()
        .filter(Worker::isLive)
        .flatMap(worker -> worker.facts().stream())
        .mapToLong(WorkerFacts::keys)
        .sum();
  }
}
