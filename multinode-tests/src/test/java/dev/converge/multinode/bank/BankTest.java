package dev.converge.multinode.bank;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.converge.edge.client.EdgeConfig;
import dev.converge.multinode.MultiNode;
import dev.converge.multinode.MultiNodeTest;
import dev.converge.multinode.NodeContext;
import dev.converge.multinode.suite.ConvergeTestNode;
import dev.converge.multinode.suite.JsonHttp;
import dev.converge.node.backup.BackupContents;
import dev.converge.node.config.ConfigLoader;
import dev.converge.node.features.OfflineRestore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Transfers among 100 accounts keep the sum in every view of a loaded device, every page of the
 * feed and every backup, and each counts once at every node. A seed fixes the transfers and the
 * victims, but not the timing.
 */
@Tag("full")
@MultiNodeTest(
    nodes = {"node-1", "node-2", "node-3"},
    startedLater = {"node-1", "node-2", "node-3"},
    node = ConvergeTestNode.class,
    config = "converge { node.drain-time = 0s, entities { retention = 1h, idle-time = 2s } }")
class BankTest {
  static final Duration LIMIT = Duration.ofSeconds(Integer.getInteger("converge.limit", 120));
  private static final long SEED = Long.getLong("converge.seed", 1);

  /** Fewer would leave too few transfers around each fault. */
  private static final int LEAST = 400;

  private static final int TRANSFERS =
      Integer.getInteger("converge.transfers", Boolean.getBoolean("tests.full") ? 10_000 : LEAST);
  private static final int ROUNDS = 1 + TRANSFERS / 4_000;

  /** Enough transfers for the busy account to write a snapshot. */
  private static final int RUSH = 120;

  /** The transfers around one action. A round has 11 actions, and the restore up to 4. */
  private static final int LOAD = (TRANSFERS - RUSH * ROUNDS) / (11 * ROUNDS + 4);

  /** More than the retention. */
  private static final Duration AGE = Duration.ofMinutes(61);

  /** A node does not compact for this long after a joiner or a backup has copied its journal. */
  private static final Duration COMPACTION_PAUSE = Duration.ofMinutes(5);

  private static final String BUSY = "/v1/entities/counter/" + Books.BUSY.replace("/", "%2F");

  private final MultiNode group;
  private final List<String> names;
  private final List<String> urls;
  private final List<JsonHttp> nodes;
  private final Random random = new Random(SEED);
  private final Books books = new Books(new Random(SEED));
  private final Auditor auditor = new Auditor(new Random(SEED));
  private final List<Phone> phones = new ArrayList<>();
  private final List<Phone> writers = new ArrayList<>();
  private final Tellers tellers;
  private final Backups backups;
  private final Path folder;

  /** The nodes start in the past, since a restore dates its incarnation by the system clock. */
  private Duration offset = AGE.multipliedBy(-ROUNDS);

  private int resubmitted;

  BankTest(MultiNode group, @TempDir Path folder) {
    this.group = group;
    this.folder = folder;
    this.names = group.names();
    this.urls = names.stream().map(it -> "http://127.0.0.1:" + group.servicePort(it)).toList();
    this.nodes = urls.stream().map(JsonHttp::new).toList();
    this.tellers = new Tellers(books, nodes, writers);
    this.backups = new Backups(folder);
  }

  @Test
  void theSumNeverChangesAndEveryTransferCountsOnce() throws Exception {
    assertThat(TRANSFERS).as("converge.transfers").isGreaterThanOrEqualTo(LEAST);
    System.out.println(
        "Replay with -Dconverge.seed=" + SEED + " -Dconverge.transfers=" + TRANSFERS);
    try (tellers) {
      open();
      for (int round = 0; round < ROUNDS; round++) {
        compact();
        kill();
        partition();
        forceRetirement();
      }
      restore();
      phones.forEach(phone -> assertThat(phone.views()).as("views").isGreaterThan(10));
    } finally {
      phones.forEach(Phone::close);
    }
    phones.forEach(Phone::assertNoWrongView);
    backups.verifyAll();
    assertThat(auditor.transfers()).isEqualTo(TRANSFERS);
    System.out.printf(
        "%s transfers, %s retries, %s discarded executions, %s resubmitted, %s pages, %s views, %s%n",
        auditor.transfers(),
        tellers.retries(),
        auditor.duplicates(),
        resubmitted,
        auditor.pages(),
        phones.stream().mapToInt(Phone::views).sum(),
        backups);
  }

  private void open() {
    names.forEach(name -> group.setClock(name, offset));
    group.start(names.toArray(String[]::new));
    awaitMembers("at the start");
    books.deposits().forEach(deposit -> tellers.send(deposit, 0));
    settle("the deposits");
    writers.add(new Phone(device("socket"), urls));
    writers.add(new Phone(device("polling").httpOnly(), urls));
    phones.addAll(writers);
    phones.add(new Phone(device("reader"), urls));
    settle("the devices");
  }

  private EdgeConfig device(String name) {
    return EdgeConfig.in(folder.resolve(name).toFile()).device(name);
  }

  /** Kills a gateway, and backs it up while it catches up. */
  private void kill() {
    int victim = random.nextInt(names.size());
    writers.get(0).moveTo(victim);
    int retries = tellers.retries();
    tellers.during(
        LOAD,
        () -> {
          group.kill(names.get(victim));
          writers.get(0).roam();
        });
    tellers.during(LOAD, () -> group.start(names.get(victim)));
    assertThat(tellers.retries()).isGreaterThan(retries);
    tellers.during(LOAD, () -> backups.take(urls.get(victim), null));
    settle("a kill");
  }

  /** Both sides execute some of the same transfers, from callers and from a device. */
  private void partition() {
    int alone = random.nextInt(names.size());
    int other = (alone + 1) % names.size();
    Phone offline = writers.get(0);
    Phone crossing = writers.get(1);
    crossing.moveTo(alone);
    offline.goOffline();
    tellers.during(LOAD, () -> isolate(alone));
    Transfer twice = books.next();
    tellers.attempt(twice, alone).expectSuccess();
    tellers.attempt(twice, other).expectSuccess();
    assertThat(offline.queued()).isPositive();
    tellers.during(
        LOAD,
        () -> {
          crossing.moveTo(other);
          offline.moveTo(alone);
        });
    int duplicates = auditor.duplicates();
    tellers.during(LOAD, group::heal);
    settle("a network partition");
    assertThat(auditor.duplicates()).isGreaterThan(duplicates);
  }

  private void isolate(int node) {
    group.cut(List.of(names.get(node)), othersThan(node));
  }

  private List<String> othersThan(int node) {
    return names.stream().filter(name -> !name.equals(names.get(node))).toList();
  }

  /** One node retires the other two, which return with batches that only they have. */
  private void forceRetirement() {
    int survivor = random.nextInt(names.size());
    int second = (survivor + 1) % names.size();
    int third = (survivor + 2) % names.size();
    Set<String> former = auditor.replicas();
    writers.get(0).moveTo(second);
    writers.get(1).moveTo(third);
    Phone reader = phones.get(2);
    reader.moveTo(second);
    tellers.during(LOAD, () -> List.of(second, third).forEach(this::isolate));
    List<Transfer> lone = new ArrayList<>();
    for (int i = 0; i < LOAD / 4; i++) {
      lone.add(books.next());
      tellers.attempt(lone.get(i), i % 2 == 0 ? second : third).expectSuccess();
    }
    // The survivor lacks what this device has seen, and shortens its sync cursor.
    await("a device at an isolated node", () -> reader.assertShowsWhatIsAt(nodes.get(second)));
    reader.moveTo(survivor);
    Map<String, ?> request = Map.of("replicas", othersThan(survivor), "force", true);
    tellers.during(
        LOAD,
        () -> {
          await(
              "the forced retirement",
              () -> nodes.get(survivor).post("/v1/replicas/retire", request).expectSuccess());
          // Its writes now come from the device and from the retired node.
          writers.get(0).moveTo(survivor);
        });
    tellers.during(LOAD, group::heal);
    settle("a forced retirement");
    phones.forEach(Phone::roam);
    for (Transfer transfer : lone) {
      assertThat(auditor.originOf(transfer)).as("the writer of %s", transfer).isNotIn(former);
    }
    resubmitted += lone.size();
  }

  /** A device is offline for longer than the retention. */
  private void compact() {
    books.rush(RUSH);
    tellers.during(RUSH, () -> {});
    settle("a rush");
    // An entity that leaves memory writes a snapshot of the events that it has seen become stable.
    nodes.forEach(node -> node.get(BUSY).expectSuccess());
    awaitEviction();
    long known = eventsOfBusyAccount(nodes.get(0));
    writers.get(1).goOffline();
    offset = offset.plus(AGE);
    names.forEach(name -> group.setClock(name, offset));
    awaitMembers("after an hour");
    tellers.during(LOAD, () -> {});
    for (JsonHttp node : nodes) {
      group.await(
          "compaction", LIMIT.plus(COMPACTION_PAUSE), () -> compactedEvents(node) > known / 2);
    }
    assertThat(writers.get(1).queued()).isPositive();
    Instant until = Instant.now().plus(offset);
    writers.get(1).goOnline();
    int source = random.nextInt(names.size());
    tellers.during(LOAD, () -> backups.take(urls.get(source), until));
    settle("compaction");
  }

  private void awaitEviction() {
    for (JsonHttp node : nodes) {
      await(
          "the accounts have left memory",
          () ->
              assertThat(node.exchange("GET", "/metrics", "").body().lines())
                  .filteredOn(line -> line.matches("converge_entities_live[{ ].*"))
                  .isNotEmpty()
                  .allMatch(line -> line.matches(".* 0(\\.0)?")));
    }
  }

  /** Returns the number of the busy account's events that are no longer in a node's journal. */
  private static long compactedEvents(JsonHttp node) throws Exception {
    long events = eventsOfBusyAccount(node);
    String export = node.exchange("GET", BUSY + "/export", "").body();
    assertThat(export).contains("\"dot\"");
    return events - export.lines().filter(line -> line.contains("\"dot\"")).count();
  }

  private static long eventsOfBusyAccount(JsonHttp node) {
    JsonNode version = node.get(BUSY).expectSuccess().body().path("version");
    return version.valueStream().mapToLong(JsonNode::asLong).sum();
  }

  /** All disks are lost. Devices send again what the backup lacks, and so do the callers. */
  private void restore() {
    int first = books.count();
    int source = random.nextInt(names.size());
    AtomicReference<Path> backup = new AtomicReference<>();
    tellers.during(LOAD, () -> backup.set(backups.take(urls.get(source), null)));
    tellers.during(LOAD, () -> {});
    await(
        "the devices' writes are acknowledged",
        () -> assertThat(writers).allMatch(it -> it.queued() == 0));
    String file = String.valueOf(backup.get());
    tellers.during(
        TRANSFERS - books.count(),
        () -> {
          group.runOnAll(BankTest::loseDisk);
          group.runOn(names.get(0), node -> restoreFrom(node, Path.of(file)));
          group.runOn(othersThan(0), node -> node.node(ConvergeTestNode.class).start(node));
        });
    tellers.repeatFrom(first);
    settle("a restore");
  }

  private static void loseDisk(NodeContext node) throws Exception {
    node.node(ConvergeTestNode.class).stop();
    Files.move(node.dataFolder(), node.dataFolder().resolveSibling(node.name() + "-lost"));
  }

  private static void restoreFrom(NodeContext node, Path backup) throws Exception {
    Path config = node.dataFolder().resolveSibling(node.name() + ".conf");
    OfflineRestore.run(
        ConfigLoader.load(config).node(), backup, BackupContents.check(backup), null);
    node.node(ConvergeTestNode.class).start(node);
  }

  /** Waits until every node, every device and the feed have each transfer exactly once. */
  private void settle(String after) {
    phones.forEach(Phone::assertNoWrongView);
    Map<String, Long> expected = books.balances();
    for (int i = 0; i < nodes.size(); i++) {
      int node = i;
      await(
          "the balances after " + after,
          () -> Books.assertEqual(names.get(node), Books.read(nodes.get(node)), expected));
    }
    awaitMembers("after " + after);
    phones.forEach(phone -> await("a device after " + after, () -> phone.assertShows(expected)));
    JsonHttp node = nodes.get(auditor.pages() % nodes.size());
    await("the feed after " + after, () -> auditor.follow(node, expected));
    auditor.assertNoWrongPage();
    phones.forEach(Phone::assertNoWrongView);
    System.out.println(Instant.now() + ": " + books.count() + " transfers after " + after);
  }

  private void awaitMembers(String when) {
    for (JsonHttp node : nodes) {
      await(
          "three members that accept writes " + when,
          () -> {
            assertThat(
                    node.get("/health/ready").expectSuccess().body().path("unavailablePartitions"))
                .isEmpty();
            JsonNode replicas = node.get("/v1/replicas").expectSuccess().body();
            assertThat(replicas.path("refusesWrites").isNull()).as("%s", replicas).isTrue();
            assertThat(replicas.path("members")).hasSize(names.size());
          });
    }
  }

  private interface Check {
    void run() throws Exception;
  }

  /** Repeats a check until it does not throw. */
  private void await(String what, Check check) {
    group.await(
        what,
        LIMIT,
        () -> {
          check.run();
          return true;
        });
  }
}
