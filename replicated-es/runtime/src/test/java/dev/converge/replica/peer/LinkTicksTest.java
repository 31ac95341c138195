package dev.converge.replica.peer;

import static org.assertj.core.api.Assertions.assertThat;

import dev.converge.crdt.clock.ReplicaId;
import dev.converge.replica.threads.Scheduler;
import dev.converge.replica.trace.WriteTraces;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The link's shell in virtual time: what it schedules, and what links in one group share. */
class LinkTicksTest {
  private static final LinkSettings.Timing TIMING = LinkSettings.Timing.DEFAULT;

  private final VirtualLoop loop = new VirtualLoop();
  private final Map<String, Consumer<byte[]>> receivers = new HashMap<>();
  private final LinkGroup group = new LinkGroup(2);
  private final Node a = new Node("a", "b", group);
  private final Node b = new Node("b", "a", new LinkGroup(1));
  private boolean isCut;
  private LinkLoad load = LinkLoad.IDLE;

  private static final class VirtualLoop implements Scheduler {
    private final TreeMap<Long, Queue<Runnable>> agenda = new TreeMap<>();
    long millis = 100_000;
    int tasks;

    @Override
    public void execute(Runnable task) {
      later(Duration.ZERO, task);
    }

    @Override
    public void later(Duration delay, Runnable task) {
      agenda.computeIfAbsent(millis + delay.toMillis(), time -> new ArrayDeque<>()).add(task);
    }

    @Override
    public long nanoTime() {
      return millis * 1_000_000;
    }

    void advance(long by) {
      long end = millis + by;
      while (!agenda.isEmpty() && agenda.firstKey() <= end) {
        millis = agenda.firstKey();
        Queue<Runnable> due = agenda.getOrDefault(millis, new ArrayDeque<>());
        agenda.remove(millis);
        tasks += due.size();
        due.forEach(Runnable::run);
      }
      millis = end;
    }
  }

  private final class Node {
    final FakeLog log;
    final FakeMembership membership;
    final PeerLink link;
    int frames;

    Node(String name, String peer, LinkGroup links) {
      log = new FakeLog(new ReplicaId(name, 1));
      membership = new FakeMembership(log);
      link =
          new PeerLink(
              log,
              new Wire(name, () -> frames++),
              Set.of(peer),
              membership,
              loop,
              Runnable::run,
              LinkSettings.DEFAULT,
              new SplittableRandom(name.hashCode()),
              () -> loop.millis,
              () -> loop.millis,
              links,
              WriteTraces.OFF);
      link.start();
    }
  }

  private final class Wire implements PeerTransport {
    private final String self;
    private final Runnable sent;

    Wire(String self, Runnable sent) {
      this.self = self;
      this.sent = sent;
    }

    @Override
    public void send(String peer, byte[] frame) {
      sent.run();
      Consumer<byte[]> receiver = receivers.get(peer);
      if (receiver != null && !isCut) {
        receiver.accept(frame);
      }
    }

    @Override
    public void onReceive(Consumer<byte[]> receiver) {
      receivers.put(self, receiver);
    }

    @Override
    public LinkLoad load(String peer) {
      return load;
    }

    @Override
    public void setPeer(String peer, String address) {}

    @Override
    public void removePeer(String peer) {}
  }

  @BeforeEach
  void connect() {
    loop.advance(2_500);
    assertThat(a.link.status().values()).singleElement().matches(PeerStatus::isUp);
  }

  @Test
  void an_idle_link_runs_three_tasks_a_second_and_keeps_its_peer() {
    a.log.write("before the pause");
    loop.advance(1_000);
    loop.tasks = 0;

    loop.advance(60_000);
    // For each link: its heartbeat, the peer's heartbeat, and the tick that follows that.
    assertThat(loop.tasks).isLessThanOrEqualTo(2 * 3 * 60);
    assertThat(a.membership.lost).isEmpty();
    assertThat(b.membership.lost).isEmpty();
  }

  @Test
  void a_write_on_an_idle_link_is_sent_at_once_and_acknowledged_within_a_tick() {
    a.log.write("row");
    loop.advance(0);
    assertThat(b.log.held()).isEqualTo(a.log.held());

    loop.advance(TIMING.tick());
    assertThat(a.link.status().values()).singleElement().matches(peer -> peer.acknowledged() == 1);
  }

  @Test
  void a_silent_peer_is_lost_at_its_deadline_and_then_costs_few_tasks() {
    b.log.write("the last sign of life");
    loop.advance(100);
    isCut = true;

    loop.advance(TIMING.lostAfter() - 101);
    assertThat(a.membership.lost).isEmpty();
    loop.advance(101);
    assertThat(a.membership.lost).containsExactly("b");

    loop.advance(30_000);
    loop.tasks = 0;
    loop.advance(60_000);
    assertThat(loop.tasks).isLessThanOrEqualTo(2 * 2 * 60);

    isCut = false;
    loop.advance(TIMING.greetAtMost() + TIMING.heartbeat());
    assertThat(a.link.status().values()).singleElement().matches(PeerStatus::isUp);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void a_peer_whose_heartbeats_wait_behind_its_data_keeps_its_requests(boolean isBulk) {
    CompletableFuture<byte[]> response = new CompletableFuture<>();
    b.link.onAsk("file", (from, body) -> response);
    CompletionStage<byte[]> piece = a.link.ask("b", "file", new byte[0], Duration.ofMinutes(1));
    loop.advance(100);

    isCut = true;
    load = new LinkLoad(false, false, !isBulk, isBulk, 0, 0);
    loop.advance(TIMING.lostAfter() + 2 * TIMING.heartbeat());
    assertThat(a.link.isReachable("b")).isTrue();
    isCut = false;
    response.complete(new byte[] {7});
    loop.advance(100);

    assertThat(piece.toCompletableFuture().getNow(new byte[0])).containsExactly(7);
    assertThat(a.membership.lost).isEmpty();
  }

  @Test
  void the_data_of_other_partitions_does_not_keep_a_silent_peer_for_ever() {
    isCut = true;
    load = new LinkLoad(false, false, true, true, 0, 0);
    loop.advance(2 * TIMING.lostAfter());

    assertThat(a.membership.lost).containsExactly("b");
  }

  @Test
  void a_peer_whose_connection_ends_during_a_transfer_is_lost_at_the_usual_time() {
    isCut = true;
    load = new LinkLoad(false, false, true, true, 0, 0);
    loop.advance(2_000);
    load = LinkLoad.IDLE;
    loop.advance(TIMING.lostAfter() - 2_000);

    assertThat(a.membership.lost).containsExactly("b");
  }

  @Test
  void a_request_without_a_response_times_out_at_its_limit() {
    b.link.onAsk("never", (from, body) -> new CompletableFuture<>());
    CompletionStage<byte[]> answer = a.link.ask("b", "never", new byte[0], Duration.ofMillis(200));

    loop.advance(199);
    assertThat(answer).isNotDone();
    loop.advance(1 + TIMING.tick());
    assertThat(answer).isCompletedExceptionally();
  }

  @Test
  void nothing_is_sent_until_the_ownership_of_the_journal_is_confirmed() {
    a.log.confirm(false);
    a.frames = 0;
    a.log.write("row");
    loop.advance(2 * TIMING.heartbeat());
    assertThat(a.frames).isZero();

    a.log.confirm(true);
    loop.advance(TIMING.tick());
    assertThat(b.log.held()).isEqualTo(a.log.held());
  }

  @Test
  void requests_time_out_while_the_ownership_of_the_journal_is_not_confirmed() {
    a.log.confirm(false);
    CompletionStage<byte[]> pending = a.link.ask("b", "any", new byte[0], Duration.ofMillis(100));
    loop.advance(99);
    assertThat(pending).isNotDone();

    loop.advance(2 * TIMING.tick());
    assertThat(pending).isCompletedExceptionally();
  }

  @Test
  void closing_fails_pending_and_later_requests_and_ends_the_ticks() {
    b.link.onAsk("never", (from, body) -> new CompletableFuture<>());
    CompletionStage<byte[]> pending = a.link.ask("b", "never", new byte[0], Duration.ofHours(1));
    loop.advance(10);

    a.link.close();
    b.link.close();
    assertThat(pending).isCompletedExceptionally();
    assertThat(a.link.ask("b", "never", new byte[0], Duration.ofHours(1)))
        .isCompletedExceptionally();
    loop.advance(2 * TIMING.heartbeat());
    assertThat(loop.agenda).isEmpty();
  }

  @Test
  void small_commits_are_sent_together_only_while_other_partitions_are_busy() {
    Node other = new Node("c", "d", group);
    assertThat(framesWhileWriting(other, 0)).isGreaterThanOrEqualTo(200);

    framesWhileWriting(other, 2);
    assertThat(framesWhileWriting(other, 2)).isLessThanOrEqualTo(20);
    loop.advance(TIMING.tick());
    assertThat(b.log.held()).isEqualTo(a.log.held());
  }

  /** Writes one row in each of 200 ms, and returns the number of frames that this sent. */
  private int framesWhileWriting(Node other, int rowsOfOther) {
    a.frames = 0;
    for (int millis = 0; millis < 200; millis++) {
      for (int row = 0; row < rowsOfOther; row++) {
        other.log.write("load");
      }
      a.log.write("row");
      loop.advance(1);
    }
    return a.frames;
  }
}
