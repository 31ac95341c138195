package dev.converge.multinode.release;

import static dev.converge.multinode.release.ApiTour.get;
import static dev.converge.multinode.release.Features.patch;
import static dev.converge.multinode.release.Features.path;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.converge.edge.client.EdgeClient;
import dev.converge.edge.client.EdgeConfig;
import dev.converge.multinode.suite.JsonHttp;
import dev.converge.node.ConvergeNode;
import dev.converge.node.entity.ClaimType;
import dev.converge.pekko.RunOptions;
import dev.converge.pekko.batch.Batch;
import dev.converge.pekko.batch.BatchRefusedException;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/**
 * What release 4 adds to a region's fixture and tours: parents in the index of groups, a user's
 * device with an unsent batch, and further calls between workers. It runs on the jars of a release
 * too, so it may use only what {@link Release#FOURTH} has.
 */
record FourthTour(Workers workers, String worker, String key) {
  static final String SETTINGS =
      """
      converge {
        security.jwt.claims = [roles]
        documents { order.resolver = field-merge, invoice.resolver = field-merge, task.resolver = field-merge }
        access.task { parent { type = job, id = "doc.job" }, update = "'write' in user.claims.roles" }
      }
      """;

  /**
   * Adds tasks to the fixture's jobs, and leaves a device that has those that its user may read.
   */
  void write() {
    JsonHttp http = workers.http(worker);
    patch(http, path("task", key + "foreign"), Map.of("job", key + "foreign"));
    ownTasks().forEach(id -> patch(http, path("task", id), Map.of("job", key + "mine")));
    try (EdgeClient tablet = tablet()) {
      tablet.want("task", key);
      DeviceTour.await("the tasks arrive", () -> tablet.entities("task", key).size() == 2);
      tablet.sync().join();
      tablet.pause();
      tablet.batch(
          batch -> ownTasks().forEach(id -> batch.document("task", id).increment("hours", 1)));
    }
  }

  void assertOnlyOwnTasksAreListed() throws Exception {
    String tasks = "/v1/entities/task?states=true&prefix=" + key;
    Members.await("the index of groups is open", () -> user().get(tasks).status() != 503);
    assertThat(user().get(tasks).expectSuccess().body().findValuesAsText("id"))
        .isEqualTo(ownTasks());
  }

  /** Continues an {@link HttpTour}, which has moved the foreign job to the user's team. */
  void useHttp() {
    JsonHttp http = workers.http(worker);
    new FourthFeatures(workers.folder, key, http).assertIndexed();
    var totals = user().get("/v1/aggregates/job?index=by-due&prefix=" + key).expectSuccess();
    assertThat(totals.body().at("/groups/0/sum").asInt()).isEqualTo(3);
    try (EdgeClient tablet = tablet()) {
      assertThat(tablet.damage()).isEmpty();
      assertThat(tablet.sync().join().refused()).isZero();
      DeviceTour.await(
          "the batch is sent, and the moved job's task arrives",
          () -> tablet.queue().unsent().isEmpty() && tablet.entities("task", key).size() == 3);
    }
    for (String id : ownTasks()) {
      assertThat(http.get(path("task", id)).body().at("/state/fields/hours").asInt()).isEqualTo(1);
    }
  }

  /** Continues an {@link ApiTour}. */
  static void useApi(ConvergeNode node, String key) throws Exception {
    var lots = Served.by(node, "lot");
    Object bid = lots.command("bid", "{'amount':3}");
    Batch batch = new Batch();
    batch.add(lots.type(), key + "left", bid);
    var right = batch.add(lots.type(), key + "right", bid);
    Object state = get(node.entities().run(batch, RunOptions.DEFAULT)).of(right).state();
    assertThat(lots.json(state).path("price").asInt()).isEqualTo(3);
    Batch refused = new Batch();
    refused.add(lots.type(), key + "left", bid);
    refused.add(lots.type(), key + "sold", bid);
    assertThatThrownBy(() -> get(node.entities().run(refused, RunOptions.DEFAULT)))
        .hasCauseInstanceOf(BatchRefusedException.class);

    var claim = node.entities().get(ClaimType.TYPE, key + "tour");
    var taken = get(claim.run(ClaimType.take("ada"), RunOptions.DEFAULT));
    assertThat(get(claim.awaitOutcome(taken, Duration.ofSeconds(30)))).asString().contains("ada");
    node.entityRefFor(ClaimType.TYPE, claim.id()).tell(ClaimType.release("ada"));
    Members.await("the claim is free", () -> get(claim.get()).state().owner() == null);
  }

  private JsonHttp user() {
    return workers.http(worker).with("Authorization", "Bearer " + workers.userToken());
  }

  private List<String> ownTasks() {
    return List.of(key + "1", key + "2");
  }

  private EdgeClient tablet() {
    String name = "tablet-" + key.replace("/", "");
    EdgeConfig config =
        DeviceTour.config(workers.url(worker), workers.folder.resolve("devices"), name);
    return EdgeClient.open(config.documents("task").credential(workers.userToken()));
  }
}
