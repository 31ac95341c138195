package dev.converge.sharding;

import dev.converge.replica.remote.Region.Delivery;
import dev.converge.replica.remote.Region.Request;
import dev.converge.replica.threads.ClassicProps;
import dev.converge.replica.threads.Failures;
import dev.converge.replica.threads.Scheduler;
import dev.converge.sharding.Message.Batch;
import dev.converge.sharding.Message.Call;
import dev.converge.sharding.Message.Locate;
import dev.converge.sharding.Message.Located;
import dev.converge.sharding.Message.Outcome;
import dev.converge.sharding.Message.Reply;
import dev.converge.sharding.Routes.Route;
import dev.converge.sharding.Services.Result;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Predicate;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.Address;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.UntypedAbstractActor;
import org.apache.pekko.cluster.Cluster;
import org.apache.pekko.cluster.ClusterEvent;

/**
 * Single attempts of calls over one actor system, in both directions. Each attempt has a result by
 * its timeout. Thread-safe; nothing blocks.
 */
final class Exchange {
  private static final String ENDPOINT = "converge-calls";

  /** That of remoting, so that messages pass to and from the endpoint without waking a thread. */
  static final String DISPATCHER = "pekko.remote.default-remote-dispatcher";

  /** Belongs to one actor system, unlike {@link Services}. */
  private static final String LEAVING = "leaving/1";

  private static final long LOCATE_PAUSE_NANOS = Duration.ofMillis(50).toNanos();

  private final ActorSystem system;
  private final Ends ends;
  private final ActorRef endpoint;
  private final ActorRef sharding;
  private final Routes routes = new Routes();
  private final Map<Long, Pending> pending = new ConcurrentHashMap<>();
  private final AtomicLongArray locatedAt;

  /** Random, so that a late response to an earlier actor system at this address matches nothing. */
  private final AtomicLong ids = new AtomicLong(ThreadLocalRandom.current().nextLong());

  /** The parts of a worker that outlive its actor systems. */
  record Ends(
      String worker,
      int partitions,
      Services services,
      Scheduler scheduler,
      LongAdder sent,
      LongAdder unanswered) {}

  private record Pending(
      Address host, int partition, Delivery delivery, CompletableFuture<Result> result) {
    boolean isForPartitionOnce() {
      return partition >= 0 && delivery == Delivery.ONCE;
    }
  }

  /** A call or reply for the endpoint to send. */
  private record Send(ActorRef to, Message message) {}

  /** Follows the messages that were in the endpoint's mailbox when a batch began. */
  private enum Flush {
    NOW
  }

  Exchange(ActorSystem system, Ends ends, ActorRef sharding) {
    this.system = system;
    this.ends = ends;
    this.sharding = sharding;
    this.locatedAt = new AtomicLongArray(ends.partitions());
    this.endpoint =
        ((ExtendedActorSystem) system)
            .systemActorOf(
                ClassicProps.of(Endpoint.class, () -> new Endpoint()).withDispatcher(DISPATCHER),
                ENDPOINT);
    locateAll();
  }

  /** Returns the actor that takes calls. */
  ActorRef endpoint() {
    return endpoint;
  }

  /** Renews the routes of all partitions, which also starts those that have no host. */
  void locateAll() {
    routes.toLocate(ends.partitions(), ends.scheduler().nanoTime()).forEach(this::locate);
  }

  private void locate(int partition) {
    long now = ends.scheduler().nanoTime();
    locatedAt.set(partition, now);
    sharding.tell(new Locate(partition, now), endpoint);
  }

  boolean isServedElsewhere(int partition) {
    return routes
        .find(partition, ends.scheduler().nanoTime())
        .filter(it -> !it.endpoint().equals(endpoint))
        .isPresent();
  }

  CompletionStage<Result> call(
      int partition, String service, byte[] request, Delivery delivery, Duration timeout) {
    long now = ends.scheduler().nanoTime();
    Route route = routes.find(partition, now).orElse(null);
    if (route == null) {
      if (now - locatedAt.get(partition) > LOCATE_PAUSE_NANOS) {
        locate(partition);
      }
      return CompletableFuture.completedFuture(Result.NOT_HERE);
    }
    long id = ids.incrementAndGet();
    CompletableFuture<Result> result =
        expect(id, route.endpoint().path().address(), partition, delivery, timeout);
    // A host that has begun to leave since the first look does not wait for this call.
    if (!routes.leadsTo(partition, route.endpoint(), now)) {
      result.complete(Result.NOT_HERE);
      return result;
    }
    long expiresAt = now + timeout.toNanos() + route.clockOffset();
    send(
        route.endpoint(),
        new Call(
            id,
            partition,
            service,
            ends.worker(),
            delivery == Delivery.POLL,
            timeout.toNanos(),
            expiresAt,
            Payloads.pack(request, system)));
    return result.thenApply(ended -> {
      if (ended.outcome() == Outcome.NOT_HERE) {
        routes.forget(partition, route);
      }
      return ended;
    });
  }

  CompletionStage<Result> call(Address worker, String service, byte[] request, Duration timeout) {
    long id = ids.incrementAndGet();
    CompletableFuture<Result> result = expect(id, worker, -1, Delivery.ONCE, timeout);
    Call call =
        new Call(
            id,
            -1,
            service,
            ends.worker(),
            false,
            timeout.toNanos(),
            null,
            Payloads.pack(request, system));
    system
        .actorSelection(worker + "/system/" + ENDPOINT)
        .tell(new Batch(List.of(call), List.of()), endpoint);
    return result;
  }

  /**
   * Asks a worker to stop calling this one, and completes once its calls have their responses. A
   * call that reached a terminating actor system would be lost, and could not be repeated.
   */
  CompletionStage<?> announceLeaving(Address worker, Duration timeout) {
    return call(worker, LEAVING, new byte[0], timeout);
  }

  private CompletionStage<Result> release(Address leaving) {
    routes.forget(leaving);
    return CompletableFuture.allOf(
            pending.values().stream()
                .filter(call -> call.host().equals(leaving) && call.isForPartitionOnce())
                .map(Pending::result)
                .toArray(CompletableFuture<?>[]::new))
        .thenApply(_ -> Result.of(Outcome.DONE, ""));
  }

  private void send(ActorRef to, Message message) {
    endpoint.tell(new Send(to, message), ActorRef.noSender());
  }

  private CompletableFuture<Result> expect(
      long id, Address host, int partition, Delivery delivery, Duration timeout) {
    CompletableFuture<Result> result = new CompletableFuture<>();
    pending.put(id, new Pending(host, partition, delivery, result));
    ends.sent().increment();
    result.thenAccept(ended -> {
      pending.remove(id);
      if (ended.outcome() == Outcome.UNKNOWN && delivery != Delivery.POLL) {
        ends.unanswered().increment();
      }
    });
    return result.completeOnTimeout(
        Result.of(Outcome.UNKNOWN, "the request has timed out"),
        timeout.toNanos(),
        TimeUnit.NANOSECONDS);
  }

  private void giveUp(Predicate<Pending> which, String cause) {
    pending.values().stream()
        .filter(which)
        .forEach(call -> call.result().complete(Result.of(Outcome.UNKNOWN, cause)));
  }

  private void located(Located located, ActorRef host) {
    List<Integer> moved = routes.learn(located, host, ends.scheduler().nanoTime());
    if (!moved.isEmpty()) {
      // A call that runs at most once keeps waiting, because its response may still be on the way.
      Address address = host.path().address();
      giveUp(
          call ->
              moved.contains(call.partition())
                  && call.delivery() != Delivery.ONCE
                  && !call.host().equals(address),
          "the partition has moved");
    }
  }

  private void received(Reply reply) {
    Pending call = pending.get(reply.id());
    if (call != null) {
      Payloads.unpack(reply.payload(), system)
          .whenComplete((bytes, error) ->
              call.result()
                  .complete(
                      error == null
                          ? new Result(reply.outcome(), bytes)
                          : Result.of(Outcome.UNKNOWN, "the response was interrupted")));
    }
  }

  private void received(Call call, ActorRef caller) {
    long latest = ends.scheduler().nanoTime() + call.timeout();
    Long expiresAt = call.expiresAt();
    long deadline = expiresAt != null && expiresAt - latest < 0 ? expiresAt : latest;
    Payloads.unpack(call.payload(), system)
        .thenComposeAsync(
            request ->
                call.service().equals(LEAVING)
                    ? release(caller.path().address())
                    : run(call, request, deadline),
            ends.scheduler())
        .exceptionally(error -> Result.of(Outcome.UNKNOWN, Failures.cause(error).toString()))
        .thenAccept(result ->
            send(
                caller,
                new Reply(call.id(), result.outcome(), Payloads.pack(result.bytes(), system))));
  }

  private CompletionStage<Result> run(Call call, byte[] request, long deadline) {
    Duration left = Duration.ofNanos(deadline - ends.scheduler().nanoTime());
    // After a pause of this worker, the caller may long have reported a failure and written again.
    return left.isNegative()
        ? CompletableFuture.completedFuture(Result.NOT_HERE)
        : ends.services()
            .run(
                call.service(),
                new Request(call.partition(), call.caller(), left, request),
                call.isPoll());
  }

  private void removed(Address worker) {
    routes.forget(worker);
    giveUp(call -> call.host().equals(worker), "it has left the region");
  }

  /**
   * Receives calls and replies, and sends them in batches. A batch has what accumulated while the
   * thread was busy, and never waits for more.
   */
  private final class Endpoint extends UntypedAbstractActor {

    private final Map<ActorRef, Outbox> outboxes = new HashMap<>();

    @Override
    public void preStart() {
      Cluster.get(system)
          .subscribe(
              getSelf(),
              ClusterEvent.initialStateAsEvents(),
              ClusterEvent.MemberRemoved.class,
              ClusterEvent.UnreachableMember.class);
    }

    @Override
    public void onReceive(Object message) {
      switch (message) {
        case Send send -> enqueue(send);
        case Flush _ -> flush();
        case Batch batch -> unpack(batch);
        // A worker of 0.7.0 also sends calls and replies singly.
        case Call call -> received(call, getSender());
        case Reply reply -> Exchange.this.received(reply);
        case Located located -> located(located, getSender());
        case ClusterEvent.UnreachableMember event -> routes.forget(event.member().address());
        case ClusterEvent.MemberRemoved event -> removed(event.member().address());
        default -> {}
      }
    }

    private void enqueue(Send send) {
      if (outboxes.isEmpty()) {
        getSelf().tell(Flush.NOW, getSelf());
      }
      Outbox outbox =
          outboxes.computeIfAbsent(send.to(), to -> new Outbox(batch -> to.tell(batch, getSelf())));
      if (send.message() instanceof Call call) {
        outbox.add(call);
      } else {
        outbox.add((Reply) send.message());
      }
    }

    private void flush() {
      outboxes.values().forEach(Outbox::flush);
      outboxes.clear();
    }

    private void unpack(Batch batch) {
      batch.replies().forEach(Exchange.this::received);
      batch.calls().forEach(call -> received(call, getSender()));
    }

    @Override
    public void postStop() {
      flush();
      giveUp(_ -> true, "this worker has left the region");
    }
  }
}
