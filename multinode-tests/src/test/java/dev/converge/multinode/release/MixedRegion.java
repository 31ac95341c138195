package dev.converge.multinode.release;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.converge.multinode.release.CallTap.Crossing;
import dev.converge.multinode.suite.JsonHttp;
import dev.converge.node.ConvergeNode;
import dev.converge.node.config.ConfigLoader;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * Adds {@code eu-2}, a process on a release's jars, to the worker {@code eu-1} of this JVM. Each
 * then hosts one partition, and is taken through all features with the entities of the other. In
 * the end {@code eu-2} leaves, as in a rolling upgrade.
 */
public final class MixedRegion {
  private static final String FINISHED = "the tour has finished";

  private MixedRegion() {}

  /** Runs {@code eu-2} with a configuration file, and an {@link ApiTour} for each line of input. */
  public static void main(String[] args) {
    try {
      ConvergeNode node = ConvergeNode.builder(ConfigLoader.load(Path.of(args[0]))).start();
      BufferedReader keys = new BufferedReader(new InputStreamReader(System.in, UTF_8));
      for (String key = keys.readLine(); key != null; key = keys.readLine()) {
        Workers.awaitServing(node);
        ApiTour tour = new ApiTour(node, key);
        tour.read();
        tour.write();
        System.out.println(FINISHED);
      }
      node.stop();
    } catch (Exception | AssertionError e) {
      Thread.currentThread().getThreadGroup().uncaughtException(Thread.currentThread(), e);
    }
    System.exit(0); // after a failure, the worker would keep running
  }

  static void assertResumed(Workers workers) throws Exception {
    for (String key : Workers.KEYS) {
      new Features(workers.folder, key).assertResumed(workers.release, workers.http("eu-1"));
      if (workers.release.hasFourthFeatures()) {
        new FourthTour(workers, "eu-1", key).assertOnlyOwnTasksAreListed();
      }
    }
  }

  /** Makes all tours, and returns the first calls of {@code eu-1}, which have changed nothing. */
  static List<Crossing> tour(Release release, Workers workers, ConvergeNode own) throws Exception {
    Files.writeString(workers.folder.resolve("outage"), "");
    Path log = workers.folder.resolve("eu-2.log");
    Path config = workers.configFile("eu-2", workers.contacts());
    Process released = release.start(log, MixedRegion.class, config.toString());
    try {
      Members.await(
          "each worker hosts a partition",
          () -> {
            assertThat(released.isAlive()).as("%s", Files.readString(log)).isTrue();
            return own.hostedPartitions().size() == 1 && hostsAPartition(own, "eu-2");
          });
      Workers.awaitServing(own);
      String here = Workers.KEYS.get(own.hostedPartitions().get(0));
      String there = Workers.KEYS.get(1 - own.hostedPartitions().get(0));

      ApiTour api = new ApiTour(own, there);
      api.read();
      List<Crossing> reads =
          CallTap.crossings().stream().filter(it -> it.caller().equals("eu-1")).toList();
      released.getOutputStream().write((here + "\n").getBytes(UTF_8));
      released.getOutputStream().flush();
      api.write();
      Members.await(
          "eu-2 has made its tour",
          () -> {
            assertThat(released.isAlive()).as("%s", Files.readString(log)).isTrue();
            return Files.readString(log).contains(FINISHED);
          });

      workers.awaitHttp("eu-2");
      List<HttpTour> tours =
          List.of(
              new HttpTour(workers, "eu-1", "eu-2", there),
              new HttpTour(workers, "eu-2", "eu-1", here));
      for (HttpTour tour : tours) {
        tour.inOneRegion();
      }
      ConvergeNode abroad = workers.start("us-1", workers.contacts());
      for (HttpTour tour : tours) {
        tour.acrossRegions();
      }
      tours.forEach(HttpTour::injectAFault);
      // The devices of us were asked for before it had started.
      assertThat(CallTap.failures())
          .allMatch(failure -> failure.contains("gateway-ask-region/1: us"));
      abroad.stop();
      if (release.toString().equals(Release.SEVENTH.toString())) {
        assertNewerReadsFail(workers.http("eu-1"), there);
      }
      SixthTour.retireTheOtherRegion(workers);

      released.getOutputStream().close();
      Members.await("eu-2 has handed its partition over", () -> own.hostedPartitions().size() == 2);
      Members.await("eu-2 has stopped", () -> !released.isAlive());
      return reads;
    } finally {
      released.destroyForcibly().onExit().join();
    }
  }

  /** A host that ignored what it does not know would respond with the present, or with all. */
  private static void assertNewerReadsFail(JsonHttp http, String key) {
    String lots = "lot?index=by-price&prefix=" + key + "&equal=%5B1,2%5D";
    for (String path :
        List.of(
            Features.path("counter", key + "c") + "/past?at=2020-01-01T00:00:00Z",
            "/v1/entities/" + lots,
            "/v1/entities/" + lots + "&count=true",
            "/v1/aggregates/" + lots)) {
      JsonHttp.Answer response = http.get(path);
      assertThat(response.status()).as("%s: %s", path, response.body()).isEqualTo(503);
    }
    assertThat(http.get(Features.path("counter", key + "c") + "/history?states=true").status())
        .isEqualTo(400);
  }

  private static boolean hostsAPartition(ConvergeNode node, String worker) {
    return node.entities().partitions().orElseThrow().region().orElseThrow().workers().stream()
        .anyMatch(it -> it.name().equals(worker) && it.partitions().size() == 1);
  }
}
