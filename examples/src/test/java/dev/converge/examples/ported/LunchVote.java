package dev.converge.examples.ported;

import java.time.Duration;
import java.util.List;
import java.util.TreeMap;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.cluster.ddata.Flag;
import org.apache.pekko.cluster.ddata.FlagKey;
import org.apache.pekko.cluster.ddata.GSet;
import org.apache.pekko.cluster.ddata.GSetKey;
import org.apache.pekko.cluster.ddata.Key;
import org.apache.pekko.cluster.ddata.LWWRegister;
import org.apache.pekko.cluster.ddata.LWWRegisterKey;
import org.apache.pekko.cluster.ddata.PNCounterMap;
import org.apache.pekko.cluster.ddata.PNCounterMapKey;
import org.apache.pekko.cluster.ddata.SelfUniqueAddress;
import org.apache.pekko.cluster.ddata.typed.javadsl.DistributedData;
import org.apache.pekko.cluster.ddata.typed.javadsl.Replicator;
import org.apache.pekko.cluster.ddata.typed.javadsl.Replicator.Get;
import org.apache.pekko.cluster.ddata.typed.javadsl.Replicator.GetSuccess;
import org.apache.pekko.cluster.ddata.typed.javadsl.Replicator.ReadAll;
import org.apache.pekko.cluster.ddata.typed.javadsl.Replicator.ReadConsistency;
import org.apache.pekko.cluster.ddata.typed.javadsl.Replicator.Update;
import org.apache.pekko.cluster.ddata.typed.javadsl.Replicator.WriteAll;
import org.apache.pekko.cluster.ddata.typed.javadsl.Replicator.WriteConsistency;

/** A vote in values of four types, with messages sent straight to the replicator. */
public final class LunchVote implements DataProgram {
  private static final Key<Flag> OPEN = FlagKey.create("open");
  private static final Key<GSet<Long>> VOTERS = GSetKey.create("voters");
  private static final Key<PNCounterMap<Integer>> VOTES = PNCounterMapKey.create("votes");
  private static final Key<LWWRegister<String>> TITLE = LWWRegisterKey.create("title");

  private static String describe(Object response) {
    if (!(response instanceof GetSuccess<?> found)) {
      return response.getClass().getSimpleName();
    }
    return switch (found.key().id()) {
      case "open" -> "open " + found.get(OPEN).enabled();
      case "voters" -> found.get(VOTERS).size() + " voters " + found.get(VOTERS).contains(2L);
      case "votes" ->
          new TreeMap<>(found.get(VOTES).getEntries()) + " " + found.get(VOTES).getValue(9);
      default -> found.get(TITLE).getValue();
    };
  }

  @Override
  public List<String> run(ActorTestKit kit, TestProbe<String> replies) {
    var dialog = new Dialog<>(DistributedData.get(kit.system()).replicator(), replies);
    SelfUniqueAddress node = DistributedData.get(kit.system()).selfUniqueAddress();
    ActorRef<Object> client =
        kit.spawn(
            Behaviors.receiveMessage(response -> {
              replies.ref().tell(describe(response));
              return Behaviors.same();
            }));
    WriteConsistency all = new WriteAll(Duration.ofSeconds(30));
    dialog.ask(new Update<>(OPEN, Flag.create(), all, client.narrow(), flag -> flag));
    dialog.ask(new Get<>(OPEN, Replicator.readLocal(), client.narrow()));
    dialog.ask(new Update<>(OPEN, Flag.create(), all, client.narrow(), Flag::switchOn));
    for (long voter : List.of(1L, 2L)) {
      dialog.ask(
          new Update<>(
              VOTERS,
              GSet.create(),
              all,
              client.narrow(),
              ignored -> GSet.<Long>create().add(voter)));
      dialog.ask(
          new Update<>(
              VOTES,
              PNCounterMap.create(),
              all,
              client.narrow(),
              votes ->
                  votes
                      .increment(node, 1, voter)
                      .decrement(node, 2, 1)
                      .increment(node, 3, 1)
                      .remove(3, node)));
      dialog.ask(
          new Update<>(
              TITLE,
              LWWRegister.create(node, "lunch"),
              all,
              client.narrow(),
              title -> title.withValue(node, title.getValue() + "!")));
    }
    ReadConsistency read = new ReadAll(Duration.ofSeconds(30));
    dialog.ask(new Get<>(OPEN, read, client.narrow()));
    dialog.ask(new Get<>(VOTERS, read, client.narrow()));
    dialog.ask(new Get<>(VOTES, read, client.narrow()));
    dialog.ask(new Get<>(TITLE, read, client.narrow()));
    return dialog.replies();
  }
}
