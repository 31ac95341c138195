package dev.converge.node.http.entity;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.converge.entity.internal.types.Keys;
import dev.converge.node.access.Families;
import dev.converge.node.http.HostedTypes;
import dev.converge.node.http.rules.Readers;
import dev.converge.node.json.Json;
import dev.converge.node.security.access.AccessRules;
import dev.converge.node.security.access.AccessRules.Parent;
import dev.converge.node.security.access.Scopes;
import dev.converge.pekko.EntityAnswer;
import dev.converge.pekko.EntityErasedException;
import dev.converge.pekko.EntityRef;
import dev.converge.pekko.EntityType;
import dev.converge.pekko.Erasure;
import dev.converge.pekko.ReadLevel;
import dev.converge.pekko.RunOptions;
import dev.converge.pekko.WriteLevel;
import dev.converge.replica.partition.PartitionLayout;
import dev.converge.replica.threads.Failures;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HexFormat;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * One request's share of erasing the descendants of an erased entity. An entity is erased only
 * after all its children, so that the next request still finds what is left. Single-threaded;
 * blocks.
 */
final class DescendantErasure {
  private static final Duration MAX_TIME = Duration.ofSeconds(2);
  private static final int MAX_LISTED_FAILURES = 100;

  private final EntityHost entities;
  private final HostedTypes types;
  private final AccessRules rules;
  private final Families families;
  private final Scopes scopes;
  private final String root;

  /**
   * Ends the reason of each descendant. An erased entity no longer names its parent, so only this
   * connects a child that arrives later to the root.
   */
  private final String mark;

  private final String reason;
  private final long start = System.nanoTime();
  private final RunOptions options;
  private final ArrayNode failed = Json.array();
  private @Nullable String last;
  private long erased;

  /** An entity whose children are being erased. */
  private final class Level {
    private final String key;
    private final Deque<String> page = new ArrayDeque<>();
    private Optional<String> after = Optional.of("");
    private boolean hasFailed;

    Level(String key) {
      this.key = key;
    }

    @Nullable String nextChild() {
      if (page.isEmpty() && after.isPresent() && rules.isParent(Keys.typeOf(key))) {
        Families.Page next = families.children(key, after.get());
        page.addAll(next.keys());
        after = next.next();
      }
      return page.poll();
    }
  }

  DescendantErasure(
      EntityHost entities,
      HostedTypes types,
      AccessRules rules,
      Families families,
      Scopes scopes,
      String root,
      String reason,
      RunOptions options) {
    this.entities = entities;
    this.types = types;
    this.rules = rules;
    this.families = families;
    this.scopes = scopes;
    this.root = root;
    this.mark = " [descendant of " + hash(root) + "]";
    int end = Math.min(reason.length(), Erasure.MAX_REASON - mark.length());
    boolean splitsPair = Character.isHighSurrogate(reason.charAt(end - 1));
    this.reason = reason.substring(0, splitsPair ? end - 1 : end) + mark;
    this.options = options;
  }

  /**
   * Completes once this node has what a majority has of an entity's partition. A node that lags
   * would otherwise erase children that have moved away.
   */
  static CompletionStage<Void> catchUp(EntityRef<?, ?, ?> root, RunOptions options) {
    return root.get(ReadLevel.majority(), options.limit())
        .handle((_, error) -> {
          // The entity itself is read last, and its state does not matter.
          Throwable cause = error == null ? null : Failures.cause(error);
          if (cause == null
              || cause instanceof EntityErasedException
              || Readers.concernsOneEntity(cause)) {
            return null;
          }
          throw new CompletionException(cause);
        });
  }

  /** Returns how many it has erased, which ones have failed, and whether it has stopped early. */
  ObjectNode run() {
    boolean isDone =
        below(root)
            && forEach(families::absentParents, key -> !wasDescendant(key) || below(key))
            && forEach(families::unknown, this::reportUnknown);
    if (last != null) {
      erase(last, options); // a log is replicated in order, so this waits for all of them
    }
    return Json.object().put("erased", erased).put("more", !isDone).set("failed", failed);
  }

  /** Erases the descendants of an erased entity; returns false if the time is up. */
  private boolean below(String key) {
    Deque<Level> levels = new ArrayDeque<>();
    levels.push(new Level(key));
    while (!levels.isEmpty() && (erased == 0 || System.nanoTime() - start < MAX_TIME.toNanos())) {
      step(levels);
    }
    return levels.isEmpty();
  }

  /**
   * Visits the listed entities whose type and partition key allow them to be descendants, until the
   * visitor returns false. Returns whether it has reached the end.
   */
  private boolean forEach(
      BiFunction<String, String, Families.Page> pages, Predicate<String> visitor) {
    PartitionLayout layout = entities.layout();
    String shared = layout.isPartitioned() ? layout.keyOf(Keys.idOf(root)) : "";
    for (String type : rules.types().stream().filter(this::isBelowRoot).sorted().toList()) {
      Optional<String> after = Optional.of("");
      while (after.isPresent()) {
        Families.Page page = pages.apply(Keys.key(type, shared), after.get());
        for (String key : page.keys()) {
          boolean isNear = !layout.isPartitioned() || layout.keyOf(Keys.idOf(key)).equals(shared);
          if (isNear && !visitor.test(key)) {
            return false;
          }
        }
        after = page.next();
      }
    }
    return true;
  }

  private boolean isBelowRoot(String type) {
    return rules.ancestorTypes(type).contains(Keys.typeOf(root));
  }

  /** Returns whether an entity was erased as a descendant of the same root. */
  private boolean wasDescendant(String key) {
    if (!entities.isErased(typeOf(key), Keys.idOf(key))) {
      return false;
    }
    try {
      read(key);
      return false;
    } catch (RuntimeException e) {
      if (Failures.cause(e) instanceof EntityErasedException gone) {
        return gone.erasure().filter(it -> it.reason().endsWith(mark)).isPresent();
      }
      throw e;
    }
  }

  private boolean reportUnknown(String key) {
    report(key, "it cannot be read, so it may be a descendant; repair it");
    return true;
  }

  private void step(Deque<Level> levels) {
    Level level = levels.element();
    String child = level.nextChild();
    if (child != null) {
      try {
        if (isStillChild(child, level.key)) {
          levels.push(new Level(child));
        }
      } catch (RuntimeException e) {
        fail(level, child, e);
      }
      return;
    }
    levels.pop();
    Level parent = levels.peek();
    if (parent != null && level.hasFailed) {
      parent.hasFailed = true;
    } else if (parent != null) {
      try {
        erase(level.key, options.withLevel(WriteLevel.local()));
        last = level.key;
        erased++;
      } catch (RuntimeException e) {
        fail(parent, level.key, e);
      }
    }
  }

  private boolean isStillChild(String child, String parent) {
    if (!isInScope(child)) {
      throw new IllegalStateException("an entity of this type is outside the token's scopes");
    }
    String type = Keys.typeOf(child);
    if (rules.parent(type).filter(Parent::isLike).isPresent()) {
      return !entities.isErased(typeOf(child), Keys.idOf(child)); // its id names its parent
    }
    EntityAnswer<?> answer;
    try {
      answer = read(child);
    } catch (RuntimeException e) {
      if (Failures.cause(e) instanceof EntityErasedException) {
        return false;
      }
      throw e;
    }
    if (answer.parked() > 0) {
      throw new IllegalStateException(
          "it has events of a newer version, which may have moved it; upgrade this node");
    }
    return parent.equals(rules.link(type, Keys.idOf(child), answer.state()).parent());
  }

  /** A plain local read may lag behind the journal. */
  private EntityAnswer<?> read(String key) {
    return entities
        .get(typeOf(key), Keys.idOf(key))
        .get(ReadLevel.session(families.indexed()), null)
        .toCompletableFuture()
        .join();
  }

  private void erase(String key, RunOptions at) {
    entities.erase(typeOf(key), Keys.idOf(key), reason, at).toCompletableFuture().join();
  }

  private void fail(Level parent, String key, RuntimeException error) {
    parent.hasFailed = true;
    report(key, String.valueOf(Failures.cause(error).getMessage()));
  }

  private void report(String key, String detail) {
    if (failed.size() < MAX_LISTED_FAILURES) {
      // The ids of entities outside the scopes are not for this caller.
      failed
          .addObject()
          .put("entity", isInScope(key) ? Keys.shown(key) : Keys.typeOf(key))
          .put("detail", detail);
    }
  }

  private boolean isInScope(String key) {
    return scopes.hasEntity(Keys.typeOf(key), Keys.idOf(key));
  }

  private EntityType<?, ?, ?> typeOf(String key) {
    return types.named(Keys.typeOf(key)).type();
  }

  /** A key can be longer than a reason, and is not for all who may see a descendant's erasure. */
  private static String hash(String key) {
    try {
      byte[] bytes = key.getBytes(StandardCharsets.UTF_8);
      return HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(bytes), 0, 16);
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException(e);
    }
  }
}
