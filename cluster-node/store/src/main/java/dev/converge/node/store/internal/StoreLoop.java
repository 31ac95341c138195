package dev.converge.node.store.internal;

import dev.converge.crdt.ORMap;
import dev.converge.crdt.Variant;
import dev.converge.node.store.Writer;
import dev.converge.node.store.internal.StoreGossip.Outgoing;
import dev.converge.node.store.internal.bucket.BucketRange;
import dev.converge.node.store.internal.share.StoreResources;
import dev.converge.node.store.internal.sync.PushPause;
import dev.converge.node.store.internal.sync.Quorum;
import dev.converge.node.store.internal.sync.StoreMessage;
import dev.converge.node.store.internal.sync.StoreMessage.Part;
import dev.converge.node.store.internal.sync.StoreMessage.Sender;
import dev.converge.node.store.internal.sync.StoreSerializer;
import dev.converge.node.store.internal.type.WireFormatException;
import dev.converge.replica.logging.Loggers;
import dev.converge.replica.peer.LinkLoad;
import dev.converge.replica.peer.PeerTransport;
import dev.converge.replica.threads.SerialExecutor;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.pekko.util.ByteString;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Runs the {@link StoreGossip} on its own serial executor, and delivers its messages and timers.
 * Whenever a peer's connection changes, the peer is treated as new, so that messages in flight are
 * sent again. Thread-safe.
 */
public final class StoreLoop implements AutoCloseable {
  private static final Logger LOG = Loggers.of(StoreLoop.class);
  private static final Duration TICK = Duration.ofMillis(100);

  /** Writes within this interval are sent together. */
  private static final Duration COALESCING = Duration.ofMillis(10);

  private static final StoreSerializer SERIALIZER = new StoreSerializer();

  private final LocalStore store;
  private final StoreGossip exchange;
  private final Sender self;
  private final BucketRange buckets;
  private final SerialExecutor thread;
  private final AtomicBoolean isStarted = new AtomicBoolean();

  /** True while a notification of writes has been sent to the thread but not yet processed. */
  private final AtomicBoolean isFlushScheduled = new AtomicBoolean();

  /** The saved writes and the quorums that the exchange has yet to see, in order. */
  private final Queue<StoreGossip.Input> inbox = new ConcurrentLinkedQueue<>();

  private final AtomicBoolean isDrainScheduled = new AtomicBoolean();

  /** True during the pause after a push of saved writes, which ends with another drain. */
  private volatile boolean isPausing;

  /** True if the inbox may hold a quorum, which does not wait for the end of a pause. */
  private volatile boolean isAwaited;

  /** The thread that is in {@link #together}, if any. */
  private volatile @Nullable Thread gatherer;

  private volatile boolean hasMetPeers;
  private final List<PeerTransport> transports = new CopyOnWriteArrayList<>();

  // The following fields are confined to the thread.

  /** The number by which the exchange identifies each peer that is up. */
  private final Map<String, Long> connectionIds = new HashMap<>();

  private long lastConnectionId;
  private boolean isFlushDue;
  private boolean isCoalescing;

  /** The pause that begins once a peer has acknowledged the last flush. */
  private Duration owedPause = Duration.ZERO;

  /**
   * Creates a loop without transports.
   *
   * @param nodes the number of configured nodes
   * @param ended receives the first {@link Error}
   */
  public StoreLoop(
      LocalStore store,
      Writer writer,
      long process,
      int nodes,
      StoreResources resources,
      CompletableFuture<Throwable> ended) {
    this.store = store;
    this.exchange = new StoreGossip(store, writer, nodes, resources.firstRequest(), this::load);
    this.buckets = resources.buckets();
    this.self = new Sender(writer.replica().name(), process, 0);
    this.thread = resources.exchange("converge-store-exchange", ended);
  }

  /** Adds a transport. A message takes the first one that reaches its peer. */
  public void connect(PeerTransport transport) {
    transports.add(transport);
    transport.onReceive(this::received);
    transport.onNewWay(peer -> execute(() -> renew(peer)));
    start();
  }

  /** Removes a transport, which must then report each of its peers as changed. */
  void disconnect(PeerTransport transport) {
    transports.remove(transport);
  }

  private void start() {
    if (isStarted.compareAndSet(false, true)) {
      thread.later(Duration.ZERO, this::tick);
      written();
    }
  }

  /** Signals local writes to push. */
  public void written() {
    if (isStarted.get()
        && !store.isDurable()
        && !isFlushScheduled.get()
        && isFlushScheduled.compareAndSet(false, true)) {
      execute(() -> {
        isFlushDue = true;
        flush();
      });
    }
  }

  /** Pushes saved writes to the peers. */
  public void push(List<Part> parts) {
    if (isStarted.get()) {
      inbox.add(new StoreGossip.Written(parts));
      scheduleDrain();
    }
  }

  /** Registers a read or write that waits for other nodes. */
  public void await(Quorum quorum) {
    if (quorum.isRead()) {
      execute(() -> step(new StoreGossip.Await(quorum)));
    } else {
      inbox.add(new StoreGossip.Await(quorum));
      isAwaited = true;
      scheduleDrain();
    }
  }

  /** Runs an action, and sends the writes that it pushes or awaits as one batch. For one thread. */
  void together(Runnable action) {
    gatherer = Thread.currentThread();
    try {
      action.run();
    } finally {
      gatherer = null;
      scheduleDrain();
    }
  }

  private void scheduleDrain() {
    if (!Thread.currentThread().equals(gatherer)
        && (isAwaited || !isPausing)
        && !inbox.isEmpty()
        && isDrainScheduled.compareAndSet(false, true)) {
      execute(this::drain);
    }
  }

  /** Returns whether the store has caught up with its peers at least once. */
  public boolean hasMetPeers() {
    return hasMetPeers;
  }

  private void received(byte[] message) {
    try {
      received((StoreMessage) SERIALIZER.fromBinary(message, StoreSerializer.MANIFEST));
    } catch (WireFormatException e) {
      LOG.error("cannot decode a store message from a peer: {}", e.getMessage());
    }
  }

  private void received(StoreMessage message) {
    execute(() -> {
      String peer = message.from().name();
      Long connectionId = connectionIds.get(peer);
      if (connectionId != null) {
        Sender from = new Sender(peer, message.from().process(), connectionId);
        try {
          step(new StoreGossip.Received(peer, new StoreMessage(from, message.body())));
        } catch (WireFormatException e) {
          LOG.error("cannot decode a store message from {}: {}", peer, e.getMessage());
        }
        flush();
      }
    });
  }

  private void execute(Runnable task) {
    thread.execute(task);
  }

  // On the thread

  private @Nullable PeerTransport transportTo(String peer) {
    for (PeerTransport transport : transports) {
      if (transport.isUp(peer)) {
        return transport;
      }
    }
    return null;
  }

  private LinkLoad load(String peer) {
    PeerTransport transport = transportTo(peer);
    return transport == null ? LinkLoad.IDLE : transport.load(peer);
  }

  private void renew(String peer) {
    Long before = connectionIds.remove(peer);
    if (transportTo(peer) != null) {
      connectionIds.put(peer, ++lastConnectionId);
      step(new StoreGossip.Up(peer, lastConnectionId));
    } else if (before != null) {
      step(new StoreGossip.Down(peer, before));
    }
  }

  private void drain() {
    isDrainScheduled.set(false);
    isAwaited = false;
    List<StoreGossip.Input> inputs = new ArrayList<>();
    int deltas = 0;
    for (StoreGossip.Input input = inbox.poll(); input != null; input = inbox.poll()) {
      inputs.add(input);
      deltas += input instanceof StoreGossip.Written written ? written.parts().size() : 0;
    }
    Duration pause = PushPause.afterSaved(deltas);
    if (!isPausing && !pause.isZero()) {
      isPausing = true;
      thread.later(pause, this::paused);
    }
    deliver(exchange.stepAll(inputs, thread.millis()));
  }

  private void paused() {
    isPausing = false;
    drain();
  }

  private void tick() {
    thread.aligned(TICK, this::tick); // the partitions of a worker share one wake-up
    step(StoreGossip.Tick.TICK);
    hasMetPeers |= exchange.hasMetPeers();
    flush();
  }

  private void flush() {
    if (isCoalescing || (!isFlushDue && owedPause.isZero()) || !exchange.wantsWrites()) {
      return;
    }
    isCoalescing = true;
    if (!owedPause.isZero()) {
      thread.later(owedPause, this::coalesced);
      owedPause = Duration.ZERO;
    } else {
      isFlushDue = false;
      thread.later(COALESCING, this::coalesced);
      isFlushScheduled.set(false);
      long start = thread.nanoTime();
      List<Part> parts = new ArrayList<>();
      for (LocalStore.BucketChanges taken : store.takeChanged()) {
        ORMap<String, Variant> own = taken.unsaved().own();
        if (own != null && exchange.peerCount() > 0) {
          parts.add(new Part(taken.bucket(), taken.unsaved().base(), encoded(own)));
        }
      }
      if (!parts.isEmpty()) {
        owedPause = PushPause.afterUnsaved(parts.size(), thread.nanoTime() - start);
        step(new StoreGossip.Written(parts));
      }
    }
  }

  private void coalesced() {
    isCoalescing = false;
    flush();
  }

  public static ByteString encoded(ORMap<String, Variant> delta) {
    return ByteString.fromArrayUnsafe(BucketCodec.encode(delta));
  }

  private void step(StoreGossip.Input input) {
    deliver(exchange.step(input, thread.millis()));
  }

  private void deliver(List<Outgoing> messages) {
    for (Outgoing outgoing : messages) {
      if (outgoing.whenSaved().isEmpty() || !store.isDurable()) {
        send(outgoing);
      } else {
        CompletableFuture<?>[] saved =
            outgoing.whenSaved().stream().map(store::whenSaved).toArray(CompletableFuture[]::new);
        CompletableFuture.allOf(saved).thenRun(() -> execute(() -> send(outgoing)));
      }
    }
  }

  private void send(Outgoing outgoing) {
    PeerTransport transport = transportTo(outgoing.peer());
    if (transport != null) {
      transport.send(
          outgoing.peer(), SERIALIZER.toBinary(new StoreMessage(self, outgoing.body()), buckets));
    }
  }

  /** Returns monotonic milliseconds. */
  long millis() {
    return thread.millis();
  }

  @Override
  public void close() {
    thread.close();
  }
}
