package dev.converge.examples.takeover;

import java.math.BigInteger;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
import org.apache.pekko.cluster.ddata.Key;
import org.apache.pekko.cluster.ddata.PNCounterMap;
import org.apache.pekko.cluster.ddata.PNCounterMapKey;
import org.apache.pekko.cluster.ddata.SelfUniqueAddress;
import org.apache.pekko.cluster.ddata.typed.javadsl.DistributedData;
import org.apache.pekko.cluster.ddata.typed.javadsl.Replicator.Command;
import org.apache.pekko.cluster.ddata.typed.javadsl.Replicator.Get;
import org.apache.pekko.cluster.ddata.typed.javadsl.Replicator.GetReplicaCount;
import org.apache.pekko.cluster.ddata.typed.javadsl.Replicator.GetResponse;
import org.apache.pekko.cluster.ddata.typed.javadsl.Replicator.GetSuccess;
import org.apache.pekko.cluster.ddata.typed.javadsl.Replicator.ReadAll;
import org.apache.pekko.cluster.ddata.typed.javadsl.Replicator.ReplicaCount;
import org.apache.pekko.cluster.ddata.typed.javadsl.Replicator.Update;
import org.apache.pekko.cluster.ddata.typed.javadsl.Replicator.UpdateResponse;
import org.apache.pekko.cluster.ddata.typed.javadsl.Replicator.UpdateSuccess;
import org.apache.pekko.cluster.ddata.typed.javadsl.Replicator.WriteAll;
import org.apache.pekko.japi.function.Function;

/** Counts the visits to each page in Pekko's Distributed Data. */
record OldVisits(ActorSystem<?> system) {
  private static final Duration LIMIT = Duration.ofSeconds(30);
  private static final Key<PNCounterMap<String>> KEY = PNCounterMapKey.create("visits");

  void count(String page) {
    update(PNCounterMap.create(), counts -> counts.increment(node(), page, 1));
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

  /** Returns the number of members that the replicator knows, and so reaches with all. */
  int replicas() {
    return this.<ReplicaCount>ask(GetReplicaCount::new).n();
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
