package dev.converge.replica.journal;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import dev.converge.replica.wire.LogEntry;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Props;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.pattern.Patterns;
import org.apache.pekko.persistence.typed.PersistenceId;
import org.apache.pekko.persistence.typed.RecoveryCompleted;
import org.apache.pekko.persistence.typed.RecoveryFailed;
import org.apache.pekko.persistence.typed.javadsl.CommandHandler;
import org.apache.pekko.persistence.typed.javadsl.EventHandler;
import org.apache.pekko.persistence.typed.javadsl.EventSourcedBehavior;
import org.apache.pekko.persistence.typed.javadsl.SignalHandler;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** An ordinary persistent actor that starts again while its last write is under way. */
class RestartedActorTest {
  private static final Duration LIMIT = Duration.ofSeconds(30);

  @TempDir Path folder;
  private JournalDatabase database;
  private ActorSystem<Void> system;

  /** Writes what it is told; its state is all of that. */
  static final class Notes extends EventSourcedBehavior<String, String, String> {
    final CompletableFuture<String> recovered = new CompletableFuture<>();

    Notes(String id) {
      super(PersistenceId.ofUniqueId(id));
    }

    @Override
    public String emptyState() {
      return "";
    }

    @Override
    public CommandHandler<String, String, String> commandHandler() {
      return (state, text) -> Effect().persist(text);
    }

    @Override
    public EventHandler<String, String> eventHandler() {
      return (state, text) -> state + text;
    }

    @Override
    public SignalHandler<String> signalHandler() {
      return newSignalHandlerBuilder()
          .onSignal(RecoveryCompleted.instance(), recovered::complete)
          .onSignal(
              RecoveryFailed.class, (state, it) -> recovered.completeExceptionally(it.failure()))
          .build();
    }
  }

  @BeforeEach
  void start() {
    database = TestDatabase.create(TestDatabase.Kind.SQLITE, folder).open();
    system =
        ActorSystem.create(
            Behaviors.empty(), "test", database.pluginConfig().withFallback(ConfigFactory.load()));
    JournalBinding.of(system.classicSystem()).bind(database);
  }

  @AfterEach
  void stop() {
    system.terminate();
    Samples.await(system.getWhenTerminated());
    database.close();
  }

  private ActorRef<String> start(Notes notes, String name) {
    return system.systemActorOf(notes, name, Props.empty());
  }

  @Test
  void it_finds_what_it_had_written_last() throws Exception {
    Notes before = new Notes("notes");
    ActorRef<String> first = start(before, "first");
    Samples.await(before.recovered);
    CountDownLatch held = new CountDownLatch(1);
    CountDownLatch released = new CountDownLatch(1);
    database.append((promise, all) -> {
      held.countDown();
      await(released);
      return new LogEntry.Floor(all);
    });
    await(held);
    first.tell("a");
    Samples.await(Patterns.gracefulStop(Adapter.toClassic(first), LIMIT));

    Notes again = new Notes("notes");
    start(again, "again");
    // Another one asks after it, and is answered: so was it, if it does not wait.
    Notes other = new Notes("other");
    start(other, "other");
    Samples.await(other.recovered);
    released.countDown();

    assertThat(Samples.await(again.recovered)).isEqualTo("a");
  }

  private static void await(CountDownLatch latch) {
    try {
      assertThat(latch.await(LIMIT.toSeconds(), TimeUnit.SECONDS)).isTrue();
    } catch (InterruptedException e) {
      throw new IllegalStateException(e);
    }
  }
}
