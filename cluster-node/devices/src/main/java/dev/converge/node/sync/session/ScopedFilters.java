package dev.converge.node.sync.session;

import dev.converge.edge.protocol.Frame;
import dev.converge.edge.protocol.internal.Filter;
import dev.converge.node.security.access.Scopes;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * A device's filters, divided by the scopes of its token.
 *
 * @param granted the allowed ids, and the allowed prefixes within each prefix
 * @param denied the other ids, and the prefix filters that are not granted in full
 */
public record ScopedFilters(List<Filter> granted, List<Filter> denied) {
  public static ScopedFilters of(Scopes scopes, List<Filter> filters) {
    if (scopes.isAll()) {
      return new ScopedFilters(filters, List.of());
    }
    List<Filter> granted = new ArrayList<>();
    List<Filter> denied = new ArrayList<>();
    for (Filter filter : filters) {
      String type = filter.type();
      String prefix = filter.prefix();
      if (prefix != null) {
        for (String part : scopes.idsWithin(type, prefix)) {
          granted.add(new Filter(type, filter.ids(), part, filter.where()));
        }
        if (!scopes.hasEntity(type, prefix)) {
          denied.add(filter);
        }
        continue;
      }
      SortedSet<String> allowed = new TreeSet<>();
      SortedSet<String> others = new TreeSet<>();
      filter.ids().forEach(id -> (scopes.hasEntity(type, id) ? allowed : others).add(id));
      if (!allowed.isEmpty()) {
        granted.add(new Filter(type, allowed, null, filter.where()));
      }
      if (!others.isEmpty()) {
        denied.add(new Filter(type, others));
      }
    }
    return new ScopedFilters(granted, denied);
  }

  /** Returns the problem of the first filter that is denied. */
  public Optional<Frame.Problem> firstRefusal() {
    return denied.stream()
        .findFirst()
        .map(first ->
            refusal(
                first.type(),
                first.prefix() == null ? first.ids().first() : first.prefix() + "..."));
  }

  /** Returns a positive hash of the scopes that is the same at every node. */
  public static int fingerprint(Scopes scopes) {
    return Math.max(1, scopes.types().stream().sorted().toList().hashCode() & Integer.MAX_VALUE);
  }

  /** Returns the problem of an entity outside the scopes. */
  public static Frame.Problem refusal(String type, String id) {
    return Frame.Problem.of(
        Frame.Problem.NOT_ALLOWED,
        "the token's scopes do not include " + (type + " " + id).strip());
  }
}
