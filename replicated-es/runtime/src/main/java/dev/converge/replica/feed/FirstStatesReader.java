package dev.converge.replica.feed;

import dev.converge.crdt.clock.VersionVector;
import dev.converge.entity.internal.types.Keys;
import dev.converge.pekko.EntityDamagedException;
import dev.converge.pekko.EntityKey;
import dev.converge.pekko.FirstStates;
import dev.converge.pekko.TypesStatus.Difference;
import dev.converge.pekko.feed.FeedGoneException;
import dev.converge.replica.entity.FinalStates;
import dev.converge.replica.feed.rows.StatesCursor;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Reads one page of {@link FirstStates}. Every state is folded exactly up to the cut, whenever and
 * wherever it is read. The states and the later events therefore never overlap, and a reader needs
 * no record of what it has seen.
 */
public final class FirstStatesReader {
  /** Bounds the time for which a page occupies a database thread. */
  private static final int MAX_ENTITIES = 500;

  private static final long MAX_BYTES = 16L << 20;

  private final FeedSource source;
  private final int limit;
  private final String prefix;
  private final Predicate<EntityKey> wanted;

  /**
   * Prepares a page.
   *
   * @param type empty for all types
   */
  public FirstStatesReader(FeedSource source, int limit, String type, Predicate<EntityKey> wanted) {
    this.source = source;
    this.limit = Math.min(limit, MAX_ENTITIES);
    this.prefix = type.isEmpty() ? "" : Keys.key(type, "");
    this.wanted = wanted;
  }

  public CompletionStage<FirstStates> read(String from) {
    if (!from.equals(FirstStates.START)) {
      return read(StatesCursor.parse(source.scope(), from));
    }
    return source
        .countedEnd()
        .<FirstStates>thenCompose(end -> {
          StatesCursor first = StatesCursor.before(source.scope(), end);
          return first == null ? waitingAt(from) : read(first);
        });
  }

  private static CompletionStage<FirstStates> waitingAt(String cursor) {
    return CompletableFuture.completedFuture(new FirstStates(List.of(), cursor, true, null));
  }

  private CompletionStage<FirstStates> read(StatesCursor from) {
    // Fails now, and not after all states, if the events that follow them are gone.
    return source
        .rows(from.events(), 1)
        .<FirstStates>thenCompose(_ -> source.<FirstStates>withReplicas(all -> read(all, from)));
  }

  private CompletionStage<FirstStates> read(List<FeedReplica> all, StatesCursor from) {
    FeedReplica replica = all.get(from.replica());
    if (replica.finalTime().compareTo(from.time()) < 0) {
      return waitingAt(from.text());
    }
    String afterAll =
        from.replica() + 1 < all.size() ? from.nextReplica().text() : from.events().text();
    return CompletableFuture.supplyAsync(() -> keys(replica, from), replica.blocking())
        .<FirstStates>thenCompose(keys ->
            typesElsewhere(replica, keys)
                .thenApplyAsync(
                    elsewhere -> {
                      FirstStates page = fold(replica, from, keys, elsewhere, afterAll);
                      replica.requireConfirmed();
                      return page;
                    },
                    replica.blocking()));
  }

  /**
   * Returns the next wanted keys; fewer than the limit only at the end. The search does not stop
   * among unwanted keys, because a cursor would disclose one to a caller that may not see it.
   */
  private List<String> keys(FeedReplica replica, StatesCursor from) {
    String after = from.hash().isEmpty() ? from.key() : completed(replica, from);
    List<String> keys = new ArrayList<>();
    while (true) {
      List<String> page = replica.keys(prefix, after, MAX_ENTITIES);
      page.stream()
          .filter(key -> wanted.test(entityOf(key)))
          .limit((long) limit - keys.size())
          .forEachOrdered(keys::add);
      if (keys.size() == limit || page.size() < MAX_ENTITIES) {
        return keys;
      }
      after = page.getLast();
    }
  }

  /** Finds the key of which a cursor has only the beginning. */
  private String completed(FeedReplica replica, StatesCursor from) {
    List<String> page = replica.keys(from.key(), from.key(), MAX_ENTITIES);
    while (!page.isEmpty()) {
      for (String key : page) {
        if (from.isShortFor(key) && wanted.test(entityOf(key))) {
          return key;
        }
      }
      page = replica.keys(from.key(), page.getLast(), MAX_ENTITIES);
    }
    throw new FeedGoneException(
        "this cursor follows an entity that the cluster does not have; read from 'states' again");
  }

  private static EntityKey entityOf(String key) {
    return new EntityKey(Keys.typeOf(key), Keys.idOf(key));
  }

  private static CompletionStage<List<String>> typesElsewhere(
      FeedReplica replica, List<String> keys) {
    return keys.stream().allMatch(key -> replica.isHosted(Keys.typeOf(key)))
        ? CompletableFuture.<List<String>>completedFuture(List.of())
        : replica.differingTypes();
  }

  private FirstStates fold(
      FeedReplica replica,
      StatesCursor from,
      List<String> keys,
      List<String> elsewhere,
      String afterAll) {
    List<FirstStates.Entry> entries = new ArrayList<>();
    StatesCursor at = from;
    long bytes = 0;
    BooleanSupplier isLate = FeedPageBudget.timer();
    for (String key : keys) {
      if (bytes > MAX_BYTES || (!entries.isEmpty() && isLate.getAsBoolean())) {
        return new FirstStates(entries, at.text(), false, null);
      }
      EntityKey entity = entityOf(key);
      try {
        FinalStates.Result result = replica.stateAt(key, from.time());
        String blocked = blockedBy(entity, result, elsewhere);
        if (blocked != null) {
          return new FirstStates(entries, at.text(), true, blocked);
        }
        if (result instanceof FinalStates.Present present) {
          String cursor = from.after(key).shortened().text();
          entries.add(
              new FirstStates.Entry(
                  cursor, entity, present.time(), present.version(), present.state(), null));
          bytes += present.bytes();
        } else if (result instanceof FinalStates.UnknownType) {
          entries.add(unreadable(from, key, FeedPageBuilder.nowhereHosted(entity.type())));
        }
      } catch (RuntimeException e) {
        if (FeedPageBuilder.isCausedByCode(e) || e instanceof EntityDamagedException) {
          entries.add(unreadable(from, key, String.valueOf(e.getMessage())));
        } else if (at.equals(from)) {
          throw e;
        } else {
          // Delivers the states before a failure first; the next page then begins with it.
          return new FirstStates(entries, at.text(), false, null);
        }
      }
      at = from.after(key);
    }
    return new FirstStates(entries, keys.size() < limit ? afterAll : at.text(), false, null);
  }

  private static @Nullable String blockedBy(
      EntityKey entity, FinalStates.Result result, List<String> elsewhere) {
    if (result instanceof FinalStates.NeedsUpgrade) {
      return FeedPageBuilder.needsUpgrade(entity);
    }
    return result instanceof FinalStates.UnknownType
            && (elsewhere.contains(entity.type()) || elsewhere.contains(Difference.ALL))
        ? FeedPageBuilder.hostedElsewhere(entity.type())
        : null;
  }

  private static FirstStates.Entry unreadable(StatesCursor from, String key, String why) {
    String cursor = from.after(key).shortened().text();
    return new FirstStates.Entry(
        cursor, entityOf(key), from.time(), VersionVector.empty(), null, why);
  }
}
