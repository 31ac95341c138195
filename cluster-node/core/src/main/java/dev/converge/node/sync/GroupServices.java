package dev.converge.node.sync;

import dev.converge.crdt.binary.BinaryReader;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.node.security.access.AccessRules;
import dev.converge.node.sync.HostCalls.Body;
import dev.converge.node.sync.HostCalls.Service;
import dev.converge.pekko.Partition;
import dev.converge.pekko.Partitions;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;

/** The hosts' side of {@link RegionGroups}. Thread-safe; nothing blocks. */
final class GroupServices {
  /** The time for an index to catch up. */
  private static final Duration WORK = Duration.ofSeconds(2);

  static final Service CATCH_UP = Service.query("groups-catch-up/1", WORK);
  static final Service VERSION = Service.query("groups-version/1", WORK);
  static final Service HAS = Service.query("groups-has/1");
  static final Service QUERY = Service.query("groups-query/1", WORK);
  static final Service CHANGES = Service.poll("groups-changes/1");

  private interface Handler {
    CompletionStage<Body> handle(int partition, GroupLog log, BinaryReader request);
  }

  private final HostCalls calls;
  private final GroupFollowers followers;
  private final AccessRules rules;
  private final Executor executor;
  private final Map<Integer, GroupLog> logs = new ConcurrentHashMap<>();

  GroupServices(HostCalls calls, GroupFollowers followers, AccessRules rules, Executor executor) {
    this.calls = calls;
    this.followers = followers;
    this.rules = rules;
    this.executor = executor;
  }

  /** Indexes the partitions that open on this worker, and registers the services. */
  void start(Partitions partitions) {
    partitions.onOpen(this::attach);
    serve(CATCH_UP, (partition, log, in) -> catchUp(partition, log));
    serve(VERSION, (partition, log, in) -> version(partition, log));
    serve(HAS, (partition, log, in) -> has(partition, SyncWire.stamp(in)));
    serve(QUERY, (partition, log, in) -> query(partition, GroupQuery.read(in)));
    serve(CHANGES, (partition, log, in) -> changes(log, GroupLog.Token.read(in)));
  }

  private void attach(Partition partition) {
    int number = partition.id().number();
    GroupLog log = new GroupLog(executor);
    followers.attach(partition, log.news());
    logs.put(number, log);
    partition.onClose(
        () -> {
          logs.remove(number, log);
          log.wake();
        });
  }

  /** A request during which the partition closes goes to its next host. */
  private void serve(Service service, Handler handler) {
    calls.serve(
        service,
        (partition, in) -> {
          GroupLog log = logs.get(partition);
          if (log == null) {
            throw GroupFollowers.unavailable(partition);
          }
          GroupFollower follower = followers.of(partition);
          CompletionStage<Body> response = handler.handle(partition, log, in);
          return response
              .handle((body, error) -> follower.isClosed())
              .thenCompose(
                  isClosed ->
                      isClosed
                          ? CompletableFuture.<Body>failedFuture(
                              GroupFollowers.unavailable(partition))
                          : response);
        });
  }

  private CompletionStage<Body> catchUp(int partition, GroupLog log) {
    UserGroups.requireContact(rules);
    return followers
        .of(partition)
        .catchUp()
        .<Body>thenApply(upTo -> out -> SyncWire.positions(out.writeLong(log.index()), upTo));
  }

  private CompletionStage<Body> version(int partition, GroupLog log) {
    UserGroups.requireContact(rules);
    GroupFollower follower = followers.of(partition);
    VersionVector held = follower.partition().database().held();
    return follower
        .catchUpWithGrants()
        .<Body>thenApply(
            upTo -> out -> SyncWire.positions(out.writeLong(log.grantsVersion()), held));
  }

  private CompletionStage<Body> has(int partition, Stamp stamp) {
    boolean has = followers.has(partition, stamp);
    return CompletableFuture.<Body>completedFuture(out -> out.writeBoolean(has));
  }

  /** The caller may have caught up with the former host, so an index that is new is waited for. */
  private <T> CompletionStage<Body> query(int partition, GroupQuery<T> query) {
    return followers
        .of(partition)
        .catchUpWithGrants()
        .thenCompose(upTo -> followers.read(partition, query))
        .<Body>thenApply(result -> out -> query.writeResult(out, result));
  }

  private CompletionStage<Body> changes(GroupLog log, GroupLog.Token token) {
    return log.next(token)
        .completeOnTimeout(false, HostCalls.POLL_WAIT.toMillis(), TimeUnit.MILLISECONDS)
        .thenApplyAsync(changed -> log.after(token), executor)
        .<Body>thenApply(
            page ->
                out -> {
                  page.token().writeTo(out);
                  SyncWire.nullable(out, page.changes(), GroupChanges::write);
                });
  }
}
