package dev.converge.edge.client;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.NullNode;
import dev.converge.edge.client.core.EntityName;
import dev.converge.edge.client.core.News;
import dev.converge.edge.client.core.Queued;
import dev.converge.edge.client.core.SyncError;
import dev.converge.edge.client.crypto.Sealing;
import dev.converge.edge.client.internal.core.DeviceState;
import dev.converge.edge.client.internal.core.Input;
import dev.converge.edge.client.internal.crypto.SealedDocument;
import dev.converge.edge.client.internal.threads.Callbacks;
import dev.converge.edge.client.internal.value.TrackedEntity;
import dev.converge.edge.protocol.internal.EntityState;
import dev.converge.pekko.SessionToken;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Views of entities, and reads that may need a gateway. Thread-safe. */
final class Reads {
  private final Map<Long, Open> open = new HashMap<>();
  private final Callbacks callbacks;
  private final Loop loop;
  private final ViewCache views;
  private final DeviceTypes types;
  private final Map<String, ReadLevel> levels;
  private long asks;

  private record Open(EntityName name, ReadLevel level, CompletableFuture<View> result) {}

  Reads(
      Loop loop,
      ViewCache views,
      DeviceTypes types,
      Map<String, ReadLevel> levels,
      Callbacks callbacks) {
    this.callbacks = callbacks;
    this.loop = loop;
    this.views = views;
    this.types = types;
    this.levels = levels;
  }

  View view(EntityName name) {
    synchronized (loop) {
      ViewCache.CachedView cached = views.of(name, types.get(name.type()));
      List<String> problems = new ArrayList<>(cached.problems);
      SyncError error = error(name);
      if (error != null) {
        problems.add(error.toString());
      }
      boolean isRemoved =
          error != null
              && (error.code().equals(SyncError.ERASED)
                  || error.code().equals(SyncError.NOT_ALLOWED));
      SealedDocument sealed = sealed(name);
      JsonNode value = sealed == null ? cached.stack.value() : sealed.value();
      return new View(
          isRemoved ? NullNode.instance : value,
          cached.writes.size(),
          cached.confirmed != null || loop.state().isFetched(name),
          cached.writes.isEmpty() && loop.state().isFinal(name),
          age(loop.state()),
          problems,
          sealed == null ? Map.of() : sealed.unreadable());
    }
  }

  @Nullable SyncError error(EntityName name) {
    synchronized (loop) {
      EntityState confirmed = views.of(name, types.get(name.type())).confirmed;
      String erased = confirmed == null ? null : confirmed.erased();
      return erased == null ? loop.state().error(name) : new SyncError(SyncError.ERASED, erased);
    }
  }

  /** Decrypts a document, under the lock of the loop; null if its type has no sealed fields. */
  @Nullable SealedDocument sealed(EntityName name) {
    Sealing sealing = types.sealing(name.type());
    return sealing == null
        ? null
        : new SealedDocument(sealing, name, views.of(name, types.get(name.type())).stack.value());
  }

  /** Returns the draft of a write, decrypted; null if it has none. */
  @Nullable JsonNode draft(Queued write) {
    JsonNode draft = loop.draft(write);
    Sealing sealing = types.sealing(write.entity().type());
    return draft == null || sealing == null
        ? draft
        : new SealedDocument(sealing, write.entity(), draft).value();
  }

  private @Nullable Duration age(DeviceState state) {
    long age = Math.max(0, loop.now().wall() - state.lastSync());
    return state.lastSync() == 0 ? null : Duration.ofMillis(age);
  }

  String token(EntityName name) {
    TrackedEntity known = loop.state().entities().get(name);
    return (known == null ? SessionToken.EMPTY : known.seen()).text();
  }

  CompletableFuture<View> read(EntityName name) {
    return read(name, levels.getOrDefault(name.type(), ReadLevel.session()));
  }

  CompletableFuture<View> read(EntityName name, ReadLevel level) {
    CompletableFuture<View> result = new CompletableFuture<>();
    synchronized (loop) {
      if (loop.isClosed()) {
        result.completeExceptionally(EdgeException.closed());
        return result;
      }
      View here = view(name);
      if (isEnough(name, here, level)) {
        return CompletableFuture.completedFuture(here);
      }
      if (!loop.state().entities().containsKey(name)) {
        loop.subscribe(new Input.Want(Set.of(name))); // else its state would not be kept
      }
      open.put(++asks, new Open(name, level, result));
      boolean isStrong = level.kind() == ReadLevel.Kind.STRONG;
      loop.take(new Input.Read(asks, name, isStrong, level.after(), isLinearizable(level)));
    }
    return result;
  }

  private static boolean isLinearizable(ReadLevel level) {
    return level.kind() == ReadLevel.Kind.LINEARIZABLE;
  }

  private boolean isEnough(EntityName name, View here, ReadLevel level) {
    String after = level.after();
    return switch (level.kind()) {
      case STRONG, LINEARIZABLE -> false;
      case CAUSAL ->
          after == null || SessionToken.parse(token(name)).covers(SessionToken.parse(after));
      case SESSION -> true;
      case EVENTUAL ->
          // The age is that of the last sync, which need not have included this entity.
          loop.state().isFetched(name)
              && here.age() != null
              && level.maxStaleness() != null
              && here.age().compareTo(level.maxStaleness()) <= 0;
    };
  }

  /** Ends a read, under the lock of the loop. */
  void answered(News.Answered answered) {
    Open read = open.remove(answered.ask());
    if (read != null) {
      callbacks.complete(() -> complete(read, answered));
    }
  }

  private void complete(Open read, News.Answered answered) {
    try {
      if (answered.state() == null && read.level().kind() != ReadLevel.Kind.EVENTUAL) {
        SyncError error = SyncError.parse(String.valueOf(answered.problem()));
        throw new OfflineException(
            error.code(), "cannot read " + read.name() + " from a gateway: " + error);
      }
      EntityState exact = isLinearizable(read.level()) ? answered.state() : null;
      read.result().complete(exact == null ? view(read.name()) : viewOf(read.name(), exact));
    } catch (RuntimeException e) {
      read.result().completeExceptionally(loop.isClosed() ? EdgeException.closed() : e);
    }
  }

  /** Shows a gateway's state alone, since the local view may have events that are not final. */
  private View viewOf(EntityName name, EntityState state) {
    String erased = state.erased();
    if (erased != null) {
      List<String> problems = List.of(new SyncError(SyncError.ERASED, erased).toString());
      return new View(NullNode.instance, 0, true, true, Duration.ZERO, problems, Map.of());
    }
    synchronized (loop) {
      JsonNode value = types.get(name.type()).stack(name.id(), state.gone() ? null : state).value();
      Sealing sealing = types.sealing(name.type());
      SealedDocument sealed = sealing == null ? null : new SealedDocument(sealing, name, value);
      return new View(
          sealed == null ? value : sealed.value(),
          0,
          true,
          true,
          Duration.ZERO,
          List.of(),
          sealed == null ? Map.of() : sealed.unreadable());
    }
  }

  /** Fails all open reads, under the lock of the loop. */
  void close() {
    for (Open read : open.values()) {
      callbacks.complete(() -> read.result().completeExceptionally(EdgeException.closed()));
    }
    open.clear();
  }
}
