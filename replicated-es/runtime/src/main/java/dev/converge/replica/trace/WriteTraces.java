package dev.converge.replica.trace;

import dev.converge.crdt.clock.Dot;
import dev.converge.crdt.clock.ReplicaId;
import dev.converge.entity.internal.types.EventRecord;
import dev.converge.replica.wire.LogEntry;
import dev.converge.replica.wire.LogRow;
import io.opentelemetry.api.OpenTelemetry;
import io.opentelemetry.api.common.AttributeKey;
import io.opentelemetry.api.trace.Span;
import io.opentelemetry.api.trace.SpanContext;
import io.opentelemetry.api.trace.SpanKind;
import io.opentelemetry.api.trace.StatusCode;
import io.opentelemetry.api.trace.Tracer;
import io.opentelemetry.context.Context;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Follows the writes of a node to their effect at the others, as spans of OpenTelemetry:
 *
 * <pre>
 * entity        from the command to its answer
 *   commit      until it is in this node's journal
 *     push      to each peer, until that has told that it is stored there
 *       apply   at the peer, from its arrival to its commit
 * </pre>
 *
 * <p>A command is followed if it was given where a sampled span is {@linkplain Span#current()
 * current}. All that is known of it is in memory: a peer that catches up from the journal gets rows
 * alone. Of several events of a command the last one stands for all.
 *
 * <p>Thread-safe. Costs a look at an empty map, or at the thread's context, where nothing is
 * followed.
 */
public final class WriteTraces {
  /** Follows nothing. */
  public static final WriteTraces OFF = new WriteTraces(OpenTelemetry.noop(), "", false);

  /** The most rows, pushes and arrivals tracked at once. */
  static final int MOST = 1_000;

  private static final AttributeKey<String> NODE = AttributeKey.stringKey("converge.node");
  private static final AttributeKey<String> PEER = AttributeKey.stringKey("converge.peer");
  private static final AttributeKey<String> TYPE = AttributeKey.stringKey("converge.entity.type");
  private static final AttributeKey<String> ID = AttributeKey.stringKey("converge.entity.id");
  private static final AttributeKey<String> ORIGIN = AttributeKey.stringKey("converge.origin");
  private static final AttributeKey<Long> LSN = AttributeKey.longKey("converge.lsn");
  private static final AttributeKey<String> ERROR = AttributeKey.stringKey("error.type");

  private final Tracer tracer;
  private final String node;
  private final boolean showsIds;
  private final boolean isOff;

  /** Own events on their way into the journal. */
  private final Map<Event, SpanContext> committing = new ConcurrentHashMap<>();

  /** Own rows that were committed lately, by LSN. */
  private final ConcurrentSkipListMap<Long, SpanContext> committed = new ConcurrentSkipListMap<>();

  private final Map<Push, Span> pushes = new ConcurrentHashMap<>();
  private final Map<Row, Span> arrivals = new ConcurrentHashMap<>();

  private record Event(String key, Dot dot) {}

  private record Push(String peer, long lsn) {}

  private record Row(ReplicaId origin, long lsn) {}

  /**
   * Creates the instance for a node.
   *
   * @param telemetry where spans go
   * @param node its name
   * @param showsIds whether spans name entities by their ids
   */
  public WriteTraces(OpenTelemetry telemetry, String node, boolean showsIds) {
    this.tracer = telemetry.getTracer("dev.converge");
    this.node = node;
    this.showsIds = showsIds;
    this.isOff = telemetry == OpenTelemetry.noop();
  }

  private Span start(String name, SpanKind kind, SpanContext parent) {
    return tracer
        .spanBuilder(name)
        .setSpanKind(kind)
        .setParent(Context.root().with(Span.wrap(parent)))
        .setAttribute(NODE, node)
        .startSpan();
  }

  /**
   * Starts the span of a command, which must be {@link #end ended}; returns null if it is not
   * traced.
   */
  public @Nullable Span command(String type, String id) {
    SpanContext parent = isOff ? SpanContext.getInvalid() : Span.current().getSpanContext();
    if (!parent.isSampled()) {
      return null;
    }
    Span span = start("entity", SpanKind.INTERNAL, parent).setAttribute(TYPE, type);
    return showsIds ? span.setAttribute(ID, id) : span;
  }

  /** Ends a span. Only an error's type is recorded, since its message may contain private data. */
  public static void end(Span span, @Nullable Throwable error) {
    if (error != null) {
      span.setStatus(StatusCode.ERROR).setAttribute(ERROR, error.getClass().getName());
    }
    span.end();
  }

  /**
   * Starts commit spans for events about to be written.
   *
   * @param followed the last event of each command that is followed, with its span
   * @return to be told when they are stored, or why they are not
   */
  public Consumer<@Nullable Throwable> commits(String key, Map<EventRecord, Span> followed) {
    if (followed.isEmpty()) {
      return WriteTraces::nothing;
    }
    List<Span> commits = new ArrayList<>(followed.size());
    followed.forEach((event, command) -> {
      Span commit = start("commit", SpanKind.INTERNAL, command.getSpanContext());
      commits.add(commit);
      committing.put(new Event(key, event.dot()), commit.getSpanContext());
    });
    return error -> {
      commits.forEach(commit -> end(commit, error));
      followed.keySet().forEach(event -> committing.remove(new Event(key, event.dot())));
    };
  }

  private static void nothing(@Nullable Throwable error) {}

  /** Records that rows are committed. Must be called before any of them is sent. */
  public void committed(ReplicaId self, List<LogRow> rows) {
    if (committing.isEmpty() && arrivals.isEmpty()) {
      return;
    }
    for (LogRow row : rows) {
      if (!row.origin().equals(self)) {
        Span arrival = arrivals.remove(new Row(row.origin(), row.lsn()));
        if (arrival != null) {
          arrival.end();
        }
      } else if (row.entry() instanceof LogEntry.Event event && event.known() != null) {
        SpanContext commit = committing.remove(new Event(event.key(), event.known().dot()));
        if (commit != null) {
          committed.put(row.lsn(), commit);
          if (committed.size() > MOST) {
            committed.pollFirstEntry();
          }
        }
      }
    }
  }

  /**
   * Starts push spans for rows about to be sent to a peer.
   *
   * @param rows own ones, in order
   * @return which of them are followed, for {@link #arrived}; empty if none is, or the peer was
   *     told before
   */
  public List<Followed> pushed(String peer, ReplicaId self, List<LogRow> rows) {
    if (committed.isEmpty() || rows.isEmpty() || !rows.get(0).origin().equals(self)) {
      return List.of();
    }
    List<Followed> followed = new ArrayList<>();
    committed
        .subMap(rows.get(0).lsn(), true, rows.getLast().lsn(), true)
        .forEach((lsn, commit) -> {
          Push push = new Push(peer, lsn);
          if (!pushes.containsKey(push)) {
            Span span =
                start("push", SpanKind.PRODUCER, commit)
                    .setAttribute(PEER, peer)
                    .setAttribute(ORIGIN, self.toString())
                    .setAttribute(LSN, lsn);
            put(pushes, push, span);
            followed.add(new Followed(lsn, span.getSpanContext()));
          }
        });
    return followed;
  }

  /** Ends the push spans of local rows that a peer has stored up to {@code lsn}. */
  public void stored(String peer, long lsn) {
    if (!pushes.isEmpty()) {
      pushes.forEach((push, span) -> {
        if (push.peer().equals(peer) && push.lsn() <= lsn && pushes.remove(push, span)) {
          span.end();
        }
      });
    }
  }

  /**
   * Starts spans for the traced rows that a peer is sending.
   *
   * @param origin the peer, whose rows they are
   * @param held up to where its log is here already
   */
  public void arrived(ReplicaId origin, List<Followed> rows, long held) {
    if (isOff) {
      return;
    }
    for (Followed one : rows) {
      Span span =
          start("apply", SpanKind.CONSUMER, one.push())
              .setAttribute(ORIGIN, origin.toString())
              .setAttribute(LSN, one.lsn());
      if (one.lsn() <= held) {
        span.end(); // it came by another way
      } else {
        put(arrivals, new Row(origin, one.lsn()), span);
      }
    }
  }

  /** Notes what has begun. If there is too much of it, nobody will say how all that ended. */
  private static <K> void put(Map<K, Span> begun, K key, Span span) {
    if (begun.size() >= MOST) {
      begun.values().forEach(old -> end(old, new TimeoutException()));
      begun.clear();
    }
    begun.put(key, span);
  }
}
