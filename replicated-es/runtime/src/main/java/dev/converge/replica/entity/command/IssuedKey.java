package dev.converge.replica.entity.command;

import dev.converge.crdt.clock.Dot;
import dev.converge.crdt.clock.HybridTimestamp;
import dev.converge.engine.event.OriginId;
import dev.converge.engine.internal.membership.EventRecoveryPlan;
import dev.converge.entity.internal.types.EventRecord;
import dev.converge.pekko.RunOptions;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * The idempotency key that a node issues for a command without one, once its outcome is unknown. It
 * names the command's events. A key for every command would be simpler, but an entity keeps each
 * key in memory for 30 days. Pure.
 *
 * @param name the request id under which the first event returns if its node was suspended; it
 *     includes the event's hash, because the dot of an event that was never committed is reused
 * @param time the time of the last event
 * @param shared whether the key was given as it is, rather than as one caller's
 */
public record IssuedKey(OriginId name, Dot first, int count, HybridTimestamp time, boolean shared) {
  private static final String PREFIX = "carried:";
  private static final Pattern FORMAT =
      Pattern.compile("(" + PREFIX + "(.+):\\w+):([1-9]\\d{0,4}):(\\d{1,14})\\.(\\d{1,5})");

  /** Returns the key for the events of one command. */
  static OriginId of(List<EventRecord> events) {
    EventRecord first = events.get(0);
    return new OriginId(
        EventRecoveryPlan.originOf(first.event(first.payload())).value()
            + (":" + events.size())
            + (":" + events.getLast().time()));
  }

  /** Returns false if a caller's key is certainly not an issued one. */
  public static boolean mayBeIn(String key) {
    return key.contains(PREFIX);
  }

  /** Returns the issued key in a command's options; null if it has none or another key. */
  public static @Nullable IssuedKey in(RunOptions options) {
    OriginId given = options.request();
    if (given == null || !mayBeIn(given.value())) {
      return null;
    }
    boolean isShared = given.value().startsWith(PREFIX);
    OriginId key = isShared ? given : CallerKeys.otherName(given, options.author());
    Matcher parts = FORMAT.matcher(key == null ? "" : key.value());
    try {
      return parts.matches()
          ? new IssuedKey(
              new OriginId(parts.group(1)),
              Dot.parse(parts.group(2)),
              Integer.parseInt(parts.group(3)),
              new HybridTimestamp(Long.parseLong(parts.group(4)), Integer.parseInt(parts.group(5))),
              isShared)
          : null;
    } catch (IllegalArgumentException ordinaryKey) {
      return null;
    }
  }

  /** Returns the dots of the command's events. */
  public List<Dot> dots() {
    return LongStream.range(0, count)
        .mapToObj(i -> Dot.of(first.replica(), first.sequence() + i))
        .toList();
  }

  /** Returns the options of a retry, whose request id meets that of the recovered event. */
  public RunOptions retry(RunOptions given) {
    String author = given.author();
    return new RunOptions(
        shared || author == null ? name : CallerKeys.of(name, author),
        given.seen(),
        given.level(),
        given.limit(),
        given.commandHash(),
        given.own(),
        given.notAfter(),
        author,
        given.attribution());
  }
}
