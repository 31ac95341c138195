package dev.converge.edge.client;

import com.fasterxml.jackson.databind.JsonNode;
import dev.converge.edge.client.core.EntityName;
import dev.converge.edge.client.core.News;
import dev.converge.edge.client.core.Queued;
import dev.converge.edge.client.core.Settings;
import dev.converge.edge.client.core.SyncError;
import dev.converge.edge.client.internal.core.Contents;
import dev.converge.edge.client.internal.core.DeviceState;
import dev.converge.edge.client.internal.core.DeviceSync;
import dev.converge.edge.client.internal.core.Effect;
import dev.converge.edge.client.internal.core.Input;
import dev.converge.edge.client.internal.shell.BearerToken;
import dev.converge.edge.client.internal.shell.ReceivedStates;
import dev.converge.edge.client.internal.shell.SyncLog;
import dev.converge.edge.client.internal.shell.TokenWatch;
import dev.converge.edge.client.internal.store.DeviceStore;
import dev.converge.edge.client.internal.store.KeyTable;
import dev.converge.edge.client.internal.store.MemoryStore;
import dev.converge.edge.client.internal.threads.Threads;
import dev.converge.edge.client.internal.value.DeviceIdentity;
import dev.converge.edge.client.internal.value.Moment;
import dev.converge.edge.client.shell.Transport;
import dev.converge.edge.client.store.StorageFullException;
import dev.converge.edge.client.store.StoreException;
import dev.converge.edge.protocol.Frame;
import dev.converge.edge.protocol.internal.BatchPart;
import dev.converge.edge.protocol.internal.EntityState;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/**
 * Runs the sync state machine and executes its effects, one step at a time. Each step is stored
 * before anything is sent or the application is notified.
 */
final class Loop implements Transport.Listener {
  final SyncReports reports = new SyncReports();
  private final Settings settings;

  /** Creates the identity of a new run. Each load needs one, as it numbers writes from 1 again. */
  private final Function<String, DeviceIdentity> self;

  private final DeviceTypes types;
  private final Transport transport;
  private final ReceivedStates arrivals;

  /** Null unless the transport's token comes from the application's supplier. */
  private final @Nullable TokenWatch tokenWatch;

  /** Called under the lock, while the store still has the data that the event refers to. */
  private final Consumer<News> listener;

  /** Called under the lock after the user's groups have changed. */
  private final Runnable onGroups;

  private final SyncLog log;
  private final ScheduledThreadPoolExecutor timer = Threads.single("converge-sync");
  private final Platform platform;
  private final long start;

  /** Subscription changes that could not be stored yet, in order. */
  private final Deque<Input> unstored = new ArrayDeque<>();

  private DeviceStore store;
  private DeviceState state;
  private Drafts drafts;
  private @Nullable ScheduledFuture<?> wake;
  private boolean hasScrubFailed;
  private boolean isClosed;

  Loop(
      EdgeConfig config,
      DeviceTypes types,
      Function<String, DeviceIdentity> self,
      DeviceStore store,
      Transport transport,
      @Nullable BearerToken supplied,
      Consumer<News> listener,
      Runnable onGroups) {
    this.settings = config.settings();
    this.platform = config.platform();
    this.start = platform.steadyMillis();
    this.self = self;
    this.store = store;
    this.transport = transport;
    this.arrivals = new ReceivedStates(store, types::find);
    this.listener = listener;
    this.onGroups = onGroups;
    this.types = types;
    this.state = load();
    this.drafts = new Drafts(store, types, state.queue());
    this.log = new SyncLog(LoggerFactory.getLogger(EdgeClient.class), state.self().device());
    this.tokenWatch =
        supplied == null
            ? null
            : new TokenWatch(
                supplied, settings, () -> state().phase(), () -> take(new Input.NewToken()));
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
    return BatchPart.unwrapped(store.command(seq));
  }

  synchronized @Nullable JsonNode draft(Queued write) {
    return drafts.of(write);
  }

  /** See {@link DeviceStore#keys}. The result is to be used under this object's lock. */
  synchronized @Nullable KeyTable keys(String type, @Nullable String definition) {
    return store.keys(type, definition);
  }

  synchronized boolean isClosed() {
    return isClosed;
  }

  synchronized void requireOpen() {
    if (isClosed) {
      throw new IllegalStateException("the device is closed");
    }
  }

  /**
   * Processes an input. A storage failure is not thrown; it causes a back-off and appears in the
   * status.
   */
  synchronized void take(Input input) {
    try {
      if (input instanceof Input.Wake) {
        storeWants();
      }
      request(input, null);
    } catch (StoreException e) {
      log.storageFailed(e);
    }
  }

  /** Changes the subscriptions. If that cannot be stored, it is tried again before each sync. */
  synchronized void subscribe(Input input) {
    if (!input.equals(unstored.peekLast())) {
      unstored.add(input);
    }
    try {
      storeWants();
    } catch (StoreException e) {
      log.storageFailed(e);
    }
  }

  private void storeWants() {
    while (!unstored.isEmpty()) {
      request(unstored.getFirst(), null);
      unstored.removeFirst();
    }
  }

  /**
   * Processes an input of the application.
   *
   * @param command of the write that it makes, or null
   * @throws StoreException if it could not be stored; then nothing has happened
   */
  synchronized void request(Input input, @Nullable JsonNode command) {
    if (isClosed) {
      return;
    }
    Deque<Input> inputs = new ArrayDeque<>(List.of(input));
    List<Effect> last = List.of();
    try {
      while (!inputs.isEmpty()) {
        DeviceSync.Next next = DeviceSync.step(state, now(), inputs.pop());
        last = next.effects();
        apply(next, command, inputs);
      }
    } catch (StoreException e) {
      recover(e);
      // The step may have been committed after all, and indexes and watches must not miss it.
      for (Effect effect : last) {
        if (effect instanceof Effect.Publish publish && publish.news() instanceof News.Changed) {
          listener.accept(publish.news());
        }
      }
      throw e;
    } finally {
      sleep();
    }
  }

  private void apply(DeviceSync.Next next, @Nullable JsonNode command, Deque<Input> inputs) {
    List<Effect> effects = next.effects();
    if (!effects.isEmpty() && effects.get(0) instanceof Effect.Save save) {
      drafts.before(save, state);
      store.save(save, command);
      drafts.after(save, next.state().queue());
      inputs.add(new Input.Stored());
    }
    boolean hasNewAccess = !Objects.equals(state.facts().access(), next.state().facts().access());
    state = next.state();
    if (hasNewAccess) {
      onGroups.run();
    }
    if (state.phase().isQuiet() && !hasScrubFailed) {
      scrub();
    }
    effects.forEach(effect -> carryOut(effect, inputs));
  }

  /** Reads the store again, as a commit that reports a failure may have succeeded. */
  private void recover(StoreException failure) {
    DeviceState stored = state;
    try {
      stored = load();
    } catch (StoreException again) {
      failure.addSuppressed(again);
    }
    String code =
        failure instanceof StorageFullException ? SyncError.STORAGE_FULL : SyncError.STORAGE_FAILED;
    SyncError error = new SyncError(code, String.valueOf(failure.getMessage()));
    apply(DeviceSync.recover(state, stored, now(), error), null, new ArrayDeque<>());
  }

  private void scrub() {
    try {
      store.scrub();
    } catch (StoreException e) {
      hasScrubFailed = true;
      log.storageFailed(e);
    }
  }

  private void carryOut(Effect effect, Deque<Input> inputs) {
    if (effect instanceof Effect.Open open) {
      transport.open(open.link(), open.gateway(), this);
    } else if (effect instanceof Effect.Close close) {
      transport.close(close.link());
    } else if (effect instanceof Effect.Send send) {
      transport.send(send.link(), List.of(send.frame()));
    } else if (effect instanceof Effect.SendEmpty empty) {
      transport.send(empty.link(), List.of());
    } else if (effect instanceof Effect.SendWrites writes) {
      send(writes, inputs);
    } else if (effect instanceof Effect.SendPart part) {
      transport.send(part.link(), List.of(part.frame(store::command)));
    } else if (effect instanceof Effect.Publish publish) {
      hasScrubFailed &= !(publish.news() instanceof News.Synced synced && synced.error() == null);
      log.published(publish.news());
      listener.accept(publish.news());
    }
  }

  private void send(Effect.SendWrites writes, Deque<Input> inputs) {
    Map<Long, JsonNode> commands = new HashMap<>();
    Map<Long, String> unsendable = new HashMap<>();
    for (Effect.Draft draft : writes.writes()) {
      long seq = draft.write().seq();
      JsonNode command = store.command(seq);
      commands.put(seq, command);
      String why = Commands.unsendable(command);
      if (why != null) {
        unsendable.put(seq, why);
      }
    }
    if (unsendable.isEmpty()) {
      transport.send(
          writes.link(), List.of(writes.frame(seq -> Objects.requireNonNull(commands.get(seq)))));
    } else {
      inputs.add(new Input.Unsendable(unsendable));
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

  @Override
  public void opened(long link) {
    take(new Input.Opened(link, transport.keepsOrder(link), tokenWatch != null));
  }

  @Override
  public synchronized void received(long link, List<Frame> message) {
    if (link == state.link()) {
      arrivals.inOrder(link, message, state).forEach(next -> process(link, next));
    }
  }

  private void process(long link, List<Frame> message) {
    if (isClosed || link != state.link()) {
      return;
    }
    List<Frame> frames = new ArrayList<>(message);
    try {
      frames.replaceAll(arrivals::prepare);
    } catch (StoreException e) {
      log.storageFailed(e);
      refused(link, SyncError.STORAGE_FAILED, String.valueOf(e.getMessage()), 0);
      return;
    }
    for (Frame frame : frames) {
      log.received(frame);
      if (frame instanceof Frame.Welcome welcome) {
        reports.welcomed(welcome);
      }
      if (frame instanceof Frame.Welcome welcome && tokenWatch != null) {
        tokenWatch.welcomed(welcome.denied());
      }
    }
    take(new Input.Received(link, frames));
  }

  @Override
  public void transferred(long sent, long received) {
    reports.transferred(sent, received);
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
  public void refused(long link, String code, String why, long after) {
    take(new Input.Lost(link, new SyncError(code, why), after));
  }

  /** Closes transport and store; {@code last} runs under the lock just before, the first time. */
  void close(Runnable last) {
    transport.close();
    if (tokenWatch != null) {
      tokenWatch.close();
    }
    closeStore(last);
  }

  /** The part of {@link #close} that may be called under the lock. */
  synchronized void closeStore(Runnable last) {
    if (!isClosed) {
      try {
        last.run();
        scrub();
      } finally {
        isClosed = true;
        timer.shutdownNow();
        store.close();
      }
    }
  }

  /** Drops all that a closed device still holds in memory. */
  synchronized void forget() {
    store = new MemoryStore(state.self().device());
    state = load();
    drafts = new Drafts(store, types, state.queue());
  }
}
