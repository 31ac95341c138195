package dev.converge.node.sync.partition;

import dev.converge.crdt.clock.Dot;
import dev.converge.edge.protocol.WriteName;
import dev.converge.edge.protocol.internal.Loss;
import dev.converge.engine.conflict.Decision;
import dev.converge.engine.event.OriginId;
import dev.converge.engine.fold.Folded;
import dev.converge.entity.internal.builtin.Overwrites;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Decides from the end of an entity's history which writes of one device are lost. It reads the
 * reasons of the built-in resolvers, which never change. Pure; used by one thread at a time.
 */
final class WriteFates {
  private static final Pattern BY_DELETION =
      Pattern.compile("^last-edit-wins: deleted |: deleted at the same time by ");
  private static final Pattern BY_UPDATE = Pattern.compile("^(last-edit-wins|update-wins): ");
  private static final Pattern MERGED = Pattern.compile(": created twice, merged ");

  /** An applied event names the concurrent one that it undoes. */
  private static final Pattern UNDOES =
      Pattern.compile("(?:(: deleted, with the change)|later value stands over) ([\\w.~-]+:\\d+)");

  private final LossQuery query;
  private final Overwrites overwrites = new Overwrites();
  private final Map<WriteName, Write> writes = new LinkedHashMap<>();
  private final Map<String, Write> byEvent = new HashMap<>();

  private static final class Write {
    final List<Dot> events = new ArrayList<>();

    /** The loss that the decisions show. */
    @Nullable String code;

    /** Whether {@link Overwrites} has the last word. */
    boolean isFollowed;

    /** Whether its conflict can be decided by an event that has seen it. */
    boolean isHeld;
  }

  WriteFates(LossQuery query) {
    this.query = query;
  }

  /** Returns the name of an event's write; null unless that is of the query's device and user. */
  static @Nullable WriteName nameOf(LossQuery query, @Nullable OriginId id, @Nullable String by) {
    String request = id == null ? "" : id.request().value();
    if (!query.device().equals(WriteName.device(request))
        || (query.author() != null && !query.author().equals(by))) {
      return null;
    }
    return WriteName.parse(request.substring(request.indexOf('.') + 1));
  }

  /** Takes the next event in the total order. */
  void add(Folded<?> event) {
    WriteName name = nameOf(query, event.event().originId(), event.event().by());
    if (event.duplicateOf() != null) {
      overwrites.add(event, false);
      return;
    }
    Write write = name == null ? null : writes.computeIfAbsent(name, _ -> new Write());
    boolean isKnown = Overwrites.follows(event.event().payload());
    if (write != null) {
      write.events.add(event.dot());
      byEvent.put(event.dot().toString(), write);
      write.code = write.code == null ? codeOf(event.decision()) : write.code;
      write.isHeld = Loss.SET_ASIDE.equals(write.code) && !event.concurrentWith().isEmpty();
      write.isFollowed = isKnown && !Loss.SET_ASIDE.equals(write.code);
    }
    if (isKnown) {
      overwrites.add(event, write != null && write.isFollowed);
    } else if (event.effect().isPresent()) {
      Matcher undone = UNDOES.matcher(event.decision().why().orElse(""));
      while (undone.find()) {
        Write loser = byEvent.get(undone.group(2));
        if (loser != null && loser.code == null) {
          loser.code = undone.group(1) == null ? Loss.OVERWRITTEN : Loss.DELETED;
        }
      }
    }
  }

  private static @Nullable String codeOf(Decision<?> decision) {
    String why = decision.why().orElse("");
    return switch (decision) {
      case Decision.Apply<?> _ -> null;
      case Decision.Escalate<?> it -> it.applied() ? null : Loss.SET_ASIDE;
      case Decision.Replace<?> _ when MERGED.matcher(why).find() -> null;
      default -> {
        if (BY_DELETION.matcher(why).find()) {
          yield Loss.DELETED;
        }
        yield BY_UPDATE.matcher(why).find() ? Loss.OVERWRITTEN : Loss.DISCARDED;
      }
    };
  }

  boolean hasAll(List<WriteName> names) {
    return writes.keySet().containsAll(names);
  }

  /**
   * Returns the code of each write's loss, or empty if it is not lost. Call it once.
   *
   * @param undecided the sides of the open conflicts
   */
  Map<WriteName, Optional<String>> codes(Object state, Set<Dot> undecided) {
    Map<Dot, Overwrites.Fate> lost = overwrites.lost(state);
    Map<WriteName, Optional<String>> codes = new LinkedHashMap<>();
    writes.forEach((name, write) -> {
      String code = write.code;
      if (write.isFollowed) {
        code =
            switch (lost.getOrDefault(write.events.getFirst(), Overwrites.Fate.KEPT)) {
              case KEPT -> null;
              case DROPPED -> code == null ? Loss.DISCARDED : code;
              case OVERWRITTEN -> Loss.OVERWRITTEN;
              case DELETED -> Loss.DELETED;
            };
      } else if (write.isHeld && write.events.stream().noneMatch(undecided::contains)) {
        code = null;
      }
      codes.put(name, Optional.ofNullable(code));
    });
    return codes;
  }
}
