package dev.converge.multinode.release;

import com.fasterxml.jackson.databind.JsonNode;
import dev.converge.multinode.suite.Databases;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/**
 * Has three nodes of a release write one of everything, cut off from each other for a while, and
 * keeps their databases, two of SQLite and one of PostgreSQL, beside what they answer. Adds a
 * backup, a Kafka offset and the data of Java devices. Does the same again with four partitions and
 * JavaScript devices. Needs {@code pg_dump} and Chromium.
 */
final class FixtureWriter {
  private static final List<String> PARTS =
      List.of(
          "region", "plain", "partitioned", "outage", "decisions", "split", "forked", "lifetimes");

  private static final List<String> ENTITIES =
      List.of(
          "cart/old",
          "profile/old",
          "ledger/old",
          "ledger/both",
          "text/both",
          "list/both",
          "value/both",
          "profile/edited",
          "cart/both",
          "cart/open",
          "contract/open",
          "contract/decided",
          "note/both",
          "profile/both",
          "profile/deleted",
          "counter/both",
          "counter/once",
          "cart/%E2%82%AC%20%F0%9F%98%80");

  /** Each on both sides of the cut, N being the node. */
  private static final List<String> OPERATIONS =
      List.of(
          "{'type':'gcounter','op':'increment','by':N}",
          "{'type':'pncounter','op':'increment','by':7}",
          "{'type':'pncounter','op':'decrement','by':N}",
          "{'type':'boundedcounter','op':'increment','by':N}",
          "{'type':'gset','op':'add','element':'N'}",
          "{'type':'orset','op':'add','element':'N'}",
          "{'type':'orset','op':'add','element':'both'}",
          "{'type':'orset','op':'remove','element':'first'}",
          "{'type':'rwset','op':'add','element':N}",
          "{'type':'lwwset','op':'add','element':1.5}",
          "{'type':'lwwset','op':'add','element':'N'}",
          "{'type':'lwwregister','op':'set','value':{'by':N,'price':20.50}}",
          "{'type':'mvregister','op':'set','value':['N',null]}",
          "{'type':'ewflag','op':'enable'}",
          "{'type':'dwflag','op':'enable'}",
          "{'type':'lwwmap','op':'put','field':'of-N','value':N}",
          "{'type':'ormap','op':'update','field':'sum','update':"
              + "{'type':'pncounter','op':'increment','by':N}}",
          "{'type':'ormap','op':'update','field':'in','update':{'type':'ormap','op':'update',"
              + "'field':'set','update':{'type':'orset','op':'add','element':'N'}}}",
          "{'type':'rga','op':'insert','index':0,'value':{'by':N}}",
          "{'type':'text','op':'insert','index':0,'text':'N 😀 '}",
          "{'type':'text','op':'delete','index':1}");

  /** The partition key of the entities of {@link Features} and {@link Camera}. */
  static final String KEY = "north/";

  private final Release release;
  private final Path folder;
  private final boolean isPartitioned;
  private final Members members;

  private FixtureWriter(Release release, Path folder, boolean isPartitioned) {
    this.release = release;
    this.folder = folder;
    this.isPartitioned = isPartitioned;
    this.members = new Members(folder);
  }

  /**
   * Compiles the program for a release, and writes its fixtures.
   *
   * @param parts selects the fixtures by their folders; {@code plain} is the release's own
   */
  static void write(Path kept, Path folder, Predicate<String> parts) throws Exception {
    Release release = Release.at(kept);
    Path classes = folder.resolve("classes");
    Programs.compile(release.programSources(), release.classPath(List.of()), classes);
    Programs.pack(release.programSources(), classes, release.program());
    for (String name : PARTS.stream().filter(parts).toList()) {
      Release part = release.part(name);
      Path work = folder.resolve(name);
      switch (name) {
        case "plain" -> new FixtureWriter(release, work, false).write();
        case "partitioned" -> new FixtureWriter(part, work, true).write();
        case "outage" -> new OutageFixtureWriter(part, work).write();
        case "decisions" -> new DecisionsFixtureWriter(part, work).write();
        case "split" -> new SplitFixtureWriter(part, work).write();
        case "forked" -> new ForkFixtureWriter(part, work).write();
        case "lifetimes" -> release.run(folder, LifetimesFixtureWriter.class, "" + kept, "" + work);
        case "region" -> release.run(folder, RegionFixtureWriter.class, "" + kept, "" + work);
        default -> throw new IllegalStateException("no writer for " + name);
      }
    }
  }

  private interface Work {
    void run() throws Exception;
  }

  private void write() throws Exception {
    Files.createDirectories(release.file(""));
    members.install(release.program());
    try (Databases databases = Databases.start(List.of("node-3"), folder);
        WebhookReceiver receiver = new WebhookReceiver()) {
      String settings = Features.SETTINGS + FourthFeatures.settings(release, receiver, folder);
      members.use(3, Members.postgresql(databases.config("node-3")));
      whileRunning(settings, this::old);
      if (!isPartitioned) {
        compact("node-1", folder.resolve("node-1").toString());
        compact("node-3", databases.url("node-3"));
      }
      Features features = new Features(folder, KEY);
      whileRunning(
          settings,
          () -> {
            devices();
            release.run(
                folder,
                KafkaOffsets.class,
                members.url(1),
                release.file(KafkaOffsets.FILE).toString());
            everything();
            features.write(members.http(1));
            record(features);
            features.setTimer(members.http(1), Duration.ofSeconds(90));
            Files.write(
                release.file("node-1.backup"), members.bytes(1, "/v1/backup?complete=true"));
          });
      features.requireTimerPending();
      Dumps.write(databases.url("node-3"), folder.resolve("node-3.sql"));
    }
    Zip.pack(folder.resolve("node-1"), release.file("node-1.zip"));
    Zip.pack(folder.resolve("node-2"), release.file("node-2.zip"));
    Zip.pack(folder.resolve("node-3.sql"), release.file("node-3.zip"));
    if (!isPartitioned) {
      replay(release.file("cart.history"), release.file("cart.replay"));
    }
  }

  private void compact(String name, String database) throws Exception {
    release.run(folder, Compaction.class, database, name, folder + "/" + name + "/archive");
  }

  /** Leaves devices behind that have synced with node 1 and then written offline. */
  private void devices() throws Exception {
    Path devices = folder.resolve("devices");
    release.run(folder, DeviceTour.class, members.url(1), devices.toString());
    release.run(folder, Camera.class, members.url(1), devices.toString(), KEY);
    Zip.pack(devices, release.file("devices.zip"));
    if (isPartitioned) {
      new BrowserRelease(release, members.url(1), folder).writeFixture();
    }
  }

  private void replay(Path history, Path said) throws Exception {
    Files.deleteIfExists(said);
    List<String> arguments = List.of("dev.converge.node.cli.Main", "replay", history.toString());
    if (release.java(said, List.of(), arguments).waitFor() != 0) {
      throw new IllegalStateException(Files.readString(said));
    }
  }

  private void whileRunning(String features, Work work) throws Exception {
    String settings =
        """
        converge.entities { idle-time = 1s, plugins = "%s" }
        converge.http.origins = ["%s"]
        converge.partitions.count = %s
        %s
        """
            .formatted(members.plugins(), BrowserRelease.ORIGIN, isPartitioned ? 4 : 1, features);
    try (ReleasedNode one = ReleasedNode.start(release, members.config(1), settings);
        ReleasedNode two = ReleasedNode.start(release, members.config(2), settings);
        ReleasedNode three = ReleasedNode.start(release, members.config(3), settings)) {
      work.run();
      System.out.println("done with " + List.of(one, two, three));
    }
  }

  /** Writes enough events for checkpoints; they leave the journals of nodes 1 and 3. */
  private void old() throws Exception {
    for (int i = 0; i < 120; i++) {
      int node = 1 + i % 3;
      post(node, "entities/cart/old", "{'command':'add','item':'tea-N','quantity':2}");
      post(node, "entities/profile/old", "{'command':'patch','fields':{'name':'Ada','n':N}}");
      post(
          node,
          "entities/ledger/old",
          "{'command':'posted','account':'cash-N','amount':1.25,'day':'2027-01-0N'}");
    }
    awaitFinal(List.of("cart/old", "profile/old", "ledger/old"));
    // When they leave memory they are given checkpoints.
    Members.await(
        "all are out of memory", () -> members.isIdle(1) && members.isIdle(2) && members.isIdle(3));
  }

  private void everything() throws Exception {
    post(1, "entities/cart/both", "{'command':'add','item':'tea','quantity':3}");
    post(1, "entities/cart/open", "{'command':'add','item':'tea','quantity':3}");
    post(1, "entities/profile/deleted", "{'command':'patch','fields':{'name':'Ada'}}");
    post(1, "entities/cart/erased", "{'command':'add','item':'secret'}");
    post(2, "entities/cart/%E2%82%AC%20%F0%9F%98%80", "{'command':'add','item':'café'}");
    post(1, "data/orset", "{'type':'orset','op':'add','element':'first'}");
    post(1, "data/removed", "{'type':'gcounter','op':'increment'}");
    members.addOnce(1);
    awaitFinal(List.of("cart/both", "cart/open", "profile/deleted", "cart/erased"));
    Members.await("all have the set", () -> get(3, "data/orset").toString().contains("first"));

    post(3, "faults/partition", "{'from':['node-1','node-2']}");
    for (int node : new int[] {1, 3}) {
      for (String operation : OPERATIONS) {
        post(node, "data/" + operation.split("'")[3], operation);
      }
      post(node, "entities/ledger/both", "{'command':'closed','account':'N'}");
      post(node, "entities/text/both", "{'command':'splice','index':0,'text':'N 😀 '}");
      post(node, "entities/list/both", "{'command':'splice','index':0,'elements':[N]}");
      post(node, "entities/value/both", "{'command':'do','op':'add','type':'orset','element':N}");
      post(
          node,
          "entities/profile/edited",
          "{'command':'edit','edits':[{'op':'increment','path':'visits','value':N}]}");
      post(node, "entities/counter/both", "{'command':'increment','by':N}");
      post(node, "entities/cart/both", "{'command':'remove','item':'tea'}");
      post(node, "entities/cart/both", "{'command':'add','item':'tea','quantity':N}");
      for (String type :
          List.of("contract/open", "contract/decided", "note/both", "profile/both")) {
        post(node, "entities/" + type, "{'command':'patch','fields':{'by':N,'only-N':'\\u00e9'}}");
      }
    }
    post(1, "entities/cart/open", "{'command':'add','item':'milk'}");
    post(3, "entities/cart/open", "{'command':'checkout'}");
    post(1, "entities/profile/deleted", "{'command':'patch','fields':{'name':'Eva'}}");
    post(3, "entities/profile/deleted", "{'command':'delete'}");
    members.http(3).delete("/v1/faults").expectSuccess();
    members.http(2).delete("/v1/data/removed").expectSuccess();

    Members.await("three conflicts", () -> get(2, "conflicts").at("/body/conflicts").size() == 3);
    decide();
    post(2, "entities/cart/erased/erase", "{'reason':'asked for'}");
    String piece = "Once more: 😀. ".repeat(20_000);
    for (int i = 0; i < 8; i++) {
      post(
          1 + i % 3,
          "data/large",
          "{'type':'lwwmap','op':'put','field':'" + i + "','value':'" + piece + "'}");
    }
  }

  private void decide() {
    for (JsonNode conflict : members.http(2).get("/v1/conflicts").body().path("conflicts")) {
      if (conflict.path("entity").asText().equals("decided")) {
        String side = conflict.at("/sides/1/side").asText();
        post(2, "conflicts/" + conflict.path("id").asText(), "{'choose':'" + side + "'}");
      }
    }
  }

  private void awaitFinal(List<String> entities) throws Exception {
    for (String entity : entities) {
      Members.await(
          entity + " is final and the same everywhere",
          () -> {
            JsonNode first = get(1, "entities/" + entity);
            return first.at("/body/final").asBoolean()
                && first.equals(get(2, "entities/" + entity))
                && first.equals(get(3, "entities/" + entity));
          });
    }
  }

  private JsonNode get(int node, String path) {
    return Answers.of(members.http(node), "/v1/" + path);
  }

  private void post(int node, String path, String body) {
    String text = body.replace("'N'", "'" + node + "'").replace("N", "" + node).replace('\'', '"');
    members.http(node).postText("/v1/" + path, text).expectSuccess();
  }

  private void record(Features features) throws Exception {
    awaitFinal(ENTITIES);
    List<String> paths =
        new ArrayList<>(List.of("entities/cart", "conflicts", "data", "feed?limit=20"));
    for (String entity : ENTITIES) {
      paths.add("entities/" + entity);
      paths.add("entities/" + entity + "/history?limit=20");
    }
    paths.add("entities/cart/erased");
    paths.addAll(features.paths(members.http(2)));
    // The page stops short of the end, where the pending timer adds events.
    String cursor = members.http(2).get("/v1/feed?limit=390").body().path("next").asText();
    int rest = members.http(2).get("/v1/feed?from=" + cursor).body().path("events").size();
    paths.add("feed?limit=" + (rest - 1) + "&from=" + cursor);
    for (JsonNode key : get(1, "data").at("/body/keys")) {
      paths.add("data/" + key.path("key").asText());
    }
    List<String> answers = new ArrayList<>();
    for (String path : paths) {
      boolean compacted = path.equals("feed?limit=20") || path.contains("/old/history");
      Members.await(
          "the same at all nodes: " + path,
          () ->
              get(1, path).equals(get(3, path))
                  && (compacted || get(1, path).equals(get(2, path))));
      answers.add(
          RecordedAnswers.record(
              members.http(1), path, compacted ? List.of(1, 3) : List.of(1, 2, 3)));
      if (compacted) {
        answers.add(RecordedAnswers.record(members.http(2), path, List.of(2)));
      }
    }
    RecordedAnswers.write(release, answers);
    if (!isPartitioned) {
      Files.write(release.file("cart.history"), members.bytes(1, "/v1/entities/cart/both/export"));
    }
  }
}
