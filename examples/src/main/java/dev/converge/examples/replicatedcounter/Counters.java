package dev.converge.examples.replicatedcounter;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.japi.function.Function;

/** One counter on three nodes, which are numbered from 1. Not thread-safe. */
interface Counters extends AutoCloseable {
  Duration LIMIT = Duration.ofSeconds(30);
  String ID = "visitors";

  /** Sends a command to the counter's actor on a node. */
  <R> CompletionStage<R> ask(int node, Function<ActorRef<R>, Tally.Command> command);

  /** Returns the events that a node has applied, in the order in which it has applied them. */
  List<String> history(int node);

  /** Starts a network partition between node 3 and the other two. */
  void isolateThird();

  void heal();

  @Override
  void close();
}
