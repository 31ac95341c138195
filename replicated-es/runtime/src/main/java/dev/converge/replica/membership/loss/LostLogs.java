package dev.converge.replica.membership.loss;

import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.engine.internal.membership.Membership;
import dev.converge.engine.internal.membership.Roster;
import dev.converge.replica.journal.ReplicaLog;
import dev.converge.replica.logging.Loggers;
import dev.converge.replica.membership.codec.VersionedReader;
import dev.converge.replica.membership.codec.VersionedWriter;
import dev.converge.replica.membership.state.MembershipContext;
import dev.converge.replica.membership.state.SharedValue;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.slf4j.Logger;

/**
 * The replicas whose databases have lost acknowledged commits. The rows after the cut-off of such a
 * replica never return, unlike those of other retired ones, so a token that names them must be
 * refused. Each replica stores the list and sends it to its peers. Runs on the loop, except for the
 * queries, which are thread-safe.
 */
public final class LostLogs {
  /** The name of the stored list, and the topic on which it is sent. */
  static final String STATE = "lost-logs";

  private static final int FORMAT_VERSION = 1;
  private static final int MOST = 100;
  private static final Duration REPORTED_FOR = Duration.ofDays(30);
  private static final Logger LOG = Loggers.of(LostLogs.class);

  /**
   * A loss.
   *
   * @param millis the time of its detection, since the Unix epoch
   * @param isCertain false if the database has changed in a way that may have lost nothing
   */
  public record Loss(ReplicaId replica, long millis, boolean isCertain) {}

  private final MembershipContext context;

  private final SharedValue shared;

  /** Oldest first. */
  private volatile List<Loss> losses = List.of();

  public LostLogs(MembershipContext context) {
    this.context = context;
    this.shared = new SharedValue(context, STATE, () -> encode(losses));
  }

  /** Reads the lists of this and former incarnations; blocks on the databases. */
  public void load(List<ReplicaLog> formerLogs) {
    context.log.state(STATE).map(LostLogs::decode).ifPresent(stored -> losses = stored);
    formerLogs.forEach(log -> log.state(STATE).map(LostLogs::decode).ifPresent(this::merge));
    shared.receive(bytes -> merge(decode(bytes)));
  }

  /** Records a loss before whatever is submitted to the journal next. */
  public void add(ReplicaId replica, boolean isCertain) {
    Loss loss = new Loss(replica, context.clock.wallMillis().getAsLong(), isCertain);
    if (merge(List.of(loss))) {
      LOG.error(describe(loss));
      tick();
    }
  }

  private boolean merge(List<Loss> more) {
    List<Loss> before = losses;
    losses = merged(before, more);
    if (losses.equals(before)) {
      return false;
    }
    shared.changed();
    return true;
  }

  /** Keeps one loss of each replica, whatever the order in which the lists arrive. */
  private static List<Loss> merged(List<Loss> some, List<Loss> others) {
    Map<ReplicaId, Loss> all = new TreeMap<>();
    Stream.concat(some.stream(), others.stream())
        .sorted(Comparator.comparing((Loss it) -> !it.isCertain()).thenComparing(Loss::millis))
        .forEach(loss -> all.putIfAbsent(loss.replica(), loss));
    return all.values().stream()
        .sorted(Comparator.comparing(Loss::millis))
        .skip(Math.max(0, all.size() - MOST))
        .toList();
  }

  /** See {@link SharedValue#imported}. */
  public void imported() {
    shared.imported();
  }

  /** Stores and sends what is new; call it periodically. */
  public void tick() {
    if (!losses.isEmpty()) {
      shared.tick();
    }
  }

  public boolean isEmpty() {
    return losses.isEmpty();
  }

  /** Returns whether some of these rows, {origin → LSN}, are known to be lost. */
  public boolean isAnyLost(VersionVector rows, Membership membership) {
    for (Loss loss : losses) {
      for (Map.Entry<ReplicaId, Long> row : rows.entries().entrySet()) {
        ReplicaId origin = row.getKey();
        if (origin.name().equals(loss.replica().name())) {
          Roster roster = membership.roster();
          if (roster.isRetired(origin)
              ? origin.equals(loss.replica())
                  && row.getValue() > roster.cutOffs().getOrDefault(origin, 0L)
              : isForgotten(origin, membership)) {
            return true;
          }
        }
      }
    }
    return false;
  }

  /** The database may have lost the admission of a whole incarnation. */
  private static boolean isForgotten(ReplicaId origin, Membership membership) {
    ReplicaId next = membership.set().members().higher(origin);
    return !membership.set().contains(origin) && next != null && next.name().equals(origin.name());
  }

  /** Returns the time of the latest loss under this replica's name; 0 if there was none. */
  public long latestMillis() {
    return losses.stream()
        .filter(loss -> loss.replica().name().equals(context.self().name()))
        .mapToLong(Loss::millis)
        .max()
        .orElse(0);
  }

  /** Describes the recent losses for operators. */
  public List<String> notes() {
    long since = context.clock.wallMillis().getAsLong() - REPORTED_FOR.toMillis();
    return losses.stream()
        .filter(loss -> loss.millis() >= since)
        .map(LostLogs::describe)
        .distinct()
        .toList();
  }

  /** Names only the minute, so that the notes of partitions are equal and take one line. */
  private static String describe(Loss loss) {
    return "the database of %s %s acknowledged commits, detected at %s; see docs/postgresql.md#the-alarm-for-lost-commits"
        .formatted(
            loss.replica().name(),
            loss.isCertain() ? "has lost" : "may have lost",
            Instant.ofEpochMilli(loss.millis()).truncatedTo(ChronoUnit.MINUTES));
  }

  public static byte[] encode(List<Loss> losses) {
    return VersionedWriter.write(
        FORMAT_VERSION,
        out ->
            out.list(
                losses,
                (o, it) -> o.replica(it.replica()).number(it.millis()).flag(it.isCertain())));
  }

  public static List<Loss> decode(byte[] bytes) {
    return VersionedReader.read(
        "the list of lost logs",
        FORMAT_VERSION,
        bytes,
        in -> in.list(i -> new Loss(i.replica(), i.number(), i.flag())));
  }
}
