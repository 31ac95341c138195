package dev.converge.edge.client;

import com.fasterxml.jackson.databind.JsonNode;
import dev.converge.edge.client.core.Contents;
import dev.converge.edge.client.core.DeviceState;
import dev.converge.edge.client.core.DeviceSync;
import dev.converge.edge.client.core.Effect;
import dev.converge.edge.client.core.EntityName;
import dev.converge.edge.client.core.Handling;
import dev.converge.edge.client.core.Input;
import dev.converge.edge.client.core.Moment;
import dev.converge.edge.client.core.News;
import dev.converge.edge.client.core.Patches;
import dev.converge.edge.client.core.Phase;
import dev.converge.edge.client.core.Queued;
import dev.converge.edge.client.core.Self;
import dev.converge.edge.client.core.Settings;
import dev.converge.edge.client.shell.Transport;
import dev.converge.edge.client.store.DeviceStore;
import dev.converge.edge.client.store.StoreException;
import dev.converge.edge.protocol.EntityState;
import dev.converge.edge.protocol.Frame;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Does what the machine says: one step at a time, each stored before anything is sent or told. News
 * goes out on a thread of its own, so that whoever hears it may do as they like.
 */
final class Loop implements Transport.Listener, AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(Loop.class);

  private final Settings settings;

  /** Makes a new run of a device. Each load needs one, as it numbers writes from 1 again. */
  private final Function<String, Self> self;

  private final DeviceStore store;
  private final Transport transport;

  /**
   * Called under the lock, while the store still has what the news is about; its result runs
   * outside.
   */
  private final Function<News, Runnable> listener;

  private final SyncLog log;
  private final ScheduledThreadPoolExecutor timer = executor("converge-sync");
  private final ScheduledThreadPoolExecutor teller = executor("converge-sync-news");
  private final Platform platform;
  private final long start;
  private DeviceState state;
  private @Nullable ScheduledFuture<?> wake;
  private boolean isClosed;

  Loop(
      EdgeConfig config,
      Function<String, Self> self,
      DeviceStore store,
      Transport transport,
      Function<News, Runnable> listener) {
    this.settings = config.settings();
    this.platform = config.platform();
    this.start = platform.steadyMillis();
    this.self = self;
    this.store = store;
    this.transport = transport;
    this.listener = listener;
    this.state = load();
    this.log = new SyncLog(state.self().device());
  }

  private static ScheduledThreadPoolExecutor executor(String name) {
    ScheduledThreadPoolExecutor executor =
        new ScheduledThreadPoolExecutor(
            1,
            task -> {
              Thread thread = new Thread(task, name);
              thread.setDaemon(true);
              return thread;
            });
    executor.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
    executor.setRemoveOnCancelPolicy(true);
    return executor;
  }

  private DeviceState load() {
    int gateway = ThreadLocalRandom.current().nextInt(1 << 20);
    Contents contents = store.load();
    return DeviceState.of(settings, self.apply(contents.device()), contents, gateway, now());
  }

  Moment now() {
    return new Moment(
        platform.wallMillis(),
        platform.steadyMillis() - start,
        ThreadLocalRandom.current().nextDouble());
  }

  synchronized DeviceState state() {
    return state;
  }

  synchronized @Nullable EntityState confirmed(EntityName name) {
    return store.state(name);
  }

  synchronized JsonNode command(long seq) {
    return store.command(seq);
  }

  /**
   * Takes a command of the application, and returns the number of the write that holds it.
   *
   * @throws StoreException if it could not be stored; then nothing has happened
   */
  synchronized long write(
      EntityName name,
      int schema,
      JsonNode command,
      Handling handling,
      @Nullable Coalescer coalescer) {
    if (isClosed) {
      throw new IllegalStateException("the device is closed");
    }
    Queued last = state.coalescible(name, handling);
    JsonNode merged =
        last == null || coalescer == null
            ? null
            : coalescer.merge(store.command(last.seq()), command);
    if (last != null && merged != null) {
      take(new Input.Coalesced(last, merged.toString().length()), merged);
      return last.seq();
    }
    long seq = state.nextSeq();
    take(new Input.Command(name, schema, command.toString().length(), handling), command);
    return seq;
  }

  void take(Input input) {
    try {
      take(input, null);
    } catch (StoreException e) {
      LOG.error("the device's data cannot be stored; trying again", e);
    }
  }

  private synchronized void take(Input input, @Nullable JsonNode command) {
    if (isClosed) {
      return;
    }
    Deque<Input> inputs = new ArrayDeque<>(List.of(input));
    try {
      while (!inputs.isEmpty()) {
        DeviceSync.Next next = DeviceSync.step(state, now(), inputs.pop());
        for (Effect effect : next.effects()) {
          if (effect instanceof Effect.Save save) {
            store.save(save, command);
            inputs.add(new Input.Stored());
          } else {
            carryOut(effect);
          }
        }
        state = next.state();
      }
    } catch (StoreException e) {
      // What was decided is not stored, so it has not been: as after a start.
      transport.close(state.link());
      DeviceState before = state;
      state = load();
      before
          .rooms()
          .forEach(
              (room, presence) ->
                  state = DeviceSync.step(state, now(), new Input.Announce(presence)).state());
      if (before.phase() == Phase.PAUSED) {
        state = DeviceSync.step(state, now(), new Input.Pause()).state();
      }
      throw e;
    } finally {
      sleep();
    }
  }

  private void carryOut(Effect effect) {
    if (effect instanceof Effect.Open open) {
      transport.open(open.link(), open.gateway(), this);
    } else if (effect instanceof Effect.Close close) {
      transport.close(close.link());
    } else if (effect instanceof Effect.Send send) {
      transport.send(send.link(), List.of(send.frame()));
    } else if (effect instanceof Effect.SendWrites writes) {
      transport.send(writes.link(), List.of(writes.frame(store::command)));
    } else if (effect instanceof Effect.SendPart part) {
      transport.send(part.link(), List.of(part.frame(store::command)));
    } else if (effect instanceof Effect.Tell tell) {
      log.told(tell.news());
      teller.execute(listener.apply(tell.news()));
    }
  }

  /** Schedules the state machine's next wake-up. */
  private void sleep() {
    if (wake != null) {
      wake.cancel(false);
    }
    if (state.wakeAt() != DeviceState.NEVER) {
      long wait = Math.max(0, state.wakeAt() - now().steady());
      wake = timer.schedule(() -> take(new Input.Wake(false)), wait, TimeUnit.MILLISECONDS);
    }
  }

  /**
   * Runs a task where news is told, after all that is known by now.
   *
   * @throws IllegalStateException if the device is closed
   */
  void afterNews(Runnable task) {
    try {
      teller.execute(task);
    } catch (RejectedExecutionException e) {
      throw new IllegalStateException("the device is closed", e);
    }
  }

  @Override
  public void opened(long link) {
    take(new Input.Opened(link));
  }

  @Override
  public synchronized void received(long link, List<Frame> message) {
    if (isClosed || link != state.link()) {
      return;
    }
    List<Frame> frames = new ArrayList<>();
    for (Frame frame : message) {
      if (frame instanceof Frame.Welcome welcome) {
        log.welcomed(welcome);
      }
      frames.add(
          frame instanceof Frame.Changes changes ? Patches.applied(changes, store::state) : frame);
    }
    take(new Input.Received(link, frames));
  }

  @Override
  public void progress(long link) {
    take(new Input.Progress(link));
  }

  @Override
  public void lost(long link, String why, long after) {
    take(new Input.Lost(link, why, after));
  }

  @Override
  public void close() {
    transport.close();
    synchronized (this) {
      if (!isClosed) {
        isClosed = true;
        timer.shutdownNow();
        teller.shutdown();
        store.close();
      }
    }
  }
}
