package dev.converge.node.http.stream;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.converge.engine.fold.UserCodeException;
import dev.converge.entity.internal.json.LazyJson;
import dev.converge.node.entity.HostedType;
import dev.converge.node.http.Call;
import dev.converge.node.http.CallerShare;
import dev.converge.node.http.EventStream;
import dev.converge.node.http.HostedTypes;
import dev.converge.node.http.Outbox;
import dev.converge.node.http.Problem;
import dev.converge.node.http.auth.ScopeCheck;
import dev.converge.node.http.entity.EntityHost;
import dev.converge.node.http.entity.EntityJson;
import dev.converge.node.http.entity.LeaseExpiries;
import dev.converge.node.http.rules.RuleCheck;
import dev.converge.node.http.store.StoreChanges;
import dev.converge.node.json.BadInputException;
import dev.converge.node.json.Fields;
import dev.converge.node.json.Json;
import dev.converge.node.load.CallerQuota;
import dev.converge.node.security.access.Principal;
import dev.converge.node.store.DistributedData;
import dev.converge.pekko.EntityAnswer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Flow;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The subscriptions of one {@code /v1/stream} connection. A subscription has a name that the client
 * chooses; whatever changes goes to the {@link Outbox}, from which the connection takes it as fast
 * as the client reads. Thread-safe.
 */
final class StreamSession {
  /** The most subscriptions of a connection. */
  static final int MAX_SUBSCRIPTIONS = 10_000;

  /** The most responses that a client may leave unread while it sends more. */
  static final int MAX_WAITING = 1_000;

  private static final int MAX_NAME = 128;
  private static final long MAX_LOAD_MILLIS = 2_000;

  /** The estimated heap of a subscription to the store. */
  private static final int KEY_BYTES = 1 << 10;

  /** The same for an entity, which a subscription keeps in memory. */
  private static final int ENTITY_BYTES = 3 << 10;

  private final DistributedData store;
  private final EntityHost entities;
  private final HostedTypes types;
  private final RuleCheck rules;
  private final Principal who;
  private final EntityJson json;
  private final CallerQuota.Holding memory;
  private final Outbox<Subject, Message> outbox;
  private final Map<String, ClientSubscription> subscriptions = new HashMap<>();
  private boolean over;

  /** Completes when the newest subscription has delivered what exists. */
  private volatile CompletableFuture<Void> loaded = CompletableFuture.allOf();

  /**
   * The unit by which the outbox coalesces messages.
   *
   * @param of the subscription; its name alone could be confused with that of another one
   * @param key the key, for a prefix subscription; otherwise empty, which no key is
   */
  private record Subject(ClientSubscription of, String key) {}

  /** A message that is rendered only when it is sent, because most pending ones are replaced. */
  interface Message {
    /** Returns one document, or none if the client has it. */
    List<LazyJson> documents();
  }

  StreamSession(
      DistributedData store,
      EntityHost entities,
      HostedTypes types,
      RuleCheck rules,
      Principal who,
      CallerShare share) {
    this.who = who;
    this.memory = share.subscriptions();
    this.outbox = new Outbox<>(share.backlog());
    this.store = store;
    this.entities = entities;
    this.types = types;
    this.rules = rules;
    this.json = new EntityJson(entities);
  }

  Outbox<Subject, Message> outbox() {
    return outbox;
  }

  /**
   * Handles a client message, reporting errors in the reply.
   *
   * @return false if the client leaves too many responses unread
   */
  boolean message(String text) {
    String[] name = {null};
    try {
      Fields fields = Fields.of("the message", Json.read(text.getBytes(StandardCharsets.UTF_8)));
      if (fields.has("unsubscribe")) {
        name[0] = fields.nonEmptyText("unsubscribe");
        fields.end();
        unsubscribe(name[0]);
      } else {
        name[0] = fields.nonEmptyText("subscribe");
        if (name[0].length() > MAX_NAME) {
          throw new BadInputException(
              "field 'subscribe' must have at most " + MAX_NAME + " characters", "subscribe");
        }
        subscribe(name[0], fields);
      }
    } catch (RuntimeException e) {
      reply(problem(name[0], Problem.of(e)));
    }
    return outbox.waiting() <= MAX_WAITING;
  }

  /**
   * Completes when the newest subscription has been loaded, or after a timeout. The next message
   * waits for that, as thousands of loads at once would delay those of every other caller.
   */
  CompletionStage<Void> loaded() {
    return loaded.completeOnTimeout(null, MAX_LOAD_MILLIS, TimeUnit.MILLISECONDS);
  }

  private void subscribe(String name, Fields fields) {
    String last = fields.has("last") ? fields.text("last") : "";
    if (fields.has("key")) {
      String key = fields.nonEmptyText("key");
      fields.end();
      Call.checkKey("key", key);
      ScopeCheck.key(who, key);
      begin(new ClientSubscription(name, last, KEY_BYTES), of -> key(of, key));
    } else if (fields.has("prefix")) {
      String prefix = fields.text("prefix");
      fields.end();
      ScopeCheck.prefix(who, prefix);
      begin(new ClientSubscription(name, null, KEY_BYTES), of -> prefix(of, prefix));
    } else {
      HostedType<?, ?, ?> type = types.named(fields.nonEmptyText("type"));
      String id = fields.nonEmptyText("id");
      fields.end();
      Call.checkKey("id", id);
      ScopeCheck.entity(who, type.type().name(), id);
      begin(new ClientSubscription(name, last, ENTITY_BYTES), of -> entity(of, type, id));
    }
  }

  /**
   * Subscribes.
   *
   * @param begin returns what ends it
   */
  private void begin(ClientSubscription subscribed, Function<ClientSubscription, Runnable> begin) {
    String name = subscribed.name;
    synchronized (this) {
      if (over) {
        return;
      }
      if (subscriptions.containsKey(name)) {
        throw new BadInputException(
            "subscription '" + name + "' already exists; use a unique name", "subscribe");
      }
      if (subscriptions.size() >= MAX_SUBSCRIPTIONS) {
        throw Problem.tooMany(
            "a connection is limited to "
                + MAX_SUBSCRIPTIONS
                + " subscriptions; open another connection");
      }
      if (!memory.tryAdd(subscribed.bytes)) {
        throw Problem.tooMany(
            "the memory limit for subscriptions is reached; use another node or"
                + " increase the heap size");
      }
      subscriptions.put(name, subscribed);
    }
    Runnable end;
    try {
      end = begin.apply(subscribed);
    } catch (RuntimeException e) {
      remove(subscribed);
      throw e;
    }
    synchronized (this) {
      if (subscriptions.get(name) == subscribed) {
        subscribed.end = end;
        loaded = subscribed.loaded;
        return;
      }
    }
    end.run();
  }

  /** Returns false if the subscription had ended already. */
  private synchronized boolean remove(ClientSubscription subscribed) {
    boolean wasOpen = subscriptions.remove(subscribed.name, subscribed);
    memory.add(wasOpen ? -subscribed.bytes : 0);
    return wasOpen;
  }

  private void unsubscribe(String name) {
    ClientSubscription subscribed;
    synchronized (this) {
      subscribed = subscriptions.get(name);
      if (subscribed == null) {
        throw new BadInputException("subscription '" + name + "' not found", "unsubscribe");
      }
      remove(subscribed);
      outbox.drop(subject -> subject.of() == subscribed);
      reply(Json.object().put("unsubscribed", name));
    }
    subscribed.end.run();
  }

  private Runnable key(ClientSubscription of, String key) {
    of.loaded.complete(null);
    return follow(
        of,
        store.subscribe(
            key, change -> publish(of, "", () -> EventStream.event(StoreChanges.shown(change)))));
  }

  /** Subscribes to a prefix, with one subject per key so that each key's newest value is sent. */
  private Runnable prefix(ClientSubscription of, String prefix) {
    return follow(
        of,
        StoreChanges.subscribe(
            store,
            prefix,
            change ->
                publish(of, change.key(), () -> EventStream.event(StoreChanges.shown(change))),
            (data, keys) -> {
              put(of, "", () -> List.of(LazyJson.of(present(of, data.get(), keys))));
              of.loaded.complete(null);
            }));
  }

  /** Tells the client if the store ends a subscription; returns the action that closes it. */
  private Runnable follow(ClientSubscription of, DistributedData.Subscription subscription) {
    subscription
        .ended()
        .thenRun(() -> ended(of, Problem.unavailable("the store is unavailable; subscribe again")));
    return subscription::close;
  }

  private static ObjectNode present(ClientSubscription of, ObjectNode data, int keys) {
    ObjectNode node = (ObjectNode) of.message(EventStream.event(data)).tree();
    node.putObject("present").put("keys", keys);
    return node;
  }

  private void publish(ClientSubscription of, String key, Supplier<EventStream.Event> event) {
    put(
        of,
        key,
        () -> {
          try {
            EventStream.Event shown = event.get();
            return of.isNew(shown) ? List.of(of.message(shown)) : List.of();
          } catch (UserCodeException e) {
            ended(of, Problem.of(e));
            of.end.run();
            return List.of();
          }
        });
  }

  /** Queues a message unless its subscription has ended. */
  private synchronized void put(ClientSubscription of, String key, Message message) {
    if (subscriptions.get(of.name) == of) {
      outbox.put(new Subject(of, key), message);
    }
  }

  private <C, E, S> Runnable entity(ClientSubscription of, HostedType<C, E, S> type, String id) {
    Upstream upstream = new Upstream();
    LeaseExpiries.addTo(
            rules.changes(who, type.type(), entities.get(type.type(), id)), type, entities)
        .subscribe(
            new Flow.Subscriber<>() {
              @Override
              public void onSubscribe(Flow.Subscription subscription) {
                upstream.begun(subscription);
                subscription.request(Long.MAX_VALUE);
              }

              @Override
              public void onNext(EntityAnswer<S> result) {
                publish(of, "", () -> json.streamed(type, result));
                of.loaded.complete(null);
              }

              @Override
              public void onError(Throwable error) {
                ended(of, Problem.of(error));
                of.loaded.complete(null);
              }

              @Override
              public void onComplete() {
                ended(of, Problem.unavailable("the node is stopping"));
              }
            });
    return upstream::cancel;
  }

  /** May be cancelled before it has begun. */
  private static final class Upstream {
    private Flow.@Nullable Subscription subscription;
    private boolean cancelled;

    synchronized void begun(Flow.Subscription begun) {
      subscription = begun;
      if (cancelled) {
        begun.cancel();
      }
    }

    synchronized void cancel() {
      cancelled = true;
      if (subscription != null) {
        subscription.cancel();
      }
    }
  }

  /** Ends a subscription, queuing the reason after its last state. */
  private synchronized void ended(ClientSubscription of, Problem problem) {
    if (remove(of)) {
      LazyJson document = LazyJson.of(problem(of.name, problem));
      outbox.addLast(subject -> subject.of() == of, () -> List.of(document));
    }
  }

  /** A subscription, compared by identity because its name can be reused later. */
  private static final class ClientSubscription {
    private final String name;
    private final int bytes;
    private final CompletableFuture<Void> loaded = new CompletableFuture<>();
    private Runnable end = () -> {};

    /** The id of the client's last event; null to send every event. Used by the outbox's reader. */
    private @Nullable String last;

    ClientSubscription(String name, @Nullable String last, int bytes) {
      this.name = name;
      this.bytes = bytes;
      this.last = last;
    }

    boolean isNew(EventStream.Event event) {
      boolean isNew = !event.id().equals(last);
      last = last == null ? null : event.id();
      return isNew;
    }

    LazyJson message(EventStream.Event event) {
      Map<String, LazyJson> fields = new LinkedHashMap<>();
      fields.put("subscription", LazyJson.of(Json.text(name)));
      fields.put("event", LazyJson.of(Json.text(event.id())));
      fields.put("data", Objects.requireNonNull(event.data()));
      return LazyJson.object(fields);
    }
  }

  private static ObjectNode problem(@Nullable String name, Problem problem) {
    ObjectNode node = Json.object();
    if (name != null) {
      node.put("subscription", name);
    }
    return node.set("problem", problem.json());
  }

  private void reply(JsonNode node) {
    outbox.add(() -> List.of(LazyJson.of(node)));
  }

  /** Ends all subscriptions when the connection closes. */
  void close() {
    List<ClientSubscription> open;
    synchronized (this) {
      if (over) {
        return;
      }
      over = true;
      open = new ArrayList<>(subscriptions.values());
      subscriptions.clear();
      memory.close();
    }
    open.forEach(subscribed -> subscribed.end.run());
    outbox.close();
  }

  synchronized int size() {
    return subscriptions.size();
  }
}
