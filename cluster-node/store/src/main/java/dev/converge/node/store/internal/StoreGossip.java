package dev.converge.node.store.internal;

import dev.converge.crdt.clock.CausalContext;
import dev.converge.crdt.clock.ReplicaId;
import dev.converge.node.store.Writer;
import dev.converge.node.store.internal.bucket.Buckets;
import dev.converge.node.store.internal.bucket.Page;
import dev.converge.node.store.internal.sync.LinkTimeout;
import dev.converge.node.store.internal.sync.PeerQueue;
import dev.converge.node.store.internal.sync.Quorum;
import dev.converge.node.store.internal.sync.StoreMessage;
import dev.converge.node.store.internal.sync.StoreMessage.Body;
import dev.converge.node.store.internal.sync.StoreMessage.BucketDots;
import dev.converge.node.store.internal.sync.StoreMessage.BucketPosition;
import dev.converge.node.store.internal.sync.StoreMessage.ChangedDigests;
import dev.converge.node.store.internal.sync.StoreMessage.Close;
import dev.converge.node.store.internal.sync.StoreMessage.Closed;
import dev.converge.node.store.internal.sync.StoreMessage.Compare;
import dev.converge.node.store.internal.sync.StoreMessage.DeltaRequest;
import dev.converge.node.store.internal.sync.StoreMessage.DeltaResponse;
import dev.converge.node.store.internal.sync.StoreMessage.Digests;
import dev.converge.node.store.internal.sync.StoreMessage.Equal;
import dev.converge.node.store.internal.sync.StoreMessage.PageRequest;
import dev.converge.node.store.internal.sync.StoreMessage.PageResponse;
import dev.converge.node.store.internal.sync.StoreMessage.Part;
import dev.converge.node.store.internal.sync.StoreMessage.Push;
import dev.converge.node.store.internal.sync.StoreMessage.PushAck;
import dev.converge.node.store.internal.sync.StoreMessage.Sender;
import dev.converge.node.store.internal.sync.StoreMessage.Status;
import dev.converge.replica.peer.LinkLoad;
import dev.converge.replica.wire.SharedReplicaIds;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The gossip protocol by which the nodes' stores converge. Writes are pushed immediately, and
 * anti-entropy repairs whatever a push has missed.
 *
 * <table>
 * <caption>Anti-entropy, driven by the node that lacks data</caption>
 * <tr><th>Request</th><th>Response</th></tr>
 * <tr><td>{@link Compare} the entire store</td>
 *     <td>{@link Equal}, the {@link Digests} of all buckets, or the {@link ChangedDigests}</td></tr>
 * <tr><td>{@link PageRequest} for differing buckets</td>
 *     <td>{@link PageResponse} with their observed and live dots</td></tr>
 * <tr><td>{@link DeltaRequest} for missing dots</td>
 *     <td>{@link DeltaResponse} with deltas, in pieces</td></tr>
 * </table>
 *
 * <p>The requesting node sets the pace, with one pull of limited size in flight for each peer.
 * {@link PeerDigests} decides which buckets to pull, and {@link SyncResponder} implements the
 * responding side. Received data is kept even if a pull fails. So that it crosses a narrow link
 * only once, a bucket is pulled from one peer at a time, and not while a push to it is on its way.
 *
 * <p>This is a state machine: it takes inputs and the time, updates the {@link LocalStore}, and
 * returns the messages to send. Not thread-safe.
 */
public final class StoreGossip {
  /** Time between two comparisons with a peer. */
  static final long COMPARE_MILLIS = 500;

  /** The comparison interval for a silent peer, which only probes whether it is back. */
  private static final long SILENT_COMPARE_MILLIS = 2_000;

  /** The interval at which a read repeats its request. */
  private static final long RETRY_MILLIS = 1_000;

  /** A response with more digests waits for the link like other bulk data. */
  private static final int MANY_DIGESTS = 150;

  private static final int BUCKETS_PER_PULL = 256;

  /** An input to the state machine. */
  public sealed interface Input {}

  /**
   * A peer is reachable, or its connection has changed so that recent messages may be lost.
   *
   * @param peer its name
   * @param system a number that differs for each connection
   */
  public record Up(String peer, long system) implements Input {}

  /** A peer is unreachable. Ignored if it has reconnected since. */
  public record Down(String peer, long system) implements Input {}

  /** A message has arrived. */
  public record Received(String peer, StoreMessage message) implements Input {}

  /** Local writes are ready to be pushed. */
  public record Written(List<Part> parts) implements Input {}

  /** A write or a read waits for its quorum. */
  public record Await(Quorum quorum) implements Input {}

  /** Time has passed. */
  public enum Tick implements Input {
    /** The only one. */
    TICK
  }

  /**
   * A message to send.
   *
   * @param peer the receiver
   * @param body the content
   * @param whenSaved the buckets whose current state must be saved before it is sent
   */
  public record Outgoing(String peer, Body body, List<Integer> whenSaved) {}

  private final LocalStore store;
  private final Writer writer;
  private final int nodes;
  private final RestartGapCloser restartGaps;
  private final SyncResponder responder;
  private final Function<String, LinkLoad> loads;
  private final InterruptedPages interrupted = new InterruptedPages();
  private final Map<String, GossipPeer> peers = new TreeMap<>();

  /** The latest process run of each node. Messages from earlier runs are ignored. */
  private final Map<String, Long> processes = new HashMap<>();

  /** The digests of each peer's latest connection, also after its end. */
  private final Map<String, PeerDigests> lastDigests = new HashMap<>();

  private final Map<Long, Quorum> open = new TreeMap<>();
  private long lastNumber;
  private long retryAt;
  private List<Outgoing> out = new ArrayList<>();

  /** True while pushes wait for the remaining inputs of {@link #stepAll}. */
  private boolean isGathering;

  /**
   * Creates the state machine.
   *
   * @param nodes the number of configured nodes
   */
  public StoreGossip(LocalStore store, Writer writer, int nodes) {
    this(store, writer, nodes, 0, _ -> LinkLoad.IDLE);
  }

  /**
   * Creates a state machine whose requests are numbered after {@code lastNumber}.
   *
   * @param loads the present load of the link to each peer
   */
  public StoreGossip(
      LocalStore store,
      Writer writer,
      int nodes,
      long lastNumber,
      Function<String, LinkLoad> loads) {
    this.loads = loads;
    this.lastNumber = lastNumber;
    this.store = store;
    this.writer = writer;
    this.nodes = nodes;
    this.restartGaps = new RestartGapCloser(store, writer, nodes);
    this.responder = new SyncResponder(store);
  }

  /** Returns whether there are peers, and this node has caught up with all that are not silent. */
  boolean hasMetPeers() {
    return peers.values().stream().anyMatch(peer -> peer.isMet)
        && peers.values().stream().allMatch(peer -> peer.isMet || peer.isSilent);
  }

  /** Returns the number of peers. */
  int peerCount() {
    return peers.size();
  }

  /**
   * Returns whether new writes should be taken now. While every peer has a batch in flight, they
   * are left to accumulate.
   */
  public boolean wantsWrites() {
    List<GossipPeer> there = peers.values().stream().filter(peer -> !peer.isSilent).toList();
    return there.isEmpty() || there.stream().anyMatch(peer -> peer.queue.isIdle());
  }

  /** Processes one input, and returns the messages to send. */
  public List<Outgoing> step(Input input, long nowMillis) {
    out = new ArrayList<>();
    process(input, nowMillis);
    return out;
  }

  /** Processes inputs in order. Their writes share a push, and thus one commit of each peer. */
  List<Outgoing> stepAll(List<Input> inputs, long nowMillis) {
    out = new ArrayList<>();
    isGathering = true;
    try {
      inputs.forEach(input -> process(input, nowMillis));
    } finally {
      isGathering = false;
    }
    peers.values().forEach(peer -> pushNext(peer, nowMillis));
    return out;
  }

  private void process(Input input, long nowMillis) {
    switch (input) {
      case Received received -> received(received.peer(), received.message(), nowMillis);
      case Written written -> written(written.parts(), nowMillis);
      case Await await -> await(await.quorum(), nowMillis);
      case Up up -> up(up, nowMillis);
      case Down down -> down(down);
      case Tick _ -> tick(nowMillis);
    }
  }

  private void send(GossipPeer peer, Body body) {
    out.add(new Outgoing(peer.at, body, List.of()));
  }

  // Peers and time

  private void up(Up up, long now) {
    GossipPeer known = peers.get(up.peer());
    if (known == null || known.system != up.system()) {
      if (known != null) {
        known.abandonAll();
      }
      GossipPeer peer =
          new GossipPeer(up.peer(), up.system(), new PeerQueue(() -> ++lastNumber), now);
      PeerDigests earlier = lastDigests.put(up.peer(), peer.digests);
      if (earlier != null) {
        peer.digests.resume(earlier);
      }
      peers.put(up.peer(), peer);
      open.values().forEach(quorum -> requestQuorum(peer, quorum, now));
      compare(peer, now);
    }
  }

  private void down(Down down) {
    GossipPeer peer = peers.get(down.peer());
    if (peer != null && peer.system == down.system()) {
      peer.abandonAll();
      peers.remove(peer.at);
    }
  }

  private void tick(long now) {
    restartGaps.refresh();
    open.values().removeIf(quorum -> quorum.done().isDone());
    boolean isRetry = now >= retryAt;
    retryAt = isRetry ? now + RETRY_MILLIS : retryAt;
    if (isRetry) {
      interrupted.dropJoined(store);
    }
    for (GossipPeer peer : peers.values()) {
      peer.load = loads.apply(peer.at);
      if (peer.isSilent || peer.silence.hasExpired(now, peer.load, peer.load.receivesBulk())) {
        silent(peer, now);
        continue;
      }
      peer.queue.tick(now, peer.load);
      pushNext(peer, now);
      tickPulls(peer, now);
      // During a pull, only a cheap comparison is worth learning what the peer is pushing.
      if (now >= peer.compareAt && (peer.pull == null || peer.digests.isKnown())) {
        compare(peer, now);
      }
      if (isRetry) {
        open.values().stream()
            .filter(quorum -> quorum.isRead() && !quorum.hasReached(peer.at))
            .filter(quorum -> peer.reads.values().stream().noneMatch(p -> p.reading == quorum))
            .forEach(quorum -> requestQuorum(peer, quorum, now));
      }
    }
  }

  private void tickPulls(GossipPeer peer, long now) {
    boolean isBusy = peer.load.receivesBulk();
    // On a busy link, the deltas of a read that has timed out are still on their way.
    peer.abandonReads(read -> read.hasTimedOut(now, peer.load) || (done(read) && !isBusy));
    if (peer.pull != null && peer.pull.hasTimedOut(now, peer.load)) {
      peer.abandonPull();
    } else if (peer.pull == null && !peer.todo.isEmpty()) {
      nextPull(peer, now);
    }
    // Time spent waiting for the link does not lengthen the pause after the round.
    peer.roundSince = isBusy ? now : peer.roundSince;
  }

  private void silent(GossipPeer peer, long now) {
    if (!peer.isSilent) {
      peer.isSilent = true;
      peer.queue.clear();
      peer.abandonAll();
      peer.digests.expire();
    }
    if (now >= peer.compareAt) {
      peer.compareAt = now + SILENT_COMPARE_MILLIS;
      send(peer, new Compare(responder.root(), 0));
    }
  }

  private void heard(GossipPeer peer, long now) {
    peer.silence.restart(now);
    if (peer.isSilent) {
      peer.isSilent = false;
      peer.compareAt = now;
      open.values().forEach(quorum -> requestQuorum(peer, quorum, now));
    }
  }

  private static boolean done(BucketPull pull) {
    return pull.reading != null && pull.reading.done().isDone();
  }

  // Writes of this node

  private void written(List<Part> parts, long now) {
    for (Part part : parts) {
      if (part.delta().size() <= PeerQueue.BATCH_BYTES) { // more is left to anti-entropy
        PeerQueue.Item item = new PeerQueue.Item(part.bucket(), part.base(), part.delta(), null);
        for (GossipPeer peer : peers.values()) {
          if (!peer.isSilent) {
            peer.queue.offer(item);
          }
        }
      }
    }
    peers.values().forEach(peer -> pushNext(peer, now));
  }

  private void pushNext(GossipPeer peer, long now) {
    if (isGathering) {
      return;
    }
    peer.queue
        .next(now)
        .ifPresent(batch -> {
          List<Part> parts = new ArrayList<>(batch.items().size());
          batch
              .items()
              .forEach(item -> parts.add(new Part(item.bucket(), item.base(), item.delta())));
          send(peer, new Push(batch.number(), batch.isAwaited(), parts));
        });
  }

  private void await(Quorum quorum, long now) {
    if (open.put(quorum.number(), quorum) == null) {
      peers.values().forEach(peer -> requestQuorum(peer, quorum, now));
    }
  }

  private void requestQuorum(GossipPeer peer, Quorum quorum, long now) {
    if (peer.isSilent || !quorum.wants(peer.at)) {
      return;
    }
    if (quorum.isRead()) {
      BucketPull pull = new BucketPull(++lastNumber, quorum, store, writer, interrupted, now);
      peer.reads.put(pull.number, pull);
      send(peer, new PageRequest(pull.number, List.of(new BucketPosition(quorum.bucket(), null))));
    } else {
      peer.queue.offer(new PeerQueue.Item(quorum.bucket(), quorum.base(), quorum.delta(), quorum));
      pushNext(peer, now);
    }
  }

  // Messages from peers

  private void received(String from, StoreMessage message, long now) {
    GossipPeer peer = peers.get(from);
    Sender sender = message.from();
    if (peer == null || peer.system != sender.system()) {
      return;
    } else if (processes.getOrDefault(sender.name(), 0L) > sender.process()) {
      store.peerTracker().ignored(sender.name(), now);
      return;
    }
    Long earlier = processes.put(sender.name(), sender.process());
    if (earlier != null && earlier != sender.process()) {
      peer.digests.expire();
    }
    store.peerTracker().heard(sender.name(), now);
    heard(peer, now);
    Body body = message.body();
    switch (body) {
      case Push push -> {
        try {
          pushed(peer, sender, push);
        } finally {
          store.announce();
        }
      }
      case PushAck ack -> {
        for (PeerQueue.Item item : peer.queue.confirmed(ack.batch())) {
          if (item.waiting() != null) {
            item.waiting().reachedBy(peer.at);
          }
        }
        pushNext(peer, now);
      }
      case Compare compare -> respond(peer, compare, now);
      case Equal equal -> {
        peer.unansweredSince = null;
        peer.digests.allEqual();
        peer.isMet = true;
        if (equal.isAll()) {
          restartGaps.allEqual(sender.name());
          store.peerTracker().same(sender.name());
        }
      }
      case Close close -> {
        List<Integer> closed = responder.closeGaps(sender, close);
        if (!closed.isEmpty()) {
          out.add(new Outgoing(peer.at, new Closed(closed), closed));
        }
      }
      case Closed closed ->
          closed.buckets().forEach(bucket -> restartGaps.closed(sender.name(), bucket));
      case Digests digests -> {
        // The first digests may have waited long for the link, and then lack the latest pushes.
        if (peer.digests.isKnown() || digests.status().version() == 0) {
          peer.unansweredSince = null;
        }
        peer.digests.update(digests);
        differs(peer, sender.name(), digests.status(), now);
      }
      case ChangedDigests changes -> {
        if (peer.digests.isKnown()) {
          peer.unansweredSince = null;
        }
        if (peer.digests.update(changes)) {
          differs(peer, sender.name(), changes.status(), now);
        }
      }
      case PageRequest request -> send(peer, responder.respond(request));
      case PageResponse pages -> pages(peer, pages, now);
      case DeltaRequest want -> responder.respond(want).forEach(given -> send(peer, given));
      case DeltaResponse given -> given(peer, given, now);
    }
  }

  /**
   * Joins the deltas that continue the sender's dots without a gap (the causal delta-merging
   * condition of Almeida, Shoker, Baquero 2018). Otherwise a counter's sum could arrive without the
   * lost delta that removed an earlier sum. Anti-entropy delivers the skipped deltas.
   */
  private void pushed(GossipPeer peer, Sender sender, Push push) {
    List<Integer> buckets = new ArrayList<>();
    boolean isComplete = true;
    ReplicaId replica = SharedReplicaIds.of(ReplicaId.of(sender.name()));
    for (Part part : push.parts()) {
      CausalContext here = Buckets.context(store.bucket(part.bucket()).state());
      if (!here.containsRange(replica, sender.process() + 1, part.base())) {
        isComplete = false;
        peer.digests.missed(part.bucket());
        continue;
      }
      peer.digests.pushed(part.bucket());
      store.joinUnannounced(part.bucket(), BucketCodec.decode(part.delta().toArrayUnsafe()));
      if (push.isAwaited()) {
        buckets.add(part.bucket());
      }
    }
    if (isComplete || !push.isAwaited()) { // else it is sent again
      out.add(new Outgoing(peer.at, new PushAck(push.batch()), buckets));
    }
  }

  // Comparing

  private void compare(GossipPeer peer, long now) {
    peer.compareAt = now + COMPARE_MILLIS;
    peer.unansweredSince = Objects.requireNonNullElse(peer.unansweredSince, now);
    send(peer, new Compare(responder.root(), peer.digests.version()));
    List<BucketDots> open = restartGaps.open();
    if (!open.isEmpty()) {
      send(peer, new Close(open));
    }
  }

  /** Responds to a comparison, unless a large response to an earlier one is still on its way. */
  private void respond(GossipPeer peer, Compare compare, long now) {
    if (peer.sendingDigests != null
        && compare.since() != peer.sentVersion
        && !peer.sendingDigests.hasExpired(now, peer.load, peer.load.sendsBulk())) {
      return;
    }
    Body response = responder.respond(compare, () -> pushing(peer));
    boolean isLarge =
        response instanceof Digests
            || (response instanceof ChangedDigests it && it.changed().size() > MANY_DIGESTS);
    peer.sendingDigests = isLarge ? new LinkTimeout(COMPARE_MILLIS / 4, now) : null;
    peer.sentVersion = responder.version();
    send(peer, response);
  }

  private BitSet pushing(GossipPeer peer) {
    BitSet buckets = peer.queue.buckets();
    if (!wantsWrites()) {
      IntStream.range(0, Buckets.COUNT).filter(store::isChanged).forEach(buckets::set);
    }
    return buckets;
  }

  private void differs(GossipPeer peer, String name, Status status, long now) {
    for (int i = 0; i < Buckets.COUNT; i++) {
      if (isEqual(peer, i) && !status.partial().get(i)) {
        restartGaps.equal(name, i);
        store.peerTracker().same(name, i);
      }
    }
    if (peer.pull == null) {
      // The first round must bring all that the peer has, also while its pushes never end.
      BitSet expected = peer.isMet ? expectedPushes(now) : new BitSet();
      BitSet arrived = new BitSet();
      peers.values().forEach(it -> it.digests.addRecentlyPushedTo(arrived));
      BitSet due = peer.digests.compare(store, expected, arrived, hearsAll());
      due.stream().forEach(i -> peer.todo.putIfAbsent(i, new BucketPosition(i, null)));
      peer.roundSince = now;
      nextPull(peer, now);
    }
  }

  private boolean isEqual(GossipPeer peer, int bucket) {
    return peer.digests.of(bucket) == store.bucket(bucket).digest();
  }

  /** Returns the buckets of which a push may be on its way. */
  private BitSet expectedPushes(long now) {
    BitSet expected = new BitSet();
    for (GossipPeer peer : peers.values()) {
      expected.or(peer.digests.pushing());
      if (peer.isResponseQueued(now)) {
        expected.set(0, Buckets.COUNT); // its report may be queued behind a push
      }
    }
    return expected;
  }

  private boolean hearsAll() {
    return peers.size() >= nodes - 1 && peers.values().stream().noneMatch(peer -> peer.isSilent);
  }

  // Pulling

  private void nextPull(GossipPeer peer, long now) {
    peer.pull = null;
    peer.todo.keySet().removeIf(bucket -> isEqual(peer, bucket));
    if (peer.todo.isEmpty()) {
      peer.isMet = true;
      return;
    }
    List<BucketPosition> positions = new ArrayList<>();
    for (BucketPosition position : peer.todo.values()) {
      if (positions.size() == BUCKETS_PER_PULL) {
        break;
      }
      if (peers.values().stream().noneMatch(it -> it.isFetching(position.bucket()))) {
        positions.add(position);
      }
    }
    if (!positions.isEmpty()) {
      peer.pull = new BucketPull(++lastNumber, null, store, writer, interrupted, now);
      peer.requested.clear();
      positions.forEach(position -> peer.requested.set(position.bucket()));
      send(peer, new PageRequest(peer.pull.number, positions));
    }
  }

  private static @Nullable BucketPull pull(GossipPeer peer, long number) {
    return peer.pull != null && peer.pull.number == number ? peer.pull : peer.reads.get(number);
  }

  private void pages(GossipPeer peer, PageResponse pages, long now) {
    BucketPull pull = pull(peer, pages.pull());
    if (pull == null) {
      return;
    }
    if (pull.reading == null) {
      peer.requested.clear();
    }
    for (Page page : pages.pages()) {
      BucketPosition more = pull.page(page, now);
      if (pull.reading != null) {
        continue;
      }
      if (more == null) {
        peer.todo.remove(page.bucket());
      } else {
        peer.todo.put(page.bucket(), more);
      }
    }
    continuePull(peer, pull, true, now);
  }

  private void continuePull(GossipPeer peer, BucketPull pull, boolean isFirst, long now) {
    List<BucketDots> wanted = pull.wanted(isFirst);
    if (!wanted.isEmpty()) {
      if (pull.reading != null && isSlowlyFetched(pull.reading.bucket(), pull, peer)) {
        peer.reads.remove(pull.number); // a tick repeats the read
      } else {
        send(peer, new DeltaRequest(pull.number, wanted));
      }
      return;
    }
    if (pull.reading == null) {
      nextPull(peer, now);
      if (peer.pull == null) {
        // Compare again, but pause for longer after a long round to leave time for other peers.
        peer.compareAt = now + Math.max(COMPARE_MILLIS / 2, 2 * (now - peer.roundSince));
      }
      return;
    }
    BucketPosition next = pull.takeNext();
    if (next != null) {
      send(peer, new PageRequest(pull.number, List.of(next)));
      return;
    }
    peer.reads.remove(pull.number);
    if (pull.isComplete()) {
      pull.reading.reachedBy(peer.at);
    }
  }

  /**
   * Returns whether another pull is in a long transfer of a bucket, on a link that a read from
   * {@code asked} may share. A peer that is much closer is behind another link.
   */
  private boolean isSlowlyFetched(int bucket, BucketPull read, GossipPeer asked) {
    for (GossipPeer peer : peers.values()) {
      Predicate<BucketPull> isSlow =
          pull -> pull.hasPartOf(bucket) || (pull.isFetching(bucket) && peer.load.receivesBulk());
      if (peer.load.minRoundTrip() <= 2 * asked.load.minRoundTrip()
          && peer.pulls().filter(pull -> pull != read).anyMatch(isSlow)) {
        return true;
      }
    }
    return false;
  }

  private void given(GossipPeer peer, DeltaResponse given, long now) {
    BucketPull pull = pull(peer, given.pull());
    if (pull == null) {
      return;
    }
    for (Part part : given.parts()) {
      pull.given(part.bucket(), part.delta(), now);
    }
    if (given.isLast()) {
      continuePull(peer, pull, false, now);
    }
  }
}
