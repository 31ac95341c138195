package dev.converge.replica.entity.memory;

import dev.converge.crdt.clock.Dot;
import dev.converge.engine.event.OriginId;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The earlier requests that an author has built on. A numbered request stands for all lower numbers
 * of its author, so a device's queue of any length takes one entry.
 *
 * @param upTo the highest number, by {@link OriginId#author}
 * @param others the events of requests without a number
 */
public record OwnRequests(Map<String, Long> upTo, Set<Dot> others) {
  public static final OwnRequests NONE = new OwnRequests(Map.of(), Set.of());

  /** Collects requests with their events; a null request has no name. */
  public static final class Builder {
    private final Map<String, Long> upTo;
    private final Set<Dot> others;

    public Builder(OwnRequests start) {
      upTo = new HashMap<>(start.upTo);
      others = new HashSet<>(start.others);
    }

    public Builder add(@Nullable OriginId request, Collection<Dot> events) {
      String author = request == null ? null : request.author();
      if (request == null || author == null) {
        others.addAll(events);
      } else {
        upTo.merge(author, request.numberByAuthor(), Math::max);
      }
      return this;
    }

    public OwnRequests build() {
      return new OwnRequests(upTo, others);
    }
  }

  public boolean isEmpty() {
    return upTo.isEmpty() && others.isEmpty();
  }

  /** Returns whether an event is one of these. */
  boolean has(Dot event, @Nullable OriginId id) {
    return others.contains(event) || (id != null && has(id.request()));
  }

  /** Returns whether a request is among the numbered ones. */
  public boolean has(OriginId request) {
    // Far cheaper than parsing the name, and most names are those of other authors.
    String name = request.value();
    Long highest = upTo.get(name.substring(0, Math.max(0, name.lastIndexOf('.'))));
    return highest != null && request.author() != null && request.numberByAuthor() <= highest;
  }

  boolean sharesAuthor(OwnRequests other) {
    return !Collections.disjoint(upTo.keySet(), other.upTo.keySet());
  }
}
