package dev.converge.edge.client;

import com.fasterxml.jackson.databind.JsonNode;
import dev.converge.edge.client.core.EntityName;
import dev.converge.edge.client.core.Queued;
import dev.converge.edge.client.internal.core.DeviceState;
import dev.converge.edge.client.internal.core.Input;
import dev.converge.edge.client.internal.value.TrackedEntity;
import dev.converge.edge.client.internal.view.EngineView;
import dev.converge.edge.protocol.internal.EntityState;
import dev.converge.entity.internal.types.WireException;
import dev.converge.pekko.Effect;
import dev.converge.pekko.SessionToken;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * A cache of the displayed state of viewed entities: a new write is folded on top incrementally,
 * however many are pending. To be used under the lock of the loop.
 */
final class ViewCache {
  private static final int KEPT = 100;

  private final Loop loop;

  /** Entities that are fetched again once in a run: the nodes may have the older version too. */
  private final Set<EntityName> refetched = new HashSet<>();

  private final Map<EntityName, CachedView> kept =
      new LinkedHashMap<>(KEPT, 0.75f, true) {
        private static final long serialVersionUID = 1L;

        @Override
        protected boolean removeEldestEntry(Map.Entry<EntityName, CachedView> eldest) {
          return size() > KEPT;
        }
      };

  ViewCache(Loop loop) {
    this.loop = loop;
  }

  /** An entity with its own writes on top. */
  static final class CachedView {
    final @Nullable TrackedEntity known;
    final @Nullable EntityState confirmed;
    final EngineView<?, ?, ?>.Stack stack;
    final List<Long> writes = new ArrayList<>();
    final List<Long> failed = new ArrayList<>();

    /** The {@code PendingQueue.stamp} for which the writes were last compared with the queue. */
    @Nullable Object stamp;

    final List<String> problems = new ArrayList<>();

    /** The write on top that gave a new document its first fields, or 0. */
    private long creation;

    private CachedView(
        @Nullable TrackedEntity known,
        @Nullable EntityState confirmed,
        EngineView<?, ?, ?>.Stack stack) {
      this.known = known;
      this.confirmed = confirmed;
      this.stack = stack;
    }

    /** Returns the creation on which a further command builds, or 0. */
    long creationUnder(JsonNode command) {
      return stack.lacksDocument() || is(command, "replace") ? 0 : creation;
    }

    private boolean lacksDocumentFor(JsonNode command) {
      return stack.lacksDocument() && (is(command, "patch") || is(command, "edit"));
    }

    private boolean creates(JsonNode command) {
      return stack.lacksDocument()
          ? !is(command, "delete")
          : creation != 0 && is(command, "replace");
    }

    private static boolean is(JsonNode command, String name) {
      return command.path("command").asText().equals(name);
    }

    private void add(long seq, JsonNode command) {
      writes.add(seq);
      creation = creates(command) ? seq : creation;
      replay(seq, command);
    }

    private void replay(long seq, JsonNode command) {
      String problem;
      try {
        Effect.Refuse<?> refusal = stack.replay(command);
        problem = refusal == null ? null : refusal.reason();
      } catch (RuntimeException e) {
        // It succeeded on an earlier state. The entity stays usable, and a gateway decides.
        problem = "write " + seq + " cannot be applied locally: " + e;
      }
      if (problem != null) {
        problems.add(problem);
      }
    }
  }

  CachedView of(EntityName name, EngineView<?, ?, ?> type) {
    DeviceState state = loop.state();
    TrackedEntity known = state.entities().get(name);
    CachedView view = kept.get(name);
    Object stamp = state.queue().stamp(name);
    if (view != null && view.known == known && view.stamp == stamp) {
      return view;
    }
    if (view != null && view.known != known && type.isSequence()) {
      view = echoed(name, view);
    }
    List<Long> failed = failed(name, type);
    if (view == null
        || view.known != known
        || !view.writes.equals(onTop(name))
        || !view.failed.equals(failed)) {
      view = confirmed(name, type);
      for (long seq : onTop(name)) {
        JsonNode command = loop.command(seq);
        if (view.lacksDocumentFor(command) && hasOtherBase(seq)) {
          view.writes.add(seq); // it would show as a fragment
        } else {
          view.add(seq, command);
        }
      }
      for (long seq : failed) {
        view.failed.add(seq);
        view.replay(seq, loop.command(seq));
      }
    }
    kept.put(name, view);
    view.stamp = loop.state().queue().stamp(name);
    return view;
  }

  /**
   * Keeps the cached view of a text or list if its new confirmed state adds only this device's
   * oldest writes, which saves decoding all runs after each sync. Returns null if it adds anything
   * else.
   */
  private @Nullable CachedView echoed(EntityName name, CachedView old) {
    DeviceState state = loop.state();
    TrackedEntity known = state.entities().get(name);
    if (known == null
        || old.known == null
        || old.known.isProvisional()
        || !old.problems.isEmpty()
        || old.stack.isOutdated()) {
      return null;
    }
    SessionToken expected = old.known.seen();
    int taken = 0;
    for (long seq : old.writes) {
      Queued write = state.queue().get(seq);
      SessionToken place = write == null || !write.isIn() ? null : write.place();
      if (place == null) {
        break;
      }
      expected = expected.merge(place);
      taken++;
    }
    if (!expected.equals(known.seen())) {
      return null;
    }
    // Positions alone would hide another author's event that precedes ours in the same log.
    EntityState confirmed = loop.confirmed(name);
    try {
      if (events(confirmed) - events(old.confirmed) != taken) {
        return null;
      }
    } catch (IllegalArgumentException corrupt) {
      return null; // decoding reports it
    }
    CachedView next = new CachedView(known, confirmed, old.stack);
    next.writes.addAll(old.writes.subList(taken, old.writes.size()));
    return next;
  }

  private static long events(@Nullable EntityState state) {
    String version = state == null ? null : state.version();
    long events = 0;
    if (version != null) {
      for (long count : SessionToken.parse(version).positions().entries().values()) {
        events += count;
      }
    }
    return events;
  }

  private boolean hasOtherBase(long seq) {
    Queued write = loop.state().queue().get(seq);
    return write != null && loop.state().hasOtherBase(write);
  }

  /**
   * Returns the failed writes that still count. The goods of a sale may have left the shop although
   * its batch was refused, so an escrow keeps its units until the application drops the write.
   */
  private List<Long> failed(EntityName name, EngineView<?, ?, ?> type) {
    List<Long> writes = new ArrayList<>();
    for (Queued write : type.isEscrow() ? loop.state().queue().of(name) : List.<Queued>of()) {
      if (write.status().isLeft()) {
        writes.add(write.seq());
      }
    }
    return writes;
  }

  private List<Long> onTop(EntityName name) {
    List<Long> writes = new ArrayList<>();
    for (Queued write : loop.state().queue().of(name)) {
      if (write.isOnTop()) {
        writes.add(write.seq());
      }
    }
    return writes;
  }

  /**
   * Decodes the stored state, and has it fetched again if an older version of the type wrote it.
   */
  private CachedView confirmed(EntityName name, EngineView<?, ?, ?> type) {
    EntityState confirmed = loop.confirmed(name);
    EngineView<?, ?, ?>.Stack stack;
    try {
      stack = type.stack(name.id(), confirmed);
    } catch (WireException e) {
      loop.take(new Input.Outdated(name, true));
      CachedView empty =
          new CachedView(loop.state().entities().get(name), null, type.stack(name.id(), null));
      empty.problems.add("the stored state cannot be read and will be reloaded: " + e.getMessage());
      return empty;
    }
    if (stack.isOutdated() && refetched.add(name)) {
      loop.take(new Input.Outdated(name, false));
    }
    return new CachedView(loop.state().entities().get(name), confirmed, stack);
  }

  /** Stores the commands of a batch, which are valid, and applies them to the cached views. */
  void addAll(Map<EntityName, JsonNode> commands, Runnable store) {
    Map<EntityName, CachedView> before = new HashMap<>(kept);
    kept.keySet().removeAll(commands.keySet());
    long seq = loop.state().nextSeq();
    store.run();
    for (Map.Entry<EntityName, JsonNode> part : commands.entrySet()) {
      CachedView view = before.get(part.getKey());
      if (view != null) {
        view.add(seq, part.getValue()); // the next use compares its writes with the queue
        kept.put(part.getKey(), view);
      }
      seq++;
    }
  }

  /**
   * Applies a command to the cached view, then stores it. Returns the number of its write.
   *
   * @throws RefusedException if it breaks a rule; the view is unchanged
   */
  long add(EntityName name, EngineView<?, ?, ?> type, JsonNode command, LongSupplier store) {
    CachedView view = of(name, type);
    boolean creates = view.creates(command);
    Effect.Refuse<?> refusal = view.stack.add(command);
    if (refusal != null) {
      throw new RefusedException(RefusedException.COMMAND, refusal.reason(), refusal.code());
    }
    kept.remove(name); // in case it is not stored, or merged into another
    long next = loop.state().nextSeq();
    long seq = store.getAsLong();
    if (seq == next) {
      view.writes.add(seq);
      view.creation = creates ? seq : view.creation;
      view.stamp = loop.state().queue().stamp(name);
      kept.put(name, view);
    }
    return seq;
  }
}
