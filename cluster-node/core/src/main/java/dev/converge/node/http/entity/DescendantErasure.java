package dev.converge.node.http.entity;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.converge.node.access.Families;
import dev.converge.node.http.HostedTypes;
import dev.converge.node.json.Json;
import dev.converge.node.security.access.AccessRules;
import dev.converge.node.security.access.Scopes;
import dev.converge.pekko.RunOptions;
import dev.converge.pekko.WriteLevel;
import dev.converge.pekko.threads.Failures;
import dev.converge.pekko.wire.Keys;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;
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
  private final String reason;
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
      String reason,
      RunOptions options) {
    this.entities = entities;
    this.types = types;
    this.rules = rules;
    this.families = families;
    this.scopes = scopes;
    this.reason = reason;
    this.options = options;
  }

  /** Returns how many it has erased, which ones have failed, and whether it has stopped early. */
  ObjectNode below(String key) {
    long start = System.nanoTime();
    Deque<Level> levels = new ArrayDeque<>();
    levels.push(new Level(key));
    while (!levels.isEmpty() && (erased == 0 || System.nanoTime() - start < MAX_TIME.toNanos())) {
      step(levels);
    }
    if (last != null) {
      erase(last, options); // a log is replicated in order, so this waits for all of them
    }
    ObjectNode report = Json.object().put("erased", erased).put("more", !levels.isEmpty());
    return report.set("failed", failed);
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
    String type = Keys.typeOf(child);
    if (!scopes.hasEntity(type, Keys.idOf(child))) {
      throw new OutOfScope();
    }
    return parent.equals(
        rules
            .chain(type, Keys.idOf(child), entities)
            .toCompletableFuture()
            .join()
            .links()
            .get(0)
            .parent());
  }

  private void erase(String key, RunOptions at) {
    entities
        .erase(types.named(Keys.typeOf(key)).type(), Keys.idOf(key), reason, at)
        .toCompletableFuture()
        .join();
  }

  private void fail(Level parent, String key, RuntimeException error) {
    parent.hasFailed = true;
    if (failed.size() < MAX_LISTED_FAILURES) {
      // The ids of entities outside the scopes are not for this caller.
      failed
          .addObject()
          .put("entity", error instanceof OutOfScope ? Keys.typeOf(key) : Keys.shown(key))
          .put("detail", String.valueOf(Failures.cause(error).getMessage()));
    }
  }

  private static final class OutOfScope extends RuntimeException {
    private static final long serialVersionUID = 1L;

    OutOfScope() {
      super("an entity of this type is outside the token's scopes", null, false, false);
    }
  }
}
