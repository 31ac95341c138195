package dev.converge.multinode.release;

import static dev.converge.multinode.release.Features.patch;
import static dev.converge.multinode.release.Features.path;

import dev.converge.multinode.release.CallTap.Crossing;
import dev.converge.multinode.suite.JsonHttp;
import dev.converge.node.ConvergeNode;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Has a region write its fixtures, and records the calls between two of its workers. It runs on the
 * jars of the release.
 */
public final class RegionFixtureWriter {
  /** Their responses contain JSON, to which a later release may add fields. */
  private static final Set<String> EXTENSIBLE = Set.of("http/1", "status/1", "replicas/1");

  /** The number of calls that are kept for each service, besides the exact ones. */
  private static final int SAMPLES = 3;

  private RegionFixtureWriter() {}

  /** Takes the release's folder, and one for temporary files. */
  public static void main(String[] args) {
    try {
      Release release = Release.at(Path.of(args[0])).part("region");
      Files.createDirectories(release.file(""));
      writeData(release, Path.of(args[1], "data"));
      recordCalls(release, Path.of(args[1]));
    } catch (Exception | AssertionError e) {
      Thread.currentThread().getThreadGroup().uncaughtException(Thread.currentThread(), e);
      System.exit(1); // a worker that failed to start may have left threads
    }
    System.exit(0);
  }

  private static void writeData(Release release, Path folder) throws Exception {
    try (Workers workers = new Workers(release, folder)) {
      JsonHttp http = workers.http("eu-1");
      ConvergeNode first = workers.start("eu-1", "converge.documents.removed.resolver = manual");
      for (String key : Workers.KEYS) {
        patch(http, path("removed", key + "1"), Map.of("type", "no longer hosted"));
      }
      first.stop();

      ConvergeNode node = workers.start("eu-1", "");
      List<Features> features =
          Workers.KEYS.stream().map(key -> new Features(folder, key)).toList();
      List<String> paths =
          new ArrayList<>(List.of("conflicts", "data?values=true", "feed?limit=30"));
      for (String key : Workers.KEYS) {
        write(http, key).forEach(path -> paths.add(path.substring("/v1/".length())));
        workers.camera("eu-1", key).write();
        new FourthTour(workers, "eu-1", key).write();
      }
      for (Features each : features) {
        each.write(http);
        paths.addAll(each.paths(http));
      }
      RecordedAnswers.write(
          release, paths.stream().map(it -> RecordedAnswers.record(http, it, List.of(1))).toList());
      features.forEach(each -> each.setTimer(http, Duration.ofSeconds(25)));
      node.stop();
      features.forEach(Features::requireTimerPending);
      workers.pack(release);
    }
  }

  /** Writes what the tours read, and returns the paths that show it. */
  private static List<String> write(JsonHttp http, String key) throws Exception {
    String contract = path("contract", key + "open");
    patch(http, contract, Map.of("by", 0));
    String seen =
        http.exchange("GET", contract, "").headers().firstValue("Converge-Context").orElseThrow();
    patch(http, contract, Map.of("by", 1));
    patch(http.with("Converge-Context", seen), contract + "?seen=context", Map.of("by", 2));

    String counter = path("counter", key + "once");
    http.postOnce(counter, Map.of("command", "increment", "by", 5), "once").expectSuccess();
    String erased = path("cart", key + "erased");
    http.post(erased, Map.of("command", "add", "item", "secret")).expectSuccess();
    http.post(erased + "/erase", Map.of("reason", "asked for")).expectSuccess();

    patch(http, path("member", key + "ada"), Map.of("user", "ada", "team", key));
    patch(http, path("job", key + "mine"), Map.of("team", key, "due", 1));
    patch(http, path("job", key + "foreign"), Map.of("team", "other", "due", 2));
    for (String name : ApiTour.storeKeys(key)) {
      http.post("/v1/data/" + name, Map.of("type", "orset", "op", "add", "element", name))
          .expectSuccess();
    }
    return List.of(
        contract,
        contract + "/history",
        counter,
        erased,
        "/v1/entities/job?index=by-due&states=true&prefix=" + key);
  }

  private static void recordCalls(Release release, Path folder) throws Exception {
    List<Crossing> reads;
    List<Crossing> all;
    try (Workers workers = new Workers(release, folder.resolve("tour"))) {
      reads = MixedRegion.tour(release, workers, resumed(release, workers));
      all = CallTap.crossings();
    }
    List<WorkerCall> exact;
    try (Workers workers = new Workers(release, folder.resolve("replay"))) {
      ConvergeNode node = resumed(release, workers);
      exact =
          calls(reads.stream().filter(it -> !it.isPoll()))
              .filter(call -> call.partition() >= 0 && !EXTENSIBLE.contains(call.service()))
              .filter(call -> call.replay(node).equals(call.response()))
              .toList();
    }
    List<WorkerCall> kept = new ArrayList<>(exact.stream().map(WorkerCall::asExact).toList());
    calls(all.stream())
        .filter(call -> !exact.contains(call))
        .collect(Collectors.groupingBy(WorkerCall::service))
        .values()
        .forEach(calls -> kept.addAll(samples(calls)));
    kept.sort(Comparator.comparing(WorkerCall::service));
    WorkerCall.write(release, kept);
  }

  /** Opens the fixture, and brings it into the state in which the tests make their calls. */
  private static ConvergeNode resumed(Release release, Workers workers) throws Exception {
    ConvergeNode node = workers.open(release);
    MixedRegion.assertResumed(workers);
    return node;
  }

  private static Stream<WorkerCall> calls(Stream<Crossing> crossings) {
    return crossings.filter(Crossing::isInline).map(Crossing::call).distinct();
  }

  /**
   * Returns the largest calls below a limit, since they use the most fields, or else the smallest.
   */
  private static List<WorkerCall> samples(List<WorkerCall> calls) {
    Comparator<WorkerCall> bySize = Comparator.comparingInt(RegionFixtureWriter::size);
    List<WorkerCall> small =
        calls.stream()
            .filter(call -> size(call) < 4_000)
            .sorted(bySize.reversed())
            .limit(SAMPLES)
            .toList();
    return small.isEmpty() ? List.of(Collections.min(calls, bySize)) : small;
  }

  private static int size(WorkerCall call) {
    return call.request().length() + call.response().length();
  }
}
