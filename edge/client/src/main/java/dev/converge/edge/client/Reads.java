package dev.converge.edge.client;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.NullNode;
import dev.converge.edge.client.core.DeviceState;
import dev.converge.edge.client.core.EntityName;
import dev.converge.edge.client.core.Input;
import dev.converge.edge.client.core.Known;
import dev.converge.edge.client.core.News;
import dev.converge.edge.client.crypto.SealedDocument;
import dev.converge.edge.client.crypto.Sealing;
import dev.converge.pekko.SessionToken;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/** Views of entities, and reads that may need a gateway. Thread-safe. */
final class Reads {
  private final Map<Long, CompletableFuture<News.Answered>> answers = new ConcurrentHashMap<>();
  private final AtomicLong asks = new AtomicLong();
  private final Loop loop;
  private final Shown shown;
  private final DeviceTypes types;
  private final Map<String, ReadLevel> levels;

  Reads(Loop loop, Shown shown, DeviceTypes types, Map<String, ReadLevel> levels) {
    this.loop = loop;
    this.shown = shown;
    this.types = types;
    this.levels = levels;
  }

  View view(EntityName name) {
    synchronized (loop) {
      Shown.One one = shown.of(name, types.get(name.type()));
      List<String> problems = new ArrayList<>(one.problems);
      String erased = one.confirmed == null ? null : one.confirmed.erased();
      if (erased != null) {
        problems.add("erased: " + erased);
      }
      SealedDocument sealed = sealed(name);
      JsonNode value = sealed == null ? one.stack.value() : sealed.value();
      return new View(
          erased == null ? value : NullNode.instance,
          one.writes.size(),
          one.confirmed != null || loop.state().isFetched(name),
          one.writes.isEmpty() && loop.state().isFinal(name),
          age(loop.state()),
          problems,
          sealed == null ? Map.of() : sealed.unreadable());
    }
  }

  /** Decrypts a document, under the lock of the loop; null if its type has no sealed fields. */
  @Nullable SealedDocument sealed(EntityName name) {
    Sealing sealing = types.sealing(name.type());
    return sealing == null
        ? null
        : new SealedDocument(sealing, name, shown.of(name, types.get(name.type())).stack.value());
  }

  private @Nullable Duration age(DeviceState state) {
    long age = Math.max(0, loop.now().wall() - state.lastSync());
    return state.lastSync() == 0 ? null : Duration.ofMillis(age);
  }

  String token(EntityName name) {
    Known known = loop.state().entities().get(name);
    return (known == null ? SessionToken.EMPTY : known.seen()).text();
  }

  CompletableFuture<View> read(EntityName name) {
    return read(name, levels.getOrDefault(name.type(), ReadLevel.session()));
  }

  CompletableFuture<View> read(EntityName name, ReadLevel level) {
    View here = view(name);
    String after = level.after();
    boolean isEnough =
        switch (level.kind()) {
          case STRONG -> false;
          case CAUSAL ->
              after == null || SessionToken.parse(token(name)).covers(SessionToken.parse(after));
          case SESSION -> true;
          case EVENTUAL ->
              here.age() != null
                  && level.maxStaleness() != null
                  && here.age().compareTo(level.maxStaleness()) <= 0;
        };
    if (isEnough) {
      return CompletableFuture.completedFuture(here);
    }
    long ask = asks.incrementAndGet();
    CompletableFuture<News.Answered> answer = new CompletableFuture<>();
    answers.put(ask, answer);
    loop.take(new Input.Ask(ask, name, level.kind() == ReadLevel.Kind.STRONG, after));
    return answer.thenApply(
        answered -> {
          if (answered.state() == null && level.kind() != ReadLevel.Kind.EVENTUAL) {
            throw new OfflineException(
                "no gateway can say what " + name + " is: " + answered.problem());
          }
          return view(name);
        });
  }

  void answered(News.Answered answered) {
    CompletableFuture<News.Answered> answer = answers.remove(answered.ask());
    if (answer != null) {
      answer.complete(answered);
    }
  }
}
