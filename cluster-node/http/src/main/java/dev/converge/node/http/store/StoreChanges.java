package dev.converge.node.http.store;

import static java.util.concurrent.CompletableFuture.completedFuture;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.converge.entity.internal.json.LazyJson;
import dev.converge.node.http.Call;
import dev.converge.node.http.EventStream;
import dev.converge.node.http.Outbox;
import dev.converge.node.http.Problem;
import dev.converge.node.http.StreamEnd;
import dev.converge.node.http.message.HttpResponse;
import dev.converge.node.json.Json;
import dev.converge.node.load.CallerQuota;
import dev.converge.node.store.DistributedData;
import dev.converge.node.store.DistributedData.Change;
import dev.converge.node.store.DistributedData.Subscription;
import dev.converge.node.store.Entry;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.ObjIntConsumer;
import java.util.function.Supplier;
import org.apache.pekko.NotUsed;
import org.apache.pekko.stream.javadsl.Source;

/**
 * Serves {@code GET /v1/data/{key}/changes} as Server-Sent Events, the current value first. An
 * event's data is the response to a GET or, for a missing key, {@code {"key", "value": null}}
 * without a type. A slow client misses intermediate values, but never the last one. {@code GET
 * /v1/data?prefix=} with {@code Accept: text/event-stream} does the same for many keys.
 */
public final class StoreChanges {
  /** The outbox subject of the {@code present} event; no key is empty. */
  private static final String ALL = "";

  private final DistributedData store;

  StoreChanges(DistributedData store) {
    this.store = store;
  }

  HttpResponse of(Call call, String key) {
    return EventStream.of(
        call,
        following(
            call,
            outbox ->
                store.subscribe(
                    key, change -> outbox.put(key, () -> EventStream.event(shown(change))))));
  }

  /**
   * Streams the keys with a prefix: each existing key, an event {@code present}, then each change.
   * A slow client gets only the newest value of each key, so the number of keys bounds the buffer.
   */
  HttpResponse ofPrefix(Call call, String prefix) {
    return EventStream.each(
        call,
        following(
            call,
            outbox ->
                subscribe(
                    store,
                    prefix,
                    change -> outbox.put(change.key(), () -> EventStream.event(shown(change))),
                    (present, keys) ->
                        outbox.put(
                            ALL,
                            () ->
                                EventStream.event(present.get().put("keys", keys))
                                    .named("present")))));
  }

  /**
   * Streams a subscription, rendering JSON only on demand, since most pending messages are
   * replaced.
   */
  private static Source<Supplier<EventStream.Event>, NotUsed> following(
      Call call, Function<Outbox<String, Supplier<EventStream.Event>>, Subscription> subscribe) {
    return Source.lazySource(
            () -> {
              CallerQuota.Holding backlog = call.share().backlog();
              Outbox<String, Supplier<EventStream.Event>> outbox = new Outbox<>(backlog);
              CompletionStage<Subscription> subscription =
                  call.share().subscribe(() -> completedFuture(subscribe.apply(outbox)));
              subscription.thenCompose(Subscription::ended).thenRun(outbox::close);
              return Source.completionStage(subscription)
                  .flatMapConcat(_ -> outbox.read())
                  .watchTermination((none, ended) -> {
                    StreamEnd.then(
                        ended,
                        () -> {
                          subscription.thenAccept(Subscription::close);
                          backlog.close();
                        });
                    return none;
                  });
            })
        .mapMaterializedValue(_ -> NotUsed.getInstance());
  }

  /**
   * Subscribes to a prefix.
   *
   * @param present gets the data of the {@code present} event, and the number of keys. The data is
   *     the state of the key that equals the prefix, which is usually absent. So a client that does
   *     not look at the names of events, and takes this for a change, learns nothing wrong
   */
  public static Subscription subscribe(
      DistributedData store,
      String prefix,
      Consumer<Change> listener,
      ObjIntConsumer<Supplier<ObjectNode>> present) {
    AtomicReference<Change> exact = new AtomicReference<>(new Change(prefix, Optional.empty()));
    Supplier<ObjectNode> data =
        () -> (ObjectNode) shown(Objects.requireNonNull(exact.get())).tree();
    return store.subscribePrefix(
        prefix,
        change -> {
          if (change.key().equals(prefix)) {
            exact.set(change);
          }
          listener.accept(change);
        },
        keys -> present.accept(data, keys));
  }

  /** Renders a change like a GET response, or as absent. */
  public static LazyJson shown(Change change) {
    return change
        .entry()
        .map(StoreChanges::shown)
        .orElseGet(() -> LazyJson.of(absent(change.key())));
  }

  /** Renders an entry, with a problem in place of the value where a GET would fail. */
  public static LazyJson shown(Entry entry) {
    try {
      return StoreRoutes.shown(entry);
    } catch (Problem problem) {
      ObjectNode node = Json.object().put("key", entry.key()).put("type", entry.type());
      return LazyJson.of(node.<ObjectNode>set("problem", problem.json()));
    }
  }

  private static ObjectNode absent(String key) {
    return Json.object().put("key", key).putNull("value");
  }
}
