package dev.converge.node.testkit;

import dev.converge.crdt.causal.CausalCrdt;
import dev.converge.entity.internal.StateHash;
import dev.converge.entity.internal.value.Differences;
import dev.converge.node.ConvergeNode;
import dev.converge.node.store.Entry;
import dev.converge.node.store.StoreType;
import dev.converge.pekko.EntityAnswer;
import dev.converge.pekko.EntityType;
import dev.converge.pekko.ReadLevel;
import dev.converge.replica.threads.Failures;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** A comparison of all entities and all keys of the store on several nodes. */
final class Convergence {
  private static final int PAGE = 500;
  private static final int SHOWN_DIFFERENCES = 10;
  private static final int SHOWN_CHARACTERS = 500;
  private static final Duration READ_LIMIT = Duration.ofSeconds(10);

  /** What one node has of an entity or a key. */
  private sealed interface Copy {
    /** Returns how another node's copy differs from this one; null if it does not. */
    @Nullable String differenceFrom(Copy other);

    String show();
  }

  private record EntityCopy(EntityAnswer<?> read, Optional<StateHash> hash) implements Copy {
    @Override
    public @Nullable String differenceFrom(Copy other) {
      if (!(other instanceof EntityCopy that)) {
        return "cannot be read on every node";
      } else if (!read.version().equals(that.read.version())) {
        return "has different events";
      } else if (hash.isPresent() && hash.equals(that.hash)) {
        return null;
      }
      String place =
          Differences.find(
              Differences.Mode.REPEATED,
              Optional.ofNullable(read.state()),
              Optional.ofNullable(that.read.state()));
      // Without a state codec, or with two revisions of it, only the fields can be compared.
      boolean areHashesEqual =
          hash.isEmpty() || that.hash.isEmpty() || !hash.get().contradicts(that.hash.get());
      return place == null && areHashesEqual
          ? null
          : "has the same events but different states; check that its handlers are deterministic"
              + (place == null ? "" : ", starting with " + place);
    }

    @Override
    public String show() {
      return read.state() + " at version " + read.version();
    }
  }

  private record KeyCopy(Entry entry) implements Copy {
    @Override
    public @Nullable String differenceFrom(Copy other) {
      return other instanceof KeyCopy that && content().equals(that.content())
          ? null
          : "has different values";
    }

    /** Leaves out the causal context, which also covers other keys. */
    private Object content() {
      return entry.value().causal().store();
    }

    @Override
    public String show() {
      return entry.type() + " " + json(StoreType.named(entry.type()));
    }

    private <V extends CausalCrdt<V>> Object json(StoreType<V> type) {
      return type.json(entry.get(type).orElseThrow());
    }
  }

  private record Unreadable(Throwable cause) implements Copy {
    @Override
    public String differenceFrom(Copy other) {
      return "cannot be read on every node";
    }

    @Override
    public String show() {
      return cause.toString();
    }
  }

  private Convergence() {}

  /** Describes what differs between the nodes or cannot be read; empty if they have converged. */
  static Optional<String> difference(List<ConvergeNode> nodes) {
    List<Map<String, Copy>> contents = nodes.stream().map(Convergence::contents).toList();
    TreeSet<String> names = new TreeSet<>();
    contents.forEach(content -> names.addAll(content.keySet()));
    StringBuilder report = new StringBuilder();
    int count = 0;
    for (String name : names) {
      List<@Nullable Copy> copies = new ArrayList<>();
      contents.forEach(content -> copies.add(content.get(name)));
      String difference = differenceOf(copies);
      if (difference != null && ++count <= SHOWN_DIFFERENCES) {
        report.append("\n  ").append(name).append(' ').append(difference).append(':');
        for (int i = 0; i < nodes.size(); i++) {
          report.append("\n    ").append(nodes.get(i).name()).append(": ");
          report.append(shown(copies.get(i)));
        }
      }
    }
    if (count > SHOWN_DIFFERENCES) {
      report.append("\n  and ").append(count - SHOWN_DIFFERENCES).append(" more");
    }
    return count == 0 ? Optional.empty() : Optional.of(report.toString());
  }

  private static @Nullable String differenceOf(List<@Nullable Copy> copies) {
    if (copies.contains(null)) {
      return "is not on every node";
    }
    Copy first = Objects.requireNonNull(copies.get(0));
    for (Copy copy : copies) {
      String difference = first.differenceFrom(Objects.requireNonNull(copy));
      if (difference != null) {
        return difference;
      }
    }
    return null;
  }

  private static String shown(@Nullable Copy copy) {
    String text = copy == null ? "absent" : copy.show();
    return text.length() > SHOWN_CHARACTERS ? text.substring(0, SHOWN_CHARACTERS) + "..." : text;
  }

  private static Map<String, Copy> contents(ConvergeNode node) {
    Map<String, Copy> copies = new TreeMap<>();
    for (EntityType<?, ?, ?> type : node.entities().hostedTypes().values()) {
      for (String id : all(after -> node.entities().ids(type, "", after, PAGE), it -> it)) {
        copies.put("entity " + type.name() + "/" + id, read(node, type, id));
      }
    }
    for (Entry entry : all(after -> node.store().keys("", after, PAGE), Entry::key)) {
      copies.put("store key " + entry.key(), new KeyCopy(entry));
    }
    return copies;
  }

  private static Copy read(ConvergeNode node, EntityType<?, ?, ?> type, String id) {
    try {
      var entity = node.entities().get(type, id);
      return new EntityCopy(
          entity.get(ReadLevel.local(), READ_LIMIT).toCompletableFuture().join(),
          node.entities().stateHash(type, id).toCompletableFuture().join());
    } catch (RuntimeException e) {
      return new Unreadable(Failures.cause(e));
    }
  }

  private static <T> List<T> all(Function<String, List<T>> pageAfter, Function<T, String> key) {
    List<T> all = new ArrayList<>();
    for (List<T> page = pageAfter.apply(""); !page.isEmpty(); ) {
      all.addAll(page);
      page = pageAfter.apply(key.apply(page.getLast()));
    }
    return all;
  }
}
