package dev.converge.node.sync.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.edge.protocol.Frame;
import dev.converge.edge.protocol.internal.Filter;
import dev.converge.edge.protocol.internal.FrameCodec;
import dev.converge.edge.protocol.internal.Limits;
import dev.converge.node.security.access.Principal;
import dev.converge.node.security.access.Role;
import dev.converge.pekko.SessionToken;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;

/** A question that may wait until there is something new. */
class LongPollTest {
  private static final long DELAY = 50_000;

  private Runnable meanwhile = () -> {};

  private final SimulatedGateway node =
      new SimulatedGateway(() -> {
        Runnable now = meanwhile;
        meanwhile = () -> {};
        now.run();
        return 1_000_000;
      });
  private final Gateway gateway = node.gateway;

  private CompletableFuture<List<Frame>> ask(String session, Frame frame) {
    return gateway
        .respond(
            Optional.of(session).filter(id -> !id.isEmpty()),
            Principal.anybody(Role.WRITE),
            FrameCodec.write(List.of(frame)))
        .thenApply(answer -> FrameCodec.read(answer, Limits.DEFAULT))
        .toCompletableFuture();
  }

  private String session() {
    Frame.Hello hello =
        new Frame.Hello(
            1,
            1,
            "phone",
            "r1",
            "test",
            Map.of("tags", 1),
            List.of(Filter.of("tags", "a")),
            new TreeSet<>(),
            0,
            0,
            0,
            0);
    return ((Frame.Welcome) ask("", hello).join().get(0)).sync();
  }

  @Test
  void aClosedSocketLeavesNoWaitThatHoldsItsMemory() {
    SyncLink link =
        gateway.link(Optional.of(session()), Principal.anybody(Role.WRITE), "websocket");
    CompletionStage<List<Frame>> waiting = link.respond(new Frame.Got(1, null, List.of(), DELAY));
    assertThat(waiting).isNotDone();
    link.close();
    assertThat(waiting).isCompleted();
  }

  @Test
  void aListThatGoesOnAtALaggingNodeDoesNotPassOverWhatThatLacks() {
    SessionToken ahead = SessionToken.of(VersionVector.empty().with(ReplicaId.of("node-1"), 1));
    String begun =
        new SyncCursor(SessionToken.EMPTY, new SyncCursor.Page(ahead, "tags|0", "")).text();
    String session = session();
    Frame.Changes last =
        (Frame.Changes) ask(session, new Frame.Got(1, begun, List.of(), 0)).join().get(0);
    node.write("a");
    Frame.Changes next =
        (Frame.Changes) ask(session, new Frame.Got(2, last.from(), List.of(), 0)).join().get(0);
    assertThat(next.items()).hasSize(1);
  }

  @Test
  void whatIsWrittenWhileStatesAreLookedUpEndsTheWait() {
    String session = session();
    Frame.Changes first =
        (Frame.Changes) ask(session, new Frame.Got(1, null, List.of(), 0)).join().get(0);

    meanwhile = () -> node.write("a");
    CompletableFuture<List<Frame>> next =
        ask(session, new Frame.Got(2, first.from(), List.of(), DELAY));

    assertThat(next).isCompleted();
    assertThat(((Frame.Changes) next.join().get(0)).items()).hasSize(1);
  }
}
