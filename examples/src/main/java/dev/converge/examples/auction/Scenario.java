package dev.converge.examples.auction;

import dev.converge.client.Command;
import dev.converge.client.EntityClient;
import dev.converge.client.Find;
import dev.converge.client.ProblemException;
import dev.converge.examples.Await;
import dev.converge.examples.NodesInJvm;
import dev.converge.node.RestartingNode;
import dev.converge.node.cli.Main;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;

/** The steps of one day at the auction, with the results that each must have. */
final class Scenario {
  private static final Duration LIMIT = Duration.ofSeconds(60);
  private static final Duration BIDDING = Duration.ofHours(1);
  private static final List<String> LOTS = List.of("clock", "lamp", "vase");
  private static final List<String> BIDDERS = List.of("ada", "bob", "cy");

  private final NodesInJvm nodes;
  private final PrintWriter out;
  private final Path files;
  private boolean isAsExpected = true;

  Scenario(NodesInJvm nodes, PrintWriter out, Path files) {
    this.nodes = nodes;
    this.out = out;
    this.files = files;
  }

  void importLots() throws IOException, InterruptedException {
    say("1. converge import opens three lots for an hour.");
    Instant end = Instant.now().plus(BIDDING);
    Path file = files.resolve("lots.csv");
    Files.write(
        file,
        List.of("id,startPrice,closesAt", "clock,50," + end, "lamp,20," + end, "vase,100," + end));
    converge("import", "lot", file.toString(), "--command", "open");
    for (int node = 1; node <= 3; node++) {
      EntityClient lots = lots(node);
      expect("Lots on node-" + node, LOTS, () -> finalLots(lots));
    }
    expect("HTTP status of the internal command close", 400, this::closeOverHttp);
  }

  void bidOnBothSides(Mailbox receipts) throws InterruptedException {
    say("2. A network partition isolates node-3. Both sides accept bids and queries.");
    nodes.nodes().get(2).faults().cut(Set.of("node-1", "node-2"));
    bid(1, "ada", "clock", 90);
    bid(1, "ada", "vase", 120);
    bid(2, "cy", "lamp", 25);
    bid(3, "bob", "clock", 70);
    bid(3, "bob", "vase", 150);
    expect("Leaders on node-1", "ada [clock, vase], bob [], cy [lamp]", () -> leaders(1));
    expect("Leaders on node-3", "ada [], bob [clock, vase], cy []", () -> leaders(3));
    expect(
        "Receipts for the bids that a majority has",
        List.of("ada bid on clock", "ada bid on vase", "cy bid on lamp"),
        receipts::mails);
  }

  void passDeadline(AtomicLong skippedMillis, Mailbox results) throws InterruptedException {
    say("3. The clocks skip an hour. The timers fire on both sides, but nothing is final.");
    skippedMillis.addAndGet(BIDDING.toMillis());
    Find closed = Find.by("by-closed").equal(true);
    expect("Closed lots on node-1", 3L, () -> join(lots(1).count(closed)));
    expect("Closed lots on node-3", 3L, () -> join(lots(3).count(closed)));
    expect("Mails to winners", List.of(), results::mails);
  }

  void heal(Mailbox receipts, Mailbox results, SalesTable sales) throws InterruptedException {
    say("4. The network partition heals. One close of each lot takes effect, after all bids.");
    nodes.nodes().get(2).faults().heal();
    for (int node : List.of(1, 2, 3)) {
      expect("Winners on node-" + node, "ada [clock], bob [vase], cy [lamp]", () -> leaders(node));
    }
    expect("Receipts", 5, () -> receipts.mails().size());
    expect(
        "Mails to winners",
        List.of("ada wins clock for 90", "bob wins vase for 150", "cy wins lamp for 25"),
        results::mails);
    expect("Rows in SQL", List.of("clock ada 90", "lamp cy 25", "vase bob 150"), sales::rows);
    expect("Accounts", List.of("ada owes 90", "bob owes 150", "cy owes 25"), this::accounts);
  }

  void exportLots() throws IOException {
    say("5. converge export writes the lots as JSON Lines.");
    Path file = files.resolve("results.jsonl");
    converge("export", "lot", "--out", file.toString());
    if (Files.exists(file)) {
      Files.readAllLines(file).forEach(line -> say("   " + line));
    }
  }

  boolean conclude(Mailbox results) {
    isAsExpected &= results.mails().size() == LOTS.size();
    say(isAsExpected ? "Each lot has one winner and one mail." : "FAILED: see above.");
    return isAsExpected;
  }

  private EntityClient lots(int node) {
    return nodes.clients().get(node - 1).entities("lot");
  }

  private static List<String> finalLots(EntityClient lots) {
    return join(lots.find(Find.all())).ids().stream()
        .filter(id -> join(lots.get(id)).isFinal())
        .toList();
  }

  private int closeOverHttp() {
    try {
      join(lots(1).run("vase", Command.of("close")));
      return 200;
    } catch (CompletionException e) {
      if (e.getCause() instanceof ProblemException problem) {
        return problem.status();
      }
      throw e;
    }
  }

  private void bid(int node, String bidder, String lot, long amount) {
    join(lots(node).run(lot, Command.of("bid").with("bidder", bidder).with("amount", amount)));
    say("   " + bidder + " bids " + amount + " for " + lot + " on node-" + node + ".");
  }

  /** Finds the lots that each bidder leads, by index. */
  private String leaders(int node) {
    List<String> leaders = new ArrayList<>();
    for (String bidder : BIDDERS) {
      leaders.add(bidder + " " + join(lots(node).find(Find.by("by-leader").equal(bidder))).ids());
    }
    return String.join(", ", leaders);
  }

  private List<String> accounts() {
    List<String> accounts = new ArrayList<>();
    for (String bidder : BIDDERS) {
      long owed = join(nodes.nodes().get(0).entities().get(Account.TYPE, bidder).get()).state();
      accounts.add(bidder + " owes " + owed);
    }
    return accounts;
  }

  /** Runs a command of the command line against node-1. */
  private void converge(String... arguments) {
    List<String> all = new ArrayList<>(List.of(arguments));
    all.addAll(List.of("--url", nodes.urls().get(0).toString()));
    isAsExpected &= Main.run(Main.class, RestartingNode::start, all.toArray(new String[0])) == 0;
  }

  /** Waits for a value, unless an earlier step has failed, and prints the last one seen. */
  private void expect(String what, Object expected, Supplier<Object> read)
      throws InterruptedException {
    Object seen = Await.until(isAsExpected ? LIMIT : Duration.ZERO, read, expected::equals);
    isAsExpected &= expected.equals(seen);
    say("   " + what + ": " + seen + (expected.equals(seen) ? "" : "; expected " + expected));
  }

  private void say(String line) {
    out.println(line);
    out.flush();
  }

  private static <T> T join(CompletionStage<T> stage) {
    return stage.toCompletableFuture().join();
  }
}
