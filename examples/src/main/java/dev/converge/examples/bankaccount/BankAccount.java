package dev.converge.examples.bankaccount;

import static dev.converge.pekko.javadsl.ReplicatedEventSourcing.noReply;

import dev.converge.engine.event.OriginId;
import dev.converge.examples.bankaccount.Account.Balance;
import dev.converge.node.cli.ExampleMain;
import dev.converge.node.testkit.ClusterTestKit;
import dev.converge.pekko.CommandRefusedException;
import dev.converge.pekko.EntityRef;
import dev.converge.pekko.EntityType;
import dev.converge.pekko.EntityUnavailableException;
import dev.converge.pekko.ReadLevel;
import dev.converge.pekko.RunOptions;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.concurrent.CompletionException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/** Runs three nodes in this JVM, and withdraws the same money on both sides of a partition. */
@Command(
    name = "bank-account",
    description = "Compare an always writable and a linearizable account in a network partition.",
    mixinStandardHelpOptions = true)
public final class BankAccount implements ExampleMain {
  private static final Duration LIMIT = Duration.ofSeconds(60);
  private static final Duration BRIEFLY = Duration.ofSeconds(2);

  @Spec private CommandSpec spec = CommandSpec.create();

  @Override
  public Integer call() {
    say("Starting three nodes in this JVM.");
    // After some seconds, the majority would otherwise suspend node-3 and continue without it.
    try (var cluster =
        ClusterTestKit.builder(3)
            .settings("converge.replicas.suspend-after = off")
            .configure(node -> node.host(Account.AVAILABLE).host(Account.LINEARIZABLE))
            .start()) {
      say("With concurrentWriters(), every node decides by itself:");
      long available = play(cluster, Account.AVAILABLE, LIMIT);
      say("   It stayed writable, and gave up its invariant.");
      say("With linearizable(), the same class behaves like one actor:");
      long linearizable = play(cluster, Account.LINEARIZABLE, BRIEFLY);
      say("   It kept its invariant, and gave up writes during the partition.");
      return available == -40 && linearizable == 30 ? 0 : 1;
    }
  }

  /** Returns the balance in the end. */
  private long play(
      ClusterTestKit cluster, EntityType<Account.Command, ?, Balance> type, Duration timeout) {
    var first = cluster.node(1).entities().get(type, "ada");
    var third = cluster.node(3).entities().get(type, "ada");
    say(
        "1. node-1 deposits 100: "
            + send(first, new Account.Deposit(100, noReply()), "open", LIMIT));
    cluster.awaitConverged();

    say("2. A network partition isolates node-3.");
    cluster.partition(3);
    Account.Withdraw withdraw = new Account.Withdraw(70, noReply());
    say("   node-1 withdraws 70: " + send(first, withdraw, "at-1", timeout));
    say("   node-3 withdraws 70: " + send(third, withdraw, "at-3", timeout));

    say("3. The partition heals, and both callers retry with their request ids.");
    cluster.heal();
    cluster.awaitConverged();
    say("   node-1: " + send(first, withdraw, "at-1", LIMIT));
    say("   node-3: " + send(third, withdraw, "at-3", LIMIT));
    long balance =
        third.get(ReadLevel.linearizable(), LIMIT).toCompletableFuture().join().state().amount();
    say("   The final balance is " + balance + ".");
    return balance;
  }

  private static String send(
      EntityRef<Account.Command, ?, Balance> account,
      Account.Command command,
      String request,
      Duration timeout) {
    RunOptions options = RunOptions.DEFAULT.withRequest(new OriginId(request)).withLimit(timeout);
    try {
      Balance balance = account.run(command, options).toCompletableFuture().join().state();
      return "done, the balance is " + balance.amount();
    } catch (CompletionException e) {
      if (e.getCause() instanceof CommandRefusedException refusal) {
        return "refused, " + refusal.getMessage();
      } else if (e.getCause() instanceof EntityUnavailableException) {
        return "timed out, the outcome is unknown";
      }
      throw e;
    }
  }

  private void say(String line) {
    PrintWriter out = spec.commandLine().getOut();
    out.println(line);
    out.flush();
  }
}
