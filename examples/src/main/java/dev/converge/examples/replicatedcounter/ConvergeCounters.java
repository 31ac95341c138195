package dev.converge.examples.replicatedcounter;

import dev.converge.engine.fold.Folded;
import dev.converge.examples.NodesInJvm;
import dev.converge.node.ConvergeNode;
import dev.converge.node.lifecycle.StartupException;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.japi.function.Function;

/** A {@link Tally} on three Converge nodes in this JVM. */
final class ConvergeCounters implements Counters {
  private final NodesInJvm nodes;

  ConvergeCounters() throws StartupException {
    nodes = NodesInJvm.start(3, List.of(Tally.TYPE));
  }

  private ConvergeNode node(int number) {
    return nodes.nodes().get(number - 1);
  }

  @Override
  public <R> CompletionStage<R> ask(int node, Function<ActorRef<R>, Tally.Command> command) {
    return node(node).entityRefFor(Tally.TYPE, ID).ask(command, LIMIT);
  }

  @Override
  public List<String> history(int node) {
    var page = node(node).entities().get(Tally.TYPE, ID).history(0, 100);
    return page.toCompletableFuture().join().events().stream()
        .map(folded -> line(node(node), folded))
        .toList();
  }

  private static String line(ConvergeNode node, Folded<Tally.Event> folded) {
    return node.entities().names().display(folded.dot().replica())
        + ":"
        + folded.dot().sequence()
        + "  "
        + folded.event().payload()
        + folded.decision().explanation().map(why -> "  " + why).orElse("");
  }

  @Override
  public void isolateThird() {
    node(3).faults().cut(Set.of("node-1", "node-2"));
  }

  @Override
  public void heal() {
    node(3).faults().heal();
  }

  @Override
  public void close() {
    nodes.close();
  }
}
