package dev.converge.multinode.nemesis;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.converge.multinode.MultiNode;
import dev.converge.multinode.suite.ConvergeTestNode;
import dev.converge.node.backup.BackupContents;
import dev.converge.node.config.ConfigLoader;
import dev.converge.node.features.OfflineRestore;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * An operator's mistakes on real processes, with writes before, during and after each. One thread.
 */
final class Mistakes {
  private static final Duration LIMIT = Duration.ofMinutes(3);
  private static final Pattern REMEDY =
      Pattern.compile("'converge (?:rejoin|retire --force ([^']*))' on (this node|node-\\d)");

  enum Kind {
    STARTED_ALONE,
    EARLIER_COPY,
    MISSED_RESTORE,
    EMPTY_DISK,
    CLOCK_AHEAD,
    CLOCK_BEHIND,
    HANGING_DISK,
    TWO_COPIES,
    TWO_EMPTY_DISKS,
    CLONE,
    DELETED_LOG,
    OTHER_SETTINGS
  }

  private final MultiNode group;
  private final Random random;
  private final Path scratch;
  private final Map<String, List<Path>> copies = new HashMap<>();

  /** The acknowledged items, except those whose last copy the operator has destroyed. */
  private final Set<String> acknowledged = new TreeSet<>();

  private final Set<String> earlierAlarms = new TreeSet<>();
  private int count;

  Mistakes(MultiNode group, Random random, Path scratch) {
    this.group = group;
    this.random = random;
    this.scratch = scratch;
  }

  void make(Kind kind) throws Exception {
    String node = group.names().get(random.nextInt(group.names().size()));
    System.out.printf(Locale.ROOT, "%tT %s at %s%n", System.currentTimeMillis(), kind, node);
    write(group.names());
    switch (kind) {
      case STARTED_ALONE -> startAlone(node);
      case EARLIER_COPY -> putBack(node);
      case MISSED_RESTORE -> restoreWithout(node);
      case EMPTY_DISK -> replace(node);
      case CLOCK_AHEAD -> setClock(node, Duration.ofDays(40), "clock-ahead");
      case CLOCK_BEHIND -> setClock(node, Duration.ofDays(-40), "events-ahead");
      case HANGING_DISK -> hang(node);
      case TWO_COPIES -> putBackAllBut(node);
      case TWO_EMPTY_DISKS -> replaceAllBut(node);
      case CLONE -> swapInClone(node);
      case DELETED_LOG -> deleteLog(node);
      case OTHER_SETTINGS -> changeSettings(node);
    }
    write(group.names());
  }

  private void startAlone(String node) throws IOException {
    discard(node);
    Path marker = Files.createFile(ConvergeTestNode.withoutPeers(group.dataFolder(node)));
    group.start(node);
    write(List.of(node));
    stop(node);
    Files.delete(marker);
    group.start(node);
    awaitAlarm(node, "foreign-peer");
  }

  private void putBack(String node) throws IOException {
    stop(node);
    group.start(node);
    awaitFinalWrite(node);
    write(group.names());
    discard(node);
    List<Path> earlier = copies.get(node);
    copy(earlier.get(random.nextInt(earlier.size())), group.dataFolder(node));
    isolate(node);
    group.start(node);
    write(group.names());
    if (random.nextBoolean()) {
      awaitFinalWrite(without(node).get(0));
    }
    group.heal();
  }

  /** Restores two nodes from copies of different times, while the third has everything. */
  private void putBackAllBut(String spared) throws IOException {
    Map<String, Path> earlier = new HashMap<>();
    for (String node : without(spared)) {
      earlier.put(node, stop(node));
      group.start(node);
      group.names().forEach(this::awaitFinalWrite);
      write(group.names());
    }
    awaitFinalWrite(spared);
    group.names().forEach(group::kill);
    for (String node : without(spared)) {
      discard(node);
      copy(earlier.get(node), group.dataFolder(node));
    }
    group.start(without(spared).toArray(String[]::new));
    // A copy whose incarnation has ended since has no vote, and then nobody can be suspended.
    group.await(
        "the restored nodes suspend the third, or one of them has to join",
        LIMIT,
        () ->
            hasAlarm(without(spared).get(0), "member-suspended")
                || without(spared).stream().anyMatch(node -> hasAlarm(node, "joining")));
    write(without(spared));
    group.start(spared);
  }

  private void replaceAllBut(String spared) throws IOException {
    awaitFinalWrite(spared);
    if (random.nextBoolean()) {
      isolate(spared);
      awaitAlarm(without(spared).get(0), "member-suspended");
    }
    for (String node : without(spared)) {
      discard(node);
    }
    group.heal();
    group.start(group.names().toArray(String[]::new));
    awaitAlarm(spared, "majority-lost");
  }

  /** Runs a copy of a node in its place, and then the original again. */
  private void swapInClone(String node) throws IOException {
    Path original = stop(node);
    group.start(node);
    awaitFinalWrite(node);
    write(group.names());
    awaitFinalWrite(node);
    discard(node);
    copy(original, group.dataFolder(node));
    group.start(node);
  }

  private void deleteLog(String node) throws IOException {
    stop(node);
    group.start(node);
    awaitFinalWrite(node);
    isolate(node);
    Path witness = group.dataFolder(node).resolve("commits/" + node + ".txt");
    group.await("the first record of commits", LIMIT, () -> Files.exists(witness));
    String before = Files.readString(witness);
    write(List.of(node));
    group.await("a record of commits", LIMIT, () -> !Files.readString(witness).equals(before));
    group.kill(node);
    Files.delete(group.dataFolder(node).resolve("journal.db-wal"));
    group.start(node);
    awaitAlarm(node, "lost-commits");
    group.heal();
  }

  /** Gives a node other settings until this mistake is next made. */
  private void changeSettings(String node) throws IOException {
    List<String> settings =
        List.of(
            "entities.promise-interval = 3s",
            "database.durability = process",
            "replicas.suspend-after = 20s");
    group.terminate(node);
    Files.writeString(
        ConvergeTestNode.ownSettings(group.dataFolder(node)),
        "converge." + settings.get(random.nextInt(settings.size())));
    group.start(node);
  }

  private void restoreWithout(String missed) throws Exception {
    String at = without(missed).get(0);
    awaitFinalWrite(at);
    Path backup = scratch.resolve("backup-" + count++);
    Set<String> backedUp = items(at);
    try (InputStream in = URI.create(url(at, "/v1/backup")).toURL().openStream()) {
      Files.copy(in, backup);
    }
    write(group.names());
    stop(missed);
    for (String node : without(missed)) {
      discard(node);
    }
    acknowledged.retainAll(backedUp);
    Path config = group.dataFolder(at).resolveSibling(at + ".conf");
    OfflineRestore.run(
        ConfigLoader.load(config).node(), backup, BackupContents.check(backup), null);
    group.start(without(missed).toArray(String[]::new));
    without(missed).forEach(this::awaitFinalWrite);
    group.start(missed);
    awaitAlarm(missed, "foreign-peer");
    awaitAlarm(at, "foreign-peer");
  }

  private void replace(String node) throws IOException {
    isolate(node);
    write(List.of(node));
    discard(node);
    // The new machine has the template's settings, without which an empty node is ready.
    Files.deleteIfExists(ConvergeTestNode.ownSettings(group.dataFolder(node)));
    group.start(node);
    awaitAlarm(node, "joining");
    assertThat(get(node, "/health/ready").status())
        .as("an empty node without peers")
        .isEqualTo(503);
    group.heal();
  }

  private void setClock(String node, Duration offset, String alarm) throws IOException {
    if (random.nextBoolean()) {
      stop(node);
    }
    group.setClock(node, offset);
    group.start(node);
    write(group.names());
    awaitAlarm(node, alarm);
    awaitFinalWrite(without(node).get(0));
    group.setClock(node, Duration.ZERO);
  }

  private void hang(String node) throws Exception {
    String journal =
        "jdbc:sqlite:" + group.dataFolder(node).resolve("journal.db") + "?busy_timeout=60000";
    try (Connection connection = DriverManager.getConnection(journal);
        Statement statement = connection.createStatement()) {
      statement.execute("BEGIN IMMEDIATE");
      write(without(node));
      awaitFinalWrite(without(node).get(0));
      awaitAlarm(without(node).get(0), "member-suspended");
    }
  }

  /**
   * Follows the alarms' remedies until the nodes agree, and checks that no write is lost in
   * silence.
   */
  void check() {
    String[] trouble = {""};
    boolean agree =
        Outages.poll(
            LIMIT,
            1_000,
            () -> {
              trouble[0] = trouble();
              return trouble[0].isEmpty();
            });
    assertThat(agree).as(() -> trouble[0] + group.output(30)).isTrue();
    Set<String> missing = new TreeSet<>(acknowledged);
    missing.removeAll(items(group.names().get(0)));
    List<String> alarms = group.names().stream().flatMap(it -> alarms(it).stream()).toList();
    System.out.println(acknowledged.size() + " writes, missing " + missing + ", alarms " + alarms);
    boolean hasNewAlarm = earlierAlarms.addAll(alarms);
    assertThat(missing.isEmpty() || hasNewAlarm).as("lost in silence: %s", missing).isTrue();
    acknowledged.removeAll(missing);
  }

  private String trouble() {
    for (String node : group.names().stream().sorted(this::fewerItemsFirst).toList()) {
      Matcher remedy = REMEDY.matcher(pending(node).toString());
      if (remedy.find()) {
        String at = remedy.group(2).equals("this node") ? node : remedy.group(2);
        Client.Answer answer =
            remedy.group(1) == null
                ? new Client().plain(url(at, "/v1/replicas/restore"), Map.of())
                : new Client()
                    .plain(
                        url(at, "/v1/replicas/retire"),
                        Map.of("replicas", List.of(remedy.group(1).split(" ")), "force", true));
        System.out.println(remedy.group() + " at " + node + ": " + answer.status());
        return "applying " + remedy.group() + ": " + answer;
      }
    }
    Set<String> first = items(group.names().get(0));
    JsonNode store = get(group.names().get(0), "/v1/data/items").body().path("value");
    for (String node : group.names()) {
      if (!pending(node).isEmpty() || !isFinal(node)) {
        return node + " has the alarms " + alarms(node);
      } else if (!items(node).equals(first)
          || !get(node, "/v1/data/items").body().path("value").equals(store)) {
        return node + " differs without an alarm";
      }
    }
    return "";
  }

  /** Returns the alarms except those that only name a loss. */
  private List<String> pending(String node) {
    return alarms(node).stream()
        .filter(it -> !it.startsWith("unrecovered") && !it.startsWith("lost-commits"))
        .toList();
  }

  private int fewerItemsFirst(String one, String other) {
    return Integer.compare(items(one).size(), items(other).size());
  }

  private void write(List<String> nodes) {
    for (String node : nodes) {
      for (int i = 1 + random.nextInt(4); i > 0; i--) {
        String item = node + "/" + count++;
        if (new Client().plain(url(node, "/v1/entities/cart/c"), Keys.CART.adding(item)).status()
            == 200) {
          acknowledged.add(item);
        }
        new Client()
            .plain(
                url(node, "/v1/data/items"), Map.of("type", "gset", "op", "add", "element", item));
      }
    }
  }

  private Set<String> items(String node) {
    return new TreeSet<>(Keys.CART.elements(get(node, "/v1/entities/cart/c").body()));
  }

  private List<String> alarms(String node) {
    return get(node, "/v1/status")
        .body()
        .path("alarms")
        .valueStream()
        .map(it -> it.path("kind").asText() + ": " + it.path("detail").asText())
        .toList();
  }

  private void awaitAlarm(String node, String kind) {
    group.await(node + " has the alarm " + kind, LIMIT, () -> hasAlarm(node, kind));
  }

  private boolean hasAlarm(String node, String kind) {
    return alarms(node).stream().anyMatch(it -> it.startsWith(kind));
  }

  private boolean isFinal(String node) {
    String url = url(node, "/v1/entities/counter/probe?write=final&timeout=2s");
    return new Client().plain(url, Map.of("command", "increment")).status() == 200;
  }

  void awaitFinalWrite(String node) {
    group.await("a final write at " + node, LIMIT, () -> isFinal(node));
  }

  /** Stops a node, and keeps a copy of its directory for later mistakes. */
  private Path stop(String node) throws IOException {
    group.terminate(node);
    Path copy = scratch.resolve("copy-" + count++);
    copy(group.dataFolder(node), copy);
    copies.computeIfAbsent(node, it -> new ArrayList<>()).add(copy);
    return copy;
  }

  /** Destroys a node's directory, and with it the writes that no other running node has. */
  private void discard(String node) throws IOException {
    group.kill(node);
    Set<String> left = new TreeSet<>();
    without(node).stream().filter(group::isRunning).forEach(other -> left.addAll(items(other)));
    if (without(node).stream().allMatch(group::isRunning)) {
      acknowledged.removeIf(item -> item.startsWith(node + "/") && !left.contains(item));
    }
    Files.move(group.dataFolder(node), scratch.resolve("discarded-" + count++));
    Files.createDirectories(group.dataFolder(node));
  }

  private static void copy(Path from, Path to) throws IOException {
    Files.deleteIfExists(to);
    try (Stream<Path> files = Files.walk(from)) {
      for (Path file : files.toList()) {
        Files.copy(file, to.resolve(from.relativize(file).toString()));
      }
    }
  }

  private void isolate(String node) {
    for (String other : without(node)) {
      group.cutOneWay(node, other);
      group.cutOneWay(other, node);
    }
  }

  private List<String> without(String node) {
    return group.names().stream().filter(it -> !it.equals(node)).toList();
  }

  private Client.Answer get(String node, String path) {
    return new Client().plain(url(node, path), null);
  }

  private String url(String node, String path) {
    return "http://127.0.0.1:" + group.servicePort(node) + path;
  }
}
