package dev.converge.pekko;

import static dev.converge.pekko.TestCluster.join;
import static dev.converge.pekko.javadsl.ReplicatedEventSourcing.noReply;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.converge.pekko.TestCluster.Node;
import dev.converge.pekko.javadsl.CommandHandler;
import dev.converge.pekko.javadsl.EventHandler;
import dev.converge.pekko.javadsl.PersistenceId;
import dev.converge.pekko.javadsl.ReplicatedEntityRef;
import dev.converge.pekko.javadsl.ReplicatedEventSourcedBehavior;
import dev.converge.pekko.javadsl.ReplicatedEventSourcing;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.apache.pekko.actor.typed.ActorRef;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Commands that wait for one entity together, and what their handlers can tell their callers. */
class ActorCommandsTest {
  private static final Duration LIMIT = Duration.ofSeconds(60);
  private static final long UNFOLDABLE = -1;

  sealed interface Command {}

  record Add(long by, ActorRef<String> replyTo) implements Command {}

  record Read(ActorRef<String> replyTo) implements Command {}

  record Visit(Consumer<Long> visitor) implements Command {}

  record Added(long by) {}

  private final List<String> steps = new CopyOnWriteArrayList<>();
  private final EntityType<Command, Added, Long> type =
      ReplicatedEventSourcing.entityType("sum", Sum::new);

  @TempDir Path folder;
  private TestCluster cluster;
  private Node node;
  private boolean mayReply = true;
  private ReplicatedEntityRef<Command> sum;
  private TestProbe<String> probe;

  private class Sum extends ReplicatedEventSourcedBehavior<Command, Added, Long> {
    Sum(PersistenceId id) {
      super(id);
    }

    @Override
    public boolean mayReplyFromHandler() {
      return mayReply && super.mayReplyFromHandler();
    }

    @Override
    public Long emptyState() {
      return 0L;
    }

    @Override
    protected CommandHandler<Command, Added, Long> commandHandler() {
      return (state, command) -> {
        if (parkedEventCount() > 0) {
          return Effect().refuse(parkedEventCount() + " parked");
        } else if (command instanceof Add add) {
          steps.add("handled");
          return Effect()
              .persist(new Added(add.by()))
              .thenRun(() -> steps.add("committed"))
              .thenReply(add.replyTo(), after -> "added " + after);
        } else if (command instanceof Read read) {
          read.replyTo().tell("read " + state);
        } else if (command instanceof Visit visit) {
          visit.visitor().accept(state);
        }
        return Effect().none();
      };
    }

    @Override
    protected EventHandler<Long, Added> eventHandler() {
      return (state, added, context) -> {
        if (added.by() == UNFOLDABLE) {
          throw new IllegalStateException("fails on purpose");
        }
        return state + added.by();
      };
    }
  }

  private void start(String config) {
    start(config, TestCluster.SETTINGS);
  }

  private void start(String config, Entities.Settings settings) {
    cluster = new TestCluster(folder, config);
    node = cluster.start("n1", settings, type);
    sum = ReplicatedEventSourcing.entityRefFor(node.system, node.entities, type, "a");
    probe = TestProbe.create(node.system);
  }

  @AfterEach
  void stop() {
    cluster.close();
  }

  /** Blocks the entity while commands are sent, so that it finds them all waiting. */
  private void whileBusy(Runnable send) {
    join(node.get(type, "a").run(new Read(noReply()), RunOptions.DEFAULT.withLimit(LIMIT)));
    CompletableFuture<Boolean> entered = new CompletableFuture<>();
    CompletableFuture<Boolean> gate = new CompletableFuture<>();
    sum.tell(
        new Visit(state -> {
          entered.complete(true);
          gate.join();
        }));
    try {
      join(entered);
      send.run();
    } finally {
      gate.complete(true);
    }
  }

  private void tellTogether(Command... commands) {
    whileBusy(() -> List.of(commands).forEach(sum::tell));
  }

  @Test
  void a_reply_from_a_handler_does_not_overtake_the_reply_to_a_write() {
    start("");
    Add add = new Add(1, probe.ref());
    Read read = new Read(probe.ref());
    tellTogether(add, read, add, read);

    assertThat(probe.receiveSeveralMessages(4, LIMIT))
        .containsExactly("added 1", "read 1", "added 2", "read 2");
  }

  @Test
  void a_handler_that_has_replied_does_not_run_again_when_a_later_command_fails() {
    start("");
    tellTogether(new Read(probe.ref()), new Add(UNFOLDABLE, noReply()), new Add(1, probe.ref()));

    assertThat(probe.receiveSeveralMessages(2, LIMIT)).containsExactly("read 0", "added 1");
  }

  @Test
  void commands_without_a_way_back_share_a_commit_for_which_a_callback_waits() {
    start("");
    Add add = new Add(1, noReply());
    Visit visit = new Visit(state -> steps.add("saw " + state));
    whileBusy(() -> List.of(add, add, visit).forEach(node.get(type, "a")::run));
    join(node.get(type, "a").get());

    assertThat(steps).containsExactly("handled", "handled", "committed", "committed", "saw 2");
  }

  @Test
  void an_entity_that_replies_only_from_effects_shares_commits_among_actors() {
    mayReply = false;
    start("");
    tellTogether(new Add(1, probe.ref()), new Add(1, probe.ref()));

    assertThat(probe.receiveSeveralMessages(2, LIMIT)).containsExactly("added 1", "added 2");
    assertThat(steps).containsExactly("handled", "handled", "committed", "committed");
  }

  @Test
  void a_burst_as_large_as_the_stash_of_pekko_is_applied() {
    start("");
    whileBusy(() -> {
      IntStream.range(0, 4_095).forEach(i -> sum.tell(new Add(1, noReply())));
      sum.tell(new Read(probe.ref()));
    });

    probe.expectMessage(LIMIT, "read 4095");
  }

  @Test
  void a_command_beyond_the_configured_limit_fails_with_the_name_of_the_setting() {
    start("converge.entities.max-waiting = 1000");
    whileBusy(() -> {
      IntStream.range(0, 1_000).forEach(i -> sum.tell(new Add(1, noReply())));
      assertThatThrownBy(() -> join(sum.<String>ask(Read::new, LIMIT)))
          .hasCauseInstanceOf(EntityUnavailableException.class)
          .hasMessageContainingAll("too many", "sum/a", "converge.entities.max-waiting");
    });
  }

  @Test
  void the_end_of_a_burst_may_wait_longer_than_the_request_timeout() {
    start("", new Entities.Settings(LIMIT, Duration.ofSeconds(2), 100, 1_000, LIMIT));
    whileBusy(() -> {
      IntStream.range(0, 4_000).forEach(i -> sum.tell(new Add(0, noReply())));
      sum.tell(new Read(probe.ref()));
      assertThatThrownBy(() -> join(node.get(type, "a").get()))
          .hasMessageContaining("did not respond");
    });

    probe.expectMessage(LIMIT, "read 0");
  }

  @Test
  void a_handler_on_a_node_with_old_code_detects_parked_events() {
    start("");
    EntityType<Command, Added, Long> newer =
        ReplicatedEventSourcing.entityType(
            "sum",
            id ->
                new Sum(id) {
                  @Override
                  public int schemaVersion() {
                    return 2;
                  }
                });
    Node upgraded = cluster.start("n2", newer);
    assertThat(join(sum.<String>ask(Read::new, LIMIT))).isEqualTo("read 0");
    join(upgraded.get(newer, "a").run(new Add(1, noReply())));
    cluster.settle();

    assertThatThrownBy(() -> join(sum.<String>ask(Read::new, LIMIT)))
        .hasRootCauseMessage("1 parked");
  }

  @Test
  void concurrency_is_reported_without_a_resolver_and_alike_on_every_replica() {
    EntityType<Command, Added, Long> type =
        ReplicatedEventSourcing.entityType(
            "sum",
            id ->
                new Sum(id) {
                  @Override
                  protected EventHandler<Long, Added> eventHandler() {
                    return (state, added, context) -> state + (context.concurrent() ? 100 : 1);
                  }
                });
    cluster = new TestCluster(folder);
    List<Node> nodes = List.of(cluster.start("n1", type), cluster.start("n2", type));
    nodes.forEach(each -> join(each.get(type, "a").run(new Add(1, noReply()))));
    cluster.settle();

    assertThat(nodes).map(each -> Deploys.state(each, type)).containsOnly(101L);
  }
}
