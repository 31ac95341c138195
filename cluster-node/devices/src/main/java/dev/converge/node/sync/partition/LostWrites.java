package dev.converge.node.sync.partition;

import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.converge.crdt.clock.Dot;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.edge.protocol.WriteName;
import dev.converge.edge.protocol.internal.Loss;
import dev.converge.engine.fold.Folded;
import dev.converge.engine.fold.HistoryPage;
import dev.converge.entity.internal.builtin.Document;
import dev.converge.entity.internal.types.Keys;
import dev.converge.node.entity.HostedType;
import dev.converge.node.security.access.AccessRules;
import dev.converge.node.security.access.Chain;
import dev.converge.node.sync.partition.LossQuery.Suspect;
import dev.converge.pekko.EntityAnswer;
import dev.converge.pekko.EntityRef;
import dev.converge.replica.logging.Loggers;
import dev.converge.replica.threads.Failures;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;
import org.slf4j.Logger;

/**
 * Searches the histories of a partition for the lost writes of a device. Nothing is stored, so
 * every node finds the same, for as long as it has the events. Thread-safe; nothing blocks.
 */
public final class LostWrites {
  private static final Logger LOG = Loggers.of(LostWrites.class);
  private static final int AT_ONCE = 16;
  private static final int PAGE_EVENTS = 500;
  private static final long PAGE_BYTES = 1 << 20;

  private final AccessRules rules;
  private final DeviceTypes types;

  public LostWrites(AccessRules rules, DeviceTypes types) {
    this.rules = rules;
    this.types = types;
  }

  /** Returns false if a search in an entity is certain to find nothing. */
  public boolean mayFind(Suspect it) {
    HostedType<?, ?, ?> type = types.find(it.type());
    return type != null
        && (!it.reported().isEmpty() || types.mayLoseEvents(type) || mayBeHidden(it));
  }

  private boolean mayBeHidden(Suspect it) {
    return !it.isSent() && rules.parent(it.type()).isPresent();
  }

  /**
   * Returns the lost writes, and the reported ones that are not lost. It fails if an entity whose
   * state is sent is temporarily unavailable, because the sync cursor must not pass that one.
   */
  public CompletionStage<List<Loss>> find(LocalPartition partition, LossQuery query) {
    List<Loss> found = new ArrayList<>();
    CompletionStage<Void> done = CompletableFuture.allOf();
    List<Suspect> all = query.entities();
    for (int from = 0; from < all.size(); from += AT_ONCE) {
      List<Suspect> some = all.subList(from, Math.min(all.size(), from + AT_ONCE));
      done =
          done.thenCompose(_ -> {
            List<CompletableFuture<List<Loss>>> searches =
                some.stream().map(it -> search(partition, query, it)).toList();
            return CompletableFuture.allOf(searches.toArray(CompletableFuture[]::new))
                .thenRun(() -> searches.forEach(it -> found.addAll(it.join())));
          });
    }
    return done.thenApply(_ -> found);
  }

  private CompletableFuture<List<Loss>> search(
      LocalPartition partition, LossQuery query, Suspect it) {
    return CompletableFuture.allOf()
        .thenCompose(_ -> new Search<>(partition, query, it, typeOf(it.type())).run())
        .exceptionallyCompose(error -> {
          if (it.isSent() && ReadFailures.isTransient(Failures.cause(error))) {
            return CompletableFuture.failedFuture(error);
          }
          LOG.debug("cannot search {} '{}' for lost writes", it.type(), it.id(), error);
          return completedFuture(List.of());
        });
  }

  private HostedType<?, ?, ?> typeOf(String name) {
    return Objects.requireNonNull(types.find(name), name);
  }

  /** The search in one entity. */
  private final class Search<C, E, S> {
    private final LocalPartition partition;
    private final LossQuery query;
    private final Suspect suspect;
    private final HostedType<C, E, S> type;
    private final String key;

    Search(LocalPartition partition, LossQuery query, Suspect suspect, HostedType<C, E, S> type) {
      this.partition = partition;
      this.query = query;
      this.suspect = suspect;
      this.type = type;
      this.key = Keys.key(suspect.type(), suspect.id());
    }

    CompletionStage<List<Loss>> run() {
      return partition
          .unseen()
          .of(key, query.device(), suspect.since())
          .thenCompose(part ->
              part.hasWritten()
                  ? inHistory(part.seenByAll()).thenCombine(hidden(), this::notices)
                  : completedFuture(List.of()));
    }

    private List<Loss> notices(Map<WriteName, Optional<String>> judged, List<WriteName> hidden) {
      Map<WriteName, Optional<String>> codes = new LinkedHashMap<>(judged);
      hidden.forEach(name -> codes.put(name, Optional.of(Loss.DELETED)));
      Set<WriteName> reported = Set.copyOf(suspect.reported());
      return codes.entrySet().stream()
          .filter(it -> it.getValue().isPresent() || reported.contains(it.getKey()))
          .map(it -> Loss.of(it.getKey(), it.getValue().orElse(null)))
          .toList();
    }

    private CompletionStage<Map<WriteName, Optional<String>>> inHistory(
        Optional<VersionVector> seenByAll) {
      if (!types.mayLoseEvents(type)) {
        return completedFuture(
            suspect.reported().stream()
                .distinct()
                .collect(Collectors.toMap(name -> name, _ -> Optional.empty())));
      }
      if (seenByAll.isEmpty() && suspect.reported().isEmpty()) {
        return completedFuture(Map.of());
      }
      EntityRef<C, E, S> entity = partition.entity(type.type(), suspect.id());
      return entity
          .get()
          .thenCompose(now -> {
            VersionVector settled = seenByAll.orElse(now.version()).meet(now.version());
            return new Scan(entity, now.version(), settled, count(settled))
                .run()
                .thenCompose(fates -> codes(entity, now, fates));
          });
    }

    private CompletionStage<Map<WriteName, Optional<String>>> codes(
        EntityRef<C, E, S> entity, EntityAnswer<S> now, WriteFates fates) {
      if (!type.type().escalates()) {
        return completedFuture(fates.codes(now.state(), Set.of()));
      }
      return entity
          .conflicts()
          .thenApply(open ->
              fates.codes(
                  now.state(),
                  open.stream()
                      .flatMap(it -> it.escalation().sides().stream())
                      .collect(Collectors.toSet())));
    }

    /** One pass from a position to the end of the history. It starts earlier if that is needed. */
    private final class Scan {
      private final EntityRef<C, E, S> entity;
      private final VersionVector version;
      private final VersionVector settled;
      private final int start;
      private final WriteFates fates = new WriteFates(query);
      private long missing;
      private int next;
      private boolean isCompacted;

      Scan(EntityRef<C, E, S> entity, VersionVector version, VersionVector settled, long start) {
        this.entity = entity;
        this.version = version;
        this.settled = settled;
        this.start = Math.clamp(start, 0, Integer.MAX_VALUE);
        this.missing = count(version) - count(settled);
        this.next = this.start;
      }

      CompletionStage<WriteFates> run() {
        return entity.history(next, PAGE_EVENTS, PAGE_BYTES).thenCompose(this::take);
      }

      private CompletionStage<WriteFates> take(HistoryPage<E> page) {
        isCompacted |= page.from() > next;
        for (Folded<E> event : page.events()) {
          // Newer events have their own turn, and the state lacks them.
          if (version.contains(event.dot())) {
            missing -= settled.contains(event.dot()) ? 0 : 1;
            fates.add(event);
          }
        }
        next = page.next();
        if (page.hasMore() && !page.events().isEmpty()) {
          return run();
        }
        return start == 0 || isCompacted || (missing <= 0 && fates.hasAll(suspect.reported()))
            ? completedFuture(fates)
            : new Scan(entity, version, settled, start - 16 - 3L * Math.max(0, next - start)).run();
      }
    }

    /** Returns the writes that the deletion of an ancestor hides without having seen them. */
    private CompletionStage<List<WriteName>> hidden() {
      if (!mayBeHidden(suspect)) {
        return completedFuture(List.of());
      }
      return rules
          .chain(suspect.type(), suspect.id(), partition::entity)
          .thenCompose(chain -> {
            Chain.Link top = chain.last();
            if (chain.links().size() == 1 || top.status() != Document.Status.DELETED) {
              return completedFuture(List.of());
            }
            return partition
                .entity(typeOf(Keys.typeOf(top.key())).type(), Keys.idOf(top.key()))
                .get()
                .thenCompose(ancestor ->
                    partition.inJournal(log ->
                        HiddenWrites.of(
                            log,
                            query,
                            key,
                            top.key(),
                            ((Document.State) ancestor.state()).deletions())));
          });
    }
  }

  private static long count(VersionVector events) {
    return events.lastDots().stream().mapToLong(Dot::sequence).sum();
  }
}
