package dev.converge.examples.takeover;

import dev.converge.node.ddata.DistributedData;
import dev.converge.node.ddata.Key;
import dev.converge.node.ddata.PNCounterMap;
import dev.converge.node.ddata.PNCounterMapKey;
import dev.converge.node.ddata.Replicator.Command;
import dev.converge.node.ddata.Replicator.Get;
import dev.converge.node.ddata.Replicator.GetResponse;
import dev.converge.node.ddata.Replicator.GetSuccess;
import dev.converge.node.ddata.Replicator.ReadAll;
import dev.converge.node.ddata.Replicator.Update;
import dev.converge.node.ddata.Replicator.UpdateResponse;
import dev.converge.node.ddata.Replicator.UpdateSuccess;
import dev.converge.node.ddata.Replicator.WriteAll;
import dev.converge.node.ddata.SelfUniqueAddress;
import java.math.BigInteger;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
import org.apache.pekko.japi.function.Function;

/** The {@link OldVisits} with Converge's imports, and a way to take over their counts. */
record NewVisits(ActorSystem<?> system) {
  private static final Duration LIMIT = Duration.ofSeconds(30);
  private static final Key<PNCounterMap<String>> KEY = PNCounterMapKey.create("visits");

  void count(String page) {
    update(PNCounterMap.create(), counts -> counts.increment(node(), page, 1));
  }

  /** Makes old counts the initial value, which has no effect on a node that already has the key. */
  void startWith(Map<String, BigInteger> old) {
    PNCounterMap<String> initial = PNCounterMap.create();
    for (var page : old.entrySet()) {
      initial = initial.increment(node(), page.getKey(), page.getValue().longValueExact());
    }
    update(initial, counts -> counts);
  }

  Map<String, BigInteger> read() {
    GetResponse<PNCounterMap<String>> response =
        ask(replyTo -> new Get<>(KEY, new ReadAll(LIMIT), replyTo));
    if (response instanceof GetSuccess<PNCounterMap<String>> found) {
      return new TreeMap<>(found.dataValue().getEntries());
    }
    throw new IllegalStateException("cannot read the visits: " + response);
  }

  private void update(PNCounterMap<String> initial, UnaryOperator<PNCounterMap<String>> change) {
    UpdateResponse<PNCounterMap<String>> response =
        ask(replyTo -> new Update<>(KEY, initial, new WriteAll(LIMIT), replyTo, change));
    if (!(response instanceof UpdateSuccess)) {
      throw new IllegalStateException("cannot update the visits: " + response);
    }
  }

  private SelfUniqueAddress node() {
    return DistributedData.get(system).selfUniqueAddress();
  }

  private <R> R ask(Function<ActorRef<R>, Command> request) {
    return AskPattern.ask(
            DistributedData.get(system).replicator(),
            request,
            LIMIT.multipliedBy(2),
            system.scheduler())
        .toCompletableFuture()
        .join();
  }
}
