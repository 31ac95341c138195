package dev.converge.node.sync.gateway;

import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.converge.edge.protocol.Frame;
import dev.converge.edge.protocol.internal.EntityState;
import dev.converge.engine.fold.UserCodeException;
import dev.converge.entity.internal.types.Keys;
import dev.converge.node.changes.KeyPage;
import dev.converge.node.changes.KeySelection;
import dev.converge.node.sync.gateway.EncodedStates.Encoded;
import dev.converge.node.sync.session.OpenSession;
import dev.converge.node.sync.session.ScopedFilters;
import dev.converge.pekko.EntityUnavailableException;
import dev.converge.pekko.SessionToken;
import dev.converge.replica.threads.Failures;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Builds one {@code changes} frame. It adds the entities that the device names as behind, and then
 * those of a listing, until the frame is full or a busy gateway runs out of time. Used by one
 * thread at a time.
 */
final class ChangesPage {
  /** The number of entities that are read concurrently, once the first have proved to be small. */
  private static final int AT_ONCE = 64;

  /**
   * The most bytes of states that one round of reads keeps; later ones are read again. The round's
   * first state is kept in addition, even if it arrives last, so that every round makes progress.
   */
  private static final long ROUND_BYTES = 2 << 20;

  /** Stands for a state that did not fit its round. */
  private static final Encoded DROPPED =
      new Encoded(EntityState.gone("", "", ""), SessionToken.EMPTY, null, 0, false);

  /** Reading an entity costs about as much as this many bytes of state. */
  private static final int READ_COST = 512;

  /** Ends a page that reads many states without sending them, as one with conditions may. */
  private static final long MAX_COST = 8 << 20;

  /** If this many listed entities fail together, and none succeeds, the fault is the gateway's. */
  private static final int MANY = 8;

  /** The typical bytes of an item beside its id and state. */
  static final int ENVELOPE = 64;

  private final long deadline;
  private final BooleanSupplier isBusy;
  private final ResponseStates states;
  private final Function<String, CompletableFuture<Encoded>> reader;
  private final @Nullable UserPage user;
  private final @Nullable ConsistentPage consistent;
  private final OpenSession open;
  private final SyncCursor from;
  private final KeySelection behind;
  private final @Nullable String end;
  private final int room;
  private final List<String> keys;
  private final List<EntityState> items = new ArrayList<>();

  /** The positions of the items that a batch may have changed. */
  private final List<Integer> together = new ArrayList<>();

  private final AtomicLong cost = new AtomicLong();
  private int next;
  private long size;
  private boolean isCutShort;

  /** The keys whose reads have failed for a reason that may be transient. */
  private final List<String> failed = new ArrayList<>();

  /** The keys of the items that report an erasure or the loss of access. */
  private final Set<String> urgent = new HashSet<>();

  /** Creates an empty page; {@code reader} returns an entity as the caller may see it. */
  ChangesPage(
      ResponseStates states,
      Function<String, CompletableFuture<Encoded>> reader,
      @Nullable UserPage user,
      @Nullable ConsistentPage consistent,
      OpenSession open,
      SyncCursor from,
      KeySelection behind,
      KeyPage listing,
      int room,
      Duration timeout,
      BooleanSupplier isBusy) {
    this.deadline = System.nanoTime() + timeout.toNanos();
    this.isBusy = isBusy;
    this.states = states;
    this.reader = reader;
    this.user = user;
    this.consistent = consistent;
    this.open = open;
    this.from = from;
    this.behind = behind;
    this.end = listing.end();
    this.room = consistent == null ? room : consistent.room(listing, room);
    this.keys = new ArrayList<>(behind.keys());
    listing.keys().stream().filter(key -> !behind.keys().contains(key)).forEach(keys::add);
  }

  CompletionStage<ChangesPage> fill() {
    if (isFull()) {
      return completedFuture(this);
    }
    List<CompletableFuture<Encoded>> reads = new ArrayList<>();
    AtomicLong bytes = new AtomicLong();
    for (String key : keys.subList(next, Math.min(keys.size(), next + open.statesPerRound()))) {
      boolean isFirst = reads.isEmpty();
      reads.add(
          read(key)
              .thenApply(state -> {
                cost.addAndGet(READ_COST + state.size());
                return bytes.addAndGet(state.size()) <= ROUND_BYTES || isFirst ? state : DROPPED;
              }));
    }
    CompletableFuture<Void> all = CompletableFuture.allOf(reads.toArray(CompletableFuture[]::new));
    return all.handle((_, _) -> true)
        .completeOnTimeout(false, deadline - System.nanoTime(), TimeUnit.NANOSECONDS)
        .thenCompose(_ -> {
          if (mustCutShort(all)) {
            take(reads);
            isCutShort = !isFull();
            return completedFuture(this);
          }
          return all.handle((_, error) -> error)
              .thenCompose(error -> {
                if (error != null && !isolate(reads)) {
                  return CompletableFuture.failedFuture(error);
                }
                take(reads);
                long fit = ROUND_BYTES * reads.size() / (1 + bytes.get());
                open.statesPerRound(Math.clamp(fit, 1, AT_ONCE));
                return fill();
              });
        });
  }

  private CompletableFuture<Encoded> read(String key) {
    String type = Keys.typeOf(key);
    String id = Keys.idOf(key);
    return open.who().scopes().hasEntity(type, id)
        ? reader.apply(key)
        : completedFuture(Encoded.failed(key, ScopedFilters.refusal(type, id)));
  }

  /**
   * Replaces the failed reads by their problems. Returns false if the device should use another
   * gateway, or cannot be informed of the entities that the cursor skips.
   */
  private boolean isolate(List<CompletableFuture<Encoded>> reads) {
    int listed = next + reads.size() - Math.max(next, behind.keys().size());
    if (!open.isDevice()
        || (listed >= MANY
            && reads.stream().allMatch(CompletableFuture::isCompletedExceptionally))) {
      return false;
    }
    for (int i = 0; i < reads.size(); i++) {
      String key = keys.get(next + i);
      if (reads.get(i).isCompletedExceptionally()) {
        failed.add(key);
      }
      reads.set(
          i, reads.get(i).exceptionally(e -> EncodedStates.unavailable(key, Failures.cause(e))));
    }
    return true;
  }

  /**
   * Returns whether reads are late or have failed because of overload. The device then keeps its
   * session; a failure at an idle gateway sends it to another one instead.
   */
  private boolean mustCutShort(CompletableFuture<Void> reads) {
    Throwable error = reads.handle((_, e) -> e).getNow(null);
    Throwable cause = error == null ? null : Failures.cause(error);
    boolean isLate =
        cause == null
            ? System.nanoTime() - deadline >= 0
            : cause instanceof EntityUnavailableException;
    return cause instanceof ReadDeferredException || (isLate && isBusy.getAsBoolean());
  }

  /** Adds the states up to the first that is missing. */
  private void take(List<CompletableFuture<Encoded>> reads) {
    for (CompletableFuture<Encoded> read : reads) {
      if (isFull() || !read.isDone() || read.isCompletedExceptionally() || read.join() == DROPPED) {
        return;
      }
      add(keys.get(next++), read.join());
    }
  }

  Set<String> urgent() {
    return urgent;
  }

  ResponseStates states() {
    return states;
  }

  /** Returns the work that the page has caused, in bytes of state. */
  long cost() {
    return cost.get();
  }

  /**
   * Returns whether the cursor makes no progress, so that the device must not ask again at once.
   */
  boolean isDeferred() {
    return (isCutShort && next == 0) || withholdsBatches();
  }

  /** Returns whether failed or late reads would make a loaded device show part of a batch. */
  private boolean isSplit() {
    if (consistent == null || end != null) {
      return false;
    }
    List<String> late = isCutShort ? keys.subList(next, keys.size()) : List.of();
    return failed.stream().anyMatch(consistent::isTogether)
        || (!together.isEmpty()
            && (consistent.isTorn() || late.stream().anyMatch(consistent::isTogether)));
  }

  /** Discards a split page if another attempt may complete it. Returns whether it did. */
  boolean discardIfSplit() {
    return !together.isEmpty()
        && end == null
        && urgent.isEmpty()
        && open.lists().holdsBack(isSplit());
  }

  /**
   * Returns whether the frame omits what batches have changed, and keeps the cursor. That must not
   * stop other entities, so they have to fit the page and be distinguishable.
   */
  private boolean withholdsBatches() {
    return consistent != null
        && isSplit()
        && (isCutShort || next == keys.size())
        && keys.stream().allMatch(consistent::knowsBatches);
  }

  /**
   * A device requests named states again if it could not apply them. So that these cannot block the
   * listing, they do not count towards its size limit, and one listed key always follows them.
   */
  private boolean isFull() {
    int named = behind.keys().size();
    return next == keys.size()
        || (next > 0 && next != named && cost.get() >= MAX_COST)
        || (next < named ? size >= ResponseLimits.DEFAULT.size() : next > named && size >= room);
  }

  private void add(String key, Encoded encoded) {
    if (encoded == ConsistentPage.LATER) {
      return;
    }
    EntityState state = encoded.state();
    if (state.problem() != null) {
      if (open.isDevice()) {
        items.add(state);
        size += ENVELOPE + key.length() + encoded.size();
      }
      return;
    }
    // Under access rules an entity's groups can change without an event of its own.
    boolean hasChanged =
        state.erased() != null
            || (user != null && user.isAlwaysSent(key))
            || !from.token().covers(encoded.seen());
    if (!hasChanged && !behind.has(key)) {
      return;
    }
    boolean isWanted;
    try {
      isWanted = !state.gone() && encoded.meetsConditions(open);
    } catch (UserCodeException e) {
      add(key, EncodedStates.unavailable(key, e));
      return;
    }
    // Erasures and the loss of access must never wait.
    boolean isTogether =
        hasChanged && state.state() != null && consistent != null && consistent.isTogether(key);
    int position = items.size();
    if (isWanted) {
      boolean isWhole = behind.has(key) || (isTogether && open.lists().isRepeated(from.token()));
      items.add(states.add(key, encoded, isWhole));
      size += ENVELOPE + key.length() + encoded.size();
    } else if (behind.keys().contains(key)
        || (hasChanged && !from.token().equals(SessionToken.EMPTY))) {
      open.sent(key, null);
      items.add(EntityState.gone(state.type(), state.id(), state.seen()));
      size += ENVELOPE + key.length();
    }
    if (isTogether && items.size() > position) {
      together.add(position);
    }
    if (state.state() == null && items.size() > position) {
      urgent.add(key);
    }
  }

  /**
   * Returns the frame.
   *
   * @param upTo the token that holds after the last page
   * @param fingerprint see {@link SyncCursor.Page#fingerprint}
   */
  Frame.Changes frame(long ask, SessionToken upTo, String fingerprint, long finalTo, long now) {
    if (withholdsBatches()) {
      for (int i = together.size() - 1; i >= 0; i--) {
        items.remove((int) together.get(i));
      }
      open.lists().sentTogether(from.token());
      return new Frame.Changes(ask, items, from.text(), 0, true);
    }
    SyncCursor complete = from.advancedTo(upTo, open, now);
    String last = next < keys.size() ? keys.get(Math.max(0, next - 1)) : end;
    SyncCursor reached;
    if (last == null) {
      // Ignores what other gateways have sent beyond this token. They sent nothing for an entity
      // that the device has only just selected, and its changes have not arrived here.
      reached = complete;
    } else if (next < behind.keys().size() || (isCutShort && next == behind.keys().size())) {
      reached = from;
    } else {
      reached =
          new SyncCursor(
              from.token(),
              new SyncCursor.Page(upTo, last, fingerprint),
              complete.time(),
              complete.scopes());
    }
    if (last == null && !together.isEmpty()) {
      together.forEach(position -> items.set(position, items.get(position).asTogether()));
      open.lists().sentTogether(from.token());
    }
    return new Frame.Changes(ask, items, reached.text(), finalTo, last != null);
  }
}
