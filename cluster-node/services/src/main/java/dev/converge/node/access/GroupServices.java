package dev.converge.node.access;

import static dev.converge.node.changes.remote.SyncWire.STAMP;
import static dev.converge.node.changes.remote.SyncWire.TEXT_SET;
import static dev.converge.node.changes.remote.SyncWire.VARINT;
import static dev.converge.replica.remote.Wire.FIXED64;

import dev.converge.crdt.clock.VersionVector;
import dev.converge.node.changes.TimedPositions;
import dev.converge.node.changes.remote.SyncServices;
import dev.converge.node.index.internal.KeyRange;
import dev.converge.node.index.internal.SortedCandidates;
import dev.converge.node.security.access.AccessRules;
import dev.converge.replica.Partition;
import dev.converge.replica.Partitions;
import dev.converge.replica.remote.Empty;
import dev.converge.replica.remote.Region;
import dev.converge.replica.remote.Region.Delivery;
import dev.converge.replica.remote.Service;
import dev.converge.replica.remote.Wire;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;

/** The hosts' side of {@link RegionGroups}. Thread-safe; nothing blocks. */
final class GroupServices {
  /** The position that an index has reached; see {@link GroupLog#index}. */
  record CaughtUp(long index, VersionVector upTo) {}

  /** The version of the grants, and the positions that it covers. */
  record Version(long grants, VersionVector held) {}

  /** Includes the time for an index to catch up. */
  private static final Duration CATCH_UP_TIMEOUT = Region.DEFAULT_TIMEOUT.plusSeconds(2);

  private static final Wire<GroupLog.Token> TOKEN =
      Wire.of(GroupLog.Token.class, FIXED64.at("index"), VARINT.at("number"));

  static final Service<Empty, CaughtUp> CATCH_UP =
      SyncServices.query(
              "groups-catch-up/1", Wire.EMPTY, Wire.of(CaughtUp.class, FIXED64.at("index")))
          .withTimeout(CATCH_UP_TIMEOUT);

  static final Service<Empty, Version> VERSION =
      SyncServices.query(
              "groups-version/1", Wire.EMPTY, Wire.of(Version.class, FIXED64.at("grants")))
          .withTimeout(CATCH_UP_TIMEOUT);

  static final Service<TimedPositions, Boolean> HAS =
      SyncServices.query("groups-has/1", STAMP, Wire.BOOLEAN);

  /** The response has the result type of its query. */
  static final Service<GroupQuery<?>, Object> QUERY =
      new Service<>(
          "groups-query/1",
          Delivery.REPEATABLE,
          CATCH_UP_TIMEOUT,
          GroupQuery.WIRE,
          GroupServices::resultOf,
          SyncServices.ERRORS);

  private static final Wire<KeyRange.Position> POSITION = Wire.of(KeyRange.Position.class);
  private static final Wire<SortedCandidates.Scan> SCAN =
      Wire.of(
          SortedCandidates.Scan.class,
          Wire.of(KeyRange.class, POSITION.at("after"), POSITION.at("before")).at("range"));

  static final Service<SortedQuery, Optional<SortedCandidates>> SORTED =
      SyncServices.query(
              "groups-sorted/1",
              Wire.of(SortedQuery.class, TEXT_SET.at("groups"), SCAN.at("scan")),
              Wire.of(SortedCandidates.class, POSITION.list().at("entries")).optional())
          .withTimeout(CATCH_UP_TIMEOUT);

  /** The components of the token, the page and its changes define the formats. */
  static final Service<GroupLog.Token, GroupLog.Page> CHANGES =
      SyncServices.poll(
          "groups-changes/1",
          TOKEN,
          Wire.of(
              GroupLog.Page.class,
              TOKEN.at("token"),
              Wire.of(
                      GroupChanges.class,
                      TEXT_SET.at("groups"),
                      TEXT_SET.at("users"),
                      TEXT_SET.at("departed"))
                  .nullableAt("changes")));

  private interface Handler<Q, R> {
    CompletionStage<R> handle(int partition, GroupLog log, Q request);
  }

  private final Region region;
  private final GroupFollowers followers;
  private final AccessRules rules;
  private final Executor executor;
  private final Map<Integer, GroupLog> logs = new ConcurrentHashMap<>();

  GroupServices(Region region, GroupFollowers followers, AccessRules rules, Executor executor) {
    this.region = region;
    this.followers = followers;
    this.rules = rules;
    this.executor = executor;
  }

  @SuppressWarnings("unchecked") // the format is applied to the query's own result only
  private static Wire<Object> resultOf(GroupQuery<?> query) {
    return (Wire<Object>) query.result();
  }

  /** Indexes the partitions that open on this worker, and registers the services. */
  void start(Partitions partitions) {
    partitions.onOpen(this::attach);
    serve(CATCH_UP, (partition, log, _) -> catchUp(partition, log));
    serve(VERSION, (partition, log, _) -> version(partition, log));
    serve(HAS, (partition, _, stamp) -> has(partition, stamp));
    serve(QUERY, (partition, _, query) -> query(partition, query).<Object>thenApply(it -> it));
    serve(SORTED, (partition, _, query) -> query(partition, query));
    serve(CHANGES, (_, log, token) -> changes(log, token));
  }

  private void attach(Partition partition) {
    int number = partition.id().number();
    GroupLog log = new GroupLog(executor);
    followers.attach(partition, log.notifier());
    logs.put(number, log);
    partition.onClose(() -> {
      logs.remove(number, log);
      log.wake();
    });
  }

  /** A request during which the partition closes goes to its next host. */
  private <Q, R> void serve(Service<Q, R> service, Handler<Q, R> handler) {
    service.serve(
        region,
        (call, request) -> {
          int partition = call.partition();
          GroupLog log = logs.get(partition);
          if (log == null) {
            throw GroupFollowers.unavailable(partition);
          }
          GroupFollower follower = followers.of(partition);
          CompletionStage<R> response = handler.handle(partition, log, request);
          return response
              .handle((_, _) -> follower.isClosed())
              .thenCompose(isClosed ->
                  isClosed
                      ? CompletableFuture.<R>failedFuture(GroupFollowers.unavailable(partition))
                      : response);
        });
  }

  private CompletionStage<CaughtUp> catchUp(int partition, GroupLog log) {
    UserGroups.requireContact(rules);
    return followers.of(partition).catchUp().thenApply(upTo -> new CaughtUp(log.index(), upTo));
  }

  private CompletionStage<Version> version(int partition, GroupLog log) {
    UserGroups.requireContact(rules);
    GroupFollower follower = followers.of(partition);
    VersionVector held = follower.partition().database().held();
    return follower.catchUpWithGrants().thenApply(_ -> new Version(log.grantsVersion(), held));
  }

  private CompletionStage<Boolean> has(int partition, TimedPositions stamp) {
    return CompletableFuture.completedFuture(followers.has(partition, stamp));
  }

  /** The caller may have caught up with the former host, so an index that is new is waited for. */
  private <T> CompletionStage<T> query(int partition, GroupFile.Query<T> query) {
    return followers
        .of(partition)
        .catchUpWithGrants()
        .thenCompose(_ -> followers.read(partition, query));
  }

  private CompletionStage<GroupLog.Page> changes(GroupLog log, GroupLog.Token token) {
    return log.next(token)
        .completeOnTimeout(false, SyncServices.POLL_WAIT.toMillis(), TimeUnit.MILLISECONDS)
        .thenApplyAsync(_ -> log.after(token), executor);
  }
}
