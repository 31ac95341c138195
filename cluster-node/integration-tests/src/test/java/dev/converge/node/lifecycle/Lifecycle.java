package dev.converge.node.lifecycle;

import static dev.converge.node.lifecycle.ClockedCluster.json;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import dev.converge.node.NodeInternals;
import dev.converge.node.Suspensions;
import dev.converge.node.config.DatabaseConfig;
import dev.converge.node.lifecycle.ClockedCluster.Deployment;
import dev.converge.node.lifecycle.TroubledDevice.Trouble;
import dev.converge.node.testing.Desk;
import dev.converge.node.testing.Requests.Response;
import dev.converge.node.testing.Waits;
import dev.converge.replica.membership.loss.BootId;
import dev.converge.replica.membership.suspension.Handover;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Ninety days of a three-node cluster, drawn from a seed. After every step each running node must
 * show what the {@link Oracle} says. To cover a new feature, add a step to {@link #season}.
 */
final class Lifecycle implements AutoCloseable {
  /** The opt-out under which a reboot loses the last commits. */
  static final DatabaseConfig UNFLUSHED =
      new DatabaseConfig(DatabaseConfig.Kind.SQLITE, "", "", "", DatabaseConfig.Durability.PROCESS);

  /** Enough events for an entity to write a checkpoint when its node stops. */
  private static final int BURST = 110;

  /** Enough bursts for an entity's events to exceed the most memory that it gets for them. */
  private static final int BURSTS_BEYOND_MEMORY = 100;

  private static final List<Duration> ABSENCES =
      List.of(
          Duration.ofMinutes(5),
          Duration.ofMinutes(72),
          Duration.ofDays(1),
          Duration.ofDays(8),
          Duration.ofDays(29),
          Duration.ofDays(36),
          Duration.ofDays(60));

  static final Supplier<DatabaseConfig> SQLITE = () -> DatabaseConfig.DEFAULT;

  private interface Action {
    void run() throws Exception;
  }

  private record Step(String name, Action action) {}

  private final Path folder;
  private final Supplier<DatabaseConfig> databases;
  private final Random random;
  private final boolean hasBusyPartition;
  private final boolean hasReboot;
  private final boolean hasSite;
  private final TestClock clock = TestClock.inThePast();
  private final long began = clock.wallMillis();
  private final Oracle oracle = new Oracle();
  private final Accounts accounts;
  private final ClockedCluster cluster;
  private final Workload workload;
  private final Consumers consumers;
  private final Reminders reminders;
  private final Tickets tickets;
  private final TeamJobs jobs;
  private final OfflineAuthors authors;
  private final Site site;
  private final Optional<Stocks> stocks;
  private final Shares shares;
  private final int[] versions = new int[3];
  private final List<String> log = new ArrayList<>();
  private @Nullable TroubledDevice troubled;
  private Optional<LastingActors> actors;
  private Config replicaSettings = ConfigFactory.empty();

  Lifecycle(long seed, Path folder, Supplier<DatabaseConfig> databases) throws Exception {
    this.folder = folder;
    this.databases = databases;
    this.random = new Random(seed * 0x9E3779B97F4A7C15L);
    this.hasBusyPartition = seed % 3 == 0;
    this.hasReboot = seed % 3 == 2 && databases == SQLITE && BootId.read() != null;
    this.hasSite = seed % 3 == 1;
    if (hasSite) {
      Site.assumeInstalled();
    }
    this.accounts = new Accounts(folder);
    // Only a node that does not flush checks for lost commits after a reboot.
    Supplier<DatabaseConfig> own = hasReboot ? () -> UNFLUSHED : databases;
    this.cluster = new ClockedCluster(folder, versions.length, clock, own, accounts);
    this.workload = new Workload(random, oracle);
    // The 11,000 events of a busy partition are posted one after the other, which takes minutes.
    boolean hasWebhook = !hasBusyPartition || Boolean.getBoolean("tests.full");
    this.consumers = new Consumers(cluster, folder, hasWebhook);
    this.reminders = new Reminders(cluster, clock);
    this.tickets = new Tickets(cluster, clock);
    this.jobs = new TeamJobs(cluster);
    this.authors = new OfflineAuthors(cluster, clock, oracle, workload, random, this::acknowledged);
    this.site = new Site(cluster, clock, folder);
    // Some runs have none, and so stay below the cluster format version that it needs.
    this.stocks = hasBusyPartition ? Optional.empty() : Optional.of(new Stocks(cluster));
    this.shares = new Shares(cluster);
    this.actors = Optional.of(new LastingActors(cluster));
  }

  /** Makes each of the three nodes a region of two workers. */
  void useRegions() {
    cluster.useRegions();
    actors = Optional.empty(); // a worker starts its actors itself
  }

  /** Returns the steps so far, one on each line. */
  String log() {
    return String.join("\n", log);
  }

  /** Returns the numbers that show how much a run covered. */
  String summary() {
    return "%s days, %s steps, %s acknowledged writes, %s held, %s"
        .formatted(
            day(),
            log.size(),
            oracle.everything().cardinality(),
            authors.held(),
            authors.batches());
  }

  void run() throws Exception {
    int early = random.nextInt(3) == 0 ? 1 + random.nextInt(Ledgers.NEWEST - 1) : 0;
    take(new Step("start", this::begin));
    if (hasSite) {
      take(new Step("a site loses its uplink", site::leave));
    }
    troubled = new TroubledDevice(cluster, clock, oracle, random, this::acknowledged);
    take(new Step("deploy version " + early, () -> deploy(early)));
    take(
        new Step(
            "a device leaves for 60 days",
            () -> authors.deviceLeaves(anyNode(), Duration.ofDays(60))));
    play(season(), 38);
    take(new Step("compaction", () -> compaction(early == 0)));
    take(new Step("tickets have expired", tickets::afterExpiry));
    List<Step> later = season();
    later.add(new Step("deploy version " + Ledgers.NEWEST, () -> deploy(Ledgers.NEWEST)));
    later.add(new Step("erasure", this::erase));
    if (hasReboot) {
      later.add(new Step("a reboot during an outage", this::reboot));
    }
    if (hasBusyPartition) {
      later.add(new Step("busy partition", () -> partition(BURSTS_BEYOND_MEMORY)));
    }
    later.add(
        random.nextBoolean()
            ? new Step("backup and restore", this::restore)
            : new Step("a disk is lost", this::loseDisk));
    if (random.nextBoolean()) {
      int between = early + random.nextInt(Ledgers.NEWEST - early);
      take(new Step("deploy version " + between, () -> deploy(between)));
    }
    play(later, 90);
    while (authors.nextReturn() != Long.MAX_VALUE) {
      passUntil(authors.nextReturn());
    }
    take(new Step("tickets are purged", tickets::afterPurge));
    take(new Step("users return after ninety days", jobs::devicesReturn));
    take(new Step("a till returns after ninety days", shares::tillReturns));
    if (hasSite) {
      take(new Step("the site's uplink returns", site::comeBack));
    }
    if (hasReboot) {
      take(new Step("a node is suspended", this::suspension));
      take(new Step("a node returns with a tail", this::tail));
      take(new Step("a node is released", this::release));
    }
    take(new Step("end", this::end));
    take(new Step("a read model begins during writes", this::newReadModel));
    take(new Step("export and import", this::exportAndImport));
    log.add("day " + day() + ": the stock is sold out");
    shares.sellOut();
  }

  /** Returns the steps of ordinary operation. */
  private List<Step> season() {
    List<Step> steps = new ArrayList<>();
    for (int i = 0; i < 2; i++) {
      Duration device = workload.pick(ABSENCES);
      Duration client = workload.pick(ABSENCES);
      steps.add(new Step("a device leaves for " + device, () -> deviceLeaves(device)));
      steps.add(new Step("a client leaves for " + client, () -> clientLeaves(client)));
    }
    for (int i = 0; i < 2; i++) {
      Trouble trouble = workload.pick(List.of(Trouble.values()));
      steps.add(new Step("a device meets " + trouble, () -> troubled().meet(trouble)));
    }
    steps.add(new Step("burst", () -> burst(anyNode(), anyEntity(oracle.everything()))));
    steps.add(new Step("the hook fails", () -> consumers.failFor("b")));
    steps.add(
        random.nextBoolean()
            ? new Step("outage", this::outage)
            : new Step("partition", () -> partition(0)));
    return steps;
  }

  private void play(List<Step> steps, int lastDay) throws Exception {
    Collections.shuffle(steps, random);
    long end = began + Duration.ofDays(lastDay).toMillis();
    for (int left = steps.size(); left > 0; left--) {
      take(steps.get(left - 1));
      long now = clock.wallMillis();
      passUntil(now + (end - now) / left);
    }
  }

  private void take(Step step) throws Exception {
    log.add("day " + day() + ": " + step.name());
    step.action().run();
    actors.ifPresent(LastingActors::verify);
    stocks.ifPresent(Stocks::race);
    shares.sell();
    verify();
    tickets.verify();
    consumers.follow(anyNode());
  }

  private long day() {
    return Duration.ofMillis(clock.wallMillis() - began).toDays();
  }

  /** Lets time pass; offline authors come back when they are due. */
  private void passUntil(long end) throws Exception {
    while (authors.nextReturn() <= end) {
      pass(authors.nextReturn());
      take(new Step("an offline author returns", () -> authors.returnNext(anyNode())));
    }
    pass(end);
  }

  private void pass(long end) {
    cluster.pass(Duration.ofMillis(Math.max(0, end - clock.wallMillis())));
  }

  private void begin() {
    cluster.start(deployment(0), 0, 1, 2);
    for (String entity : everyEntity()) {
      write(anyNode(), entity, workload.addition(entity, 0), oracle.everything());
      cluster.replicate();
    }
    // The first batch raises the format version, for which all nodes must be reachable.
    batch(anyNode(), oracle.everything());
    cluster.replicate();
    List<String> busy =
        List.of("cart/a", "contract/a", "offer/a", "note/a", "counter/a", "ledger/a");
    // The batch may have deleted the note.
    workload.writable(busy, oracle.everything()).forEach(entity -> burst(anyNode(), entity));
    jobs.begin(BURST);
    tickets.begin();
    stocks.ifPresent(it -> it.begin(BURST));
    shares.begin(BURST);
    deliverEverything();
    // Checkpoints cover only what has left memory, and the first ones are needed for compaction.
    for (int node : cluster.running()) {
      everyEntity().forEach(entity -> cluster.read(node, entity));
      jobs.load(node);
      cluster.awaitRelease(node);
    }
  }

  private void deviceLeaves(Duration time) {
    authors.deviceLeaves(anyNode(), time);
    reminders.arm(time);
    traffic();
  }

  private void clientLeaves(Duration time) {
    authors.clientLeaves(anyNode(), time);
    traffic();
  }

  private void traffic() {
    for (int i = 0; i < 8; i++) {
      write(anyNode(), oracle.everything());
      cluster.replicate();
    }
    batch(anyNode(), oracle.everything());
    cluster.replicate();
  }

  private void burst(int node, String entity) {
    burst(node, entity, oracle.everything());
    cluster.replicate();
  }

  private void burst(int node, String entity, BitSet seen) {
    List<JsonNode> commands =
        Stream.generate(() -> workload.addition(entity, versions[node])).limit(BURST).toList();
    cluster.writeAll(node, entity, commands);
    commands.forEach(command -> acknowledged(node, entity, command, seen));
  }

  /** Replaces the nodes one by one, while old and new code take writes side by side. */
  private void deploy(int version) {
    List<Integer> order = new ArrayList<>(cluster.running());
    Collections.shuffle(order, random);
    consumers.recordsStored();
    for (int node : order) {
      restartAs(node, version);
      if (node == order.get(0)) {
        burst(node, workload.pick(workload.writable(Workload.LEDGERS, oracle.everything())));
      }
      traffic();
    }
  }

  private void restartAs(int node, int version) {
    // Reading final events makes the node write checkpoints of them when it stops.
    cluster.settle();
    oracle.entities().forEach(entity -> cluster.read(node, entity));
    jobs.load(node);
    cluster.stop(node);
    versions[node] = version;
    cluster.start(deployment(version), node);
  }

  /** Offline authors return afterwards, since no write can be refused while a node is down. */
  private void outage() {
    int node = anyNode();
    cluster.stop(node);
    String reminder = reminders.arm(Duration.ofMinutes(30));
    traffic();
    cluster.pass(Duration.ofHours(1 + random.nextInt(72)));
    reminders.awaitArmedNotice(reminder);
    reminders.verifyRings();
    traffic();
    cluster.start(deployment(versions[node]), node);
  }

  /** The first node keeps its incarnation, for the reason given at {@link #loseDisk}. */
  private void reboot() throws Exception {
    int node = 1 + random.nextInt(2);
    int absent = (node + 1 + random.nextInt(2)) % versions.length;
    cluster.stop(absent);
    traffic();
    cluster.stop(node);
    for (Path journal : Reboot.journalFolders(cluster.dataFolder(node))) {
      Reboot.imitate(journal);
    }
    cluster.start(deployment(versions[node]), node);
    traffic();
    cluster.start(deployment(versions[absent]), absent);
    cluster.settle();
  }

  /** Comes last, because the oracle could not tell which network partitions leave a tail. */
  private void suspension() {
    deliverEverything();
    consumers.allowRepeats();
    replicaSettings = ConfigFactory.parseString("converge.replicas.suspend-after = 10s");
    cluster.restartEndedNodes();
    cluster.running().forEach(node -> restartAs(node, versions[node]));
    Suspensions.awaitConsent(cluster);
    cluster.stop(2);
    traffic();
    cluster
        .write(
            0,
            "counter/unrelated?write=final&timeout=60s",
            ClockedCluster.json("{'command':'increment'}"))
        .expect(200);
    consumers.verify(0, oracle.ledgerReferences());
    stocks.ifPresent(Stocks::race);
    cluster.pass(Duration.ofDays(2));
    traffic();
    cluster.start(deployment(versions[2]), 2);
  }

  /** Only the isolated node writes, so the later positions of its events change no state. */
  private void tail() {
    deliverEverything();
    consumers.allowRepeats();
    cluster.node(2).faults().cut(Set.of(cluster.name(0), cluster.name(1)));
    for (int i = 0; i < 8; i++) {
      write(2, oracle.everything());
    }
    batch(2, oracle.everything());
    cluster.write(2, "counter/unrelated", json("{'command':'increment'}")).expect(200);
    Waits.await("the suspension")
        .until(() ->
            NodeInternals.partitions(cluster.node(0)).open().stream()
                .noneMatch(it -> it.replicas().suspended().isEmpty()));
    cluster.node(2).faults().heal();
    Waits.await("a return with the same journal")
        .ignoreExceptions()
        .until(() ->
            cluster.node(2).isReady()
                && NodeInternals.partitions(cluster.node(2)).open().stream()
                    .anyMatch(it -> !Handover.removedTailsOf(it.database()).isEmpty())
                && NodeInternals.partitions(cluster.node(0)).open().stream()
                    .noneMatch(it -> it.replicas().hasPendingTail()));
  }

  /** The others compact what the absent node lacks, so it returns on a copy. */
  private void release() {
    deliverEverything();
    consumers.allowRepeats();
    replicaSettings =
        ConfigFactory.parseString("converge.replicas.release-after = 10s")
            .withFallback(replicaSettings);
    restartAs(0, versions[0]);
    restartAs(1, versions[1]);
    cluster.stop(2);
    traffic();
    cluster.writeAll(
        0, "counter/missed", Collections.nCopies(BURST, json("{'command':'increment'}")));
    Waits.await("the release")
        .until(() -> cluster.get(0, "/v1/replicas").body().findValue("released") != null);
    cluster.read(0, "counter/missed");
    cluster.awaitRelease(0);
    restartAs(0, versions[0]);
    // The compaction below would overtake a reader of the feed that is still before these events.
    cluster
        .write(0, "counter/unrelated?write=final&timeout=60s", json("{'command':'increment'}"))
        .expect(200);
    consumers.follow(0);
    tickets.verify();
    cluster.pass(Duration.ofDays(12));
    cluster.awaitCompaction(0, "counter/missed");
    traffic();
    cluster.start(deployment(versions[2]), 2);
    new Operator(cluster).awaitCount(2, "missed", BURST);
  }

  private void partition(int bursts) {
    int alone = anyNode();
    int other = (alone + 1) % versions.length;
    int third = (alone + 2) % versions.length;
    reminders.arm(Duration.ofMinutes(1));
    cluster.node(alone).faults().cut(Set.of(cluster.name(other), cluster.name(third)));
    for (int node : List.of(other, third)) {
      cluster.node(node).faults().cut(Set.of(cluster.name(alone)));
    }
    clock.advance(Duration.ofMinutes(1));
    BitSet minority = oracle.everything();
    BitSet majority = oracle.everything();
    for (int i = 0; i < 8; i++) {
      write(alone, minority);
      write(other, majority);
    }
    batch(alone, minority);
    batch(other, majority);
    for (int i = 0; i < bursts; i++) {
      write(alone, "ledger/a", workload.addition("ledger/a", versions[alone]), minority);
      burst(other, "ledger/a", majority);
    }
    reminders.verifyRings(); // both sides fire
    cluster.running().forEach(node -> cluster.node(node).faults().heal());
    cluster.replicate();
  }

  private void compaction(boolean withLedger) {
    cluster.awaitCompaction("cart/a");
    stocks.ifPresent(it -> cluster.awaitCompaction(Stocks.ENTITY));
    cluster.awaitCompaction(Shares.ENTITY);
    if (withLedger) {
      cluster.awaitCompaction("ledger/a");
    }
    for (String type : List.of("cart", "ledger")) {
      new StatesReader(cluster, type).verify(0, oracle.states(type, versions[0]));
    }
    jobs.awaitCompaction();
    jobs.withdrawAccess();
  }

  /** The writes follow the first states, and must arrive as events, even at another node. */
  private void newReadModel() {
    StatesReader reader = new StatesReader(cluster, "ledger");
    reader.begin(0);
    for (int round = 0; round < 6; round++) {
      for (String ledger : workload.writable(Workload.LEDGERS, oracle.everything())) {
        write(1, ledger, workload.addition(ledger, versions[1]), oracle.everything());
      }
    }
    cluster.settle();
    // The first reader stores the results of its folds, and the second gets only those.
    reader.copy(1).verify(2, oracle.states("ledger", versions[2]));
    reader.verify(2, oracle.states("ledger", versions[2]));
  }

  private void exportAndImport() throws IOException {
    try (ClockedCluster target = new ClockedCluster(folder.resolve("copy"), 1, clock, databases)) {
      target.start(Deployment.BUILT_IN, 0);
      Transfer.verify(
          cluster,
          target,
          "contract",
          folder.resolve("contracts.csv"),
          oracle.states("contract", 0));
      Transfer.verify(
          cluster, target, "cart", folder.resolve("carts.jsonl"), oracle.states("cart", 0));
    }
  }

  private void erase() {
    String entity = workload.pick(List.of("ledger/b", "ledger/c", "note/a", "contract/b"));
    String path = "/v1/entities/" + entity + "/erase?write=3";
    cluster.post(anyNode(), path, json("{'reason':'requested'}"), "").expect(200);
    oracle.erase(entity);
  }

  private void restore() throws Exception {
    deliverEverything();
    consumers.allowRepeats();
    Path backup = cluster.backUp(anyNode());
    troubled().writeAfterBackup();
    cluster.restore(backup, deployment(versions[0]));
    troubled().catchUp();
  }

  /** The first node keeps its disk, since a restore dates its incarnation by the system clock. */
  private void loseDisk() {
    int node = 1 + random.nextInt(2);
    deliverEverything();
    consumers.allowRepeats();
    cluster.stop(node);
    cluster.wipe(node);
    cluster.start(deployment(versions[node]), node);
  }

  private void deliverEverything() {
    consumers.failFor("");
    cluster.settle();
    consumers.verify(anyNode(), oracle.ledgerReferences());
    reminders.verifyNotices();
  }

  private void end() {
    write(anyNode(), "ledger/a", workload.addition("ledger/a", versions[0]), oracle.everything());
    deliverEverything();
    consumers.verifyNewReader(anyNode());
    troubled().catchUp();
  }

  private TroubledDevice troubled() {
    return Objects.requireNonNull(troubled);
  }

  private void write(int node, BitSet seen) {
    String entity = anyEntity(seen);
    write(node, entity, workload.command(entity, versions[node]), seen);
  }

  private void write(int node, String entity, JsonNode command, BitSet seen) {
    cluster.write(node, entity, command).expect(200);
    acknowledged(node, entity, command, seen);
  }

  private void batch(int node, BitSet seen) {
    Map<String, JsonNode> commands = new LinkedHashMap<>();
    for (String entity : workload.related(workload.writable(everyEntity(), seen))) {
      commands.put(entity, workload.command(entity, versions[node]));
    }
    cluster.writeTogether(node, commands).expect(200);
    commands.forEach((entity, command) -> acknowledged(node, entity, command, seen));
  }

  private void acknowledged(int node, String entity, JsonNode command, BitSet seen) {
    boolean isReviewed =
        entity.startsWith("contract/")
            || (entity.startsWith("offer/") && versions[node] >= Ledgers.WITH_REVIEWED_OFFERS);
    oracle.acknowledged(entity, command, seen, clock.wallMillis(), isReviewed);
  }

  /** Compares every entity at every running node with the oracle. */
  private void verify() {
    cluster.replicate();
    for (int node : cluster.running()) {
      for (String entity : oracle.entities()) {
        String what = entity + " at " + cluster.name(node);
        Response response = cluster.read(node, entity);
        if (oracle.isErased(entity)) {
          assertThat(response.status()).as(what).isEqualTo(410);
          continue;
        }
        assertThat(response.body().path("state"))
            .as("%s: %s", what, response.body())
            .isEqualTo(oracle.state(entity, versions[node]));
        if (entity.startsWith("contract/") || entity.startsWith("offer/")) {
          JsonNode open =
              cluster.get(node, "/v1/entities/" + entity + "/conflicts").expect(200).body();
          assertThat(!open.path("conflicts").isEmpty())
              .as("open conflicts of %s", what)
              .isEqualTo(oracle.hasConflict(entity));
        }
      }
      IndexQueries.verify(cluster, node, oracle, versions[node]);
      jobs.verify(node, rules(versions[node]));
      site.verify(node);
    }
    reminders.verifyRings();
  }

  private Deployment deployment(int version) {
    Deployment ledgers = Ledgers.deployment(version, consumers::mail);
    return new Deployment(
        ledgers.offers(),
        node ->
            rules(version)
                .addTo(
                    Reminders.addTo(
                        IndexQueries.addTo(
                            ledgers
                                .types()
                                .apply(
                                    consumers.addWebhook(
                                        Stocks.addTo(Tickets.addTo(node))
                                            .host(Desk.TYPE)
                                            .settings(replicaSettings)))))));
  }

  private static TeamRules rules(int version) {
    return version == Ledgers.NEWEST ? TeamRules.SECOND : TeamRules.FIRST;
  }

  private int anyNode() {
    return workload.pick(cluster.running());
  }

  private String anyEntity(BitSet seen) {
    return workload.pick(workload.writable(everyEntity(), seen));
  }

  private static List<String> everyEntity() {
    return Stream.concat(Workload.SHARED.stream(), Workload.LEDGERS.stream()).toList();
  }

  @Override
  public void close() {
    if (troubled != null) {
      troubled.close();
    }
    actors.ifPresent(LastingActors::close);
    cluster.close();
    consumers.close();
    accounts.close();
  }
}
