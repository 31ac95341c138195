package dev.converge.node.access;

import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.converge.crdt.clock.VersionVector;
import dev.converge.edge.protocol.internal.Filter;
import dev.converge.entity.internal.types.Keys;
import dev.converge.node.access.GroupReads.Grants;
import dev.converge.node.changes.KeyPage;
import dev.converge.node.changes.KeySelection;
import dev.converge.node.changes.LogPositions;
import dev.converge.node.changes.TimedPositions;
import dev.converge.node.config.NodeConfig;
import dev.converge.node.entity.HostedType;
import dev.converge.node.index.internal.IndexDefinition;
import dev.converge.node.index.internal.SortedCandidates;
import dev.converge.node.security.access.AccessRules;
import dev.converge.node.security.access.ReservedGroups;
import dev.converge.node.security.access.User;
import dev.converge.pekko.EntityUnavailableException;
import dev.converge.replica.Partitions;
import dev.converge.replica.partition.PartitionLayout;
import dev.converge.replica.remote.LagException;
import dev.converge.replica.remote.Region;
import dev.converge.replica.threads.Failures;
import dev.converge.replica.threads.Polling;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * The groups of users and the entities of groups, from an index in each partition, on whichever
 * worker that is. Without access rules it has no threads and no files. Requests fail with {@link
 * EntityUnavailableException} if a partition that they need is closed, its index is behind, or the
 * node exceeds {@code max-lag}. Thread-safe; nothing blocks.
 */
public final class UserGroups implements AutoCloseable {
  /** How long a request waits for memberships that its device has seen at another node. */
  private static final long WAIT_NANOS = TimeUnit.SECONDS.toNanos(2);

  private static final Duration PAUSE = Duration.ofMillis(25);

  /**
   * A user with all groups.
   *
   * @param at positions that cover the events which the groups result from
   */
  public record Member(User user, VersionVector at) {}

  private final AccessRules rules;
  private final ReservedGroups reserved;
  private final PartitionLayout layout;
  private final GroupFollowers followers;
  private final GroupIndex index;

  /**
   * The parts of a node that its groups need.
   *
   * @param executor for short work that follows updates
   * @param ended is given an error that ends one of the threads
   */
  public record Setup(
      NodeConfig config,
      Partitions partitions,
      Collection<HostedType<?, ?, ?>> hosted,
      List<IndexDefinition> indexes,
      AccessRules rules,
      ReservedGroups reserved,
      Executor executor,
      CompletableFuture<Throwable> ended) {
    private GroupFollowers followers(Optional<Path> sharedDir) {
      return new GroupFollowers(config, hosted, indexes, rules, sharedDir, ended);
    }
  }

  private UserGroups(Setup setup, GroupFollowers followers, GroupIndex index) {
    this.rules = setup.rules();
    this.reserved = setup.reserved();
    this.layout = setup.partitions().layout();
    this.followers = followers;
    this.index = index;
    if (rules.types().stream().anyMatch(rules::isParent)) {
      rules.use(new LocalTrees(setup.partitions(), followers));
    }
  }

  /** Starts the groups of a node that hosts all its partitions. */
  public static UserGroups local(Setup setup) {
    return local(setup, setup.followers(Optional.empty()));
  }

  private static UserGroups local(Setup setup, GroupFollowers followers) {
    GroupIndex index = new LocalGroups(setup.partitions(), followers, setup.executor());
    return new UserGroups(setup, followers, index);
  }

  /** Starts the groups of a worker, and serves the queries of the others. */
  public static UserGroups inRegion(Setup setup, Region region) {
    GroupFollowers followers = setup.followers(Optional.of(region.sharedDir()));
    if (!setup.rules().isEnabled()) {
      return local(setup, followers); // which only deletes the files of former rules
    }
    Partitions partitions = setup.partitions();
    new GroupServices(region, followers, setup.rules(), setup.executor()).start(partitions);
    GroupIndex index = new RegionGroups(region, partitions.layout().count(), setup.executor());
    return new UserGroups(setup, followers, index);
  }

  /** Returns the rules that the index applies. */
  public AccessRules rules() {
    return rules;
  }

  /** Returns the groups that documents cannot grant. */
  public ReservedGroups reserved() {
    return reserved;
  }

  public GroupNotifier notifier() {
    return index.notifier();
  }

  /** Makes sure that later changes are reported promptly. */
  public void follow() {
    index.follow();
    index.notifier().expectWaiter();
  }

  /** Completes when the indexes here have passed on the commits so far, or after a few seconds. */
  public CompletableFuture<?> routed() {
    return followers.routed();
  }

  /** Returns whether a request has failed only because an index that is working lags behind. */
  public static boolean isLag(Throwable error) {
    return Failures.cause(error) instanceof EntityUnavailableException unavailable
        && unavailable.getCause() instanceof LagException;
  }

  /** Returns what decides whether a caller may see the result of a read. */
  public GroupCheck check(User caller) {
    return check(caller, List.of());
  }

  /** Works like {@link #check(User)}; see {@link #member} for the stamps. */
  public GroupCheck check(User caller, List<TimedPositions> seen) {
    return new GroupCheck(() -> member(caller, seen).thenApply(Member::user));
  }

  /**
   * Returns a user with the groups of every membership that this node had before the call. They
   * must not decide on a state that is read afterwards; use {@link #check(User)} for that.
   */
  public CompletionStage<User> of(User user) {
    return member(user, List.of()).thenApply(Member::user);
  }

  /**
   * Works like {@link #of(User)}, at a node that has what the user's device has seen.
   *
   * @param seen the stamps of the device's access token
   */
  public CompletionStage<Member> member(User user, List<TimedPositions> seen) {
    return Polling.until(() -> has(seen), PAUSE, System.nanoTime() + WAIT_NANOS)
        .thenCompose(has -> has ? grants(user.id()) : CompletableFuture.failedFuture(behind()))
        .thenApply(
            grants -> new Member(user.with(reserved.removedFrom(grants.groups())), grants.at()));
  }

  static void requireContact(AccessRules rules) {
    if (rules.isLagging()) {
      throw new EntityUnavailableException(
          "this node has been out of contact with a majority for longer than"
              + " converge.access.max-lag; use another node",
          null);
    }
  }

  private CompletionStage<Boolean> has(List<TimedPositions> seen) {
    requireContact(rules);
    CompletionStage<Boolean> hasAll = completedFuture(true);
    for (TimedPositions stamp : seen) {
      for (Map.Entry<Integer, VersionVector> rows :
          LogPositions.byPartition(layout, stamp.rows()).entrySet()) {
        TimedPositions own = new TimedPositions(rows.getValue(), stamp.time());
        hasAll = hasAll.thenCombine(index.has(rows.getKey(), own), Boolean::logicalAnd);
      }
    }
    return hasAll;
  }

  private static EntityUnavailableException behind() {
    return new EntityUnavailableException(
        "this node has not received the user's latest memberships yet; retry, or use another node",
        null);
  }

  private CompletionStage<Grants> grants(String user) {
    return rules.grantingTypes().isEmpty()
        ? completedFuture(Grants.union(List.of()))
        : index.grants(user);
  }

  /**
   * Lists the ids of a type that are in any of these groups, sorted. It includes every change that
   * this node had before the call. A state may have changed since, so check its readers.
   *
   * @param after only ids after this one; empty for all
   */
  public CompletionStage<List<String>> ids(
      Set<String> groups, String type, String prefix, String after, int limit) {
    if (limit <= 0) {
      return completedFuture(List.of());
    }
    KeySelection want = KeySelection.of(List.of(Filter.all(type, prefix)));
    String start = Keys.key(type, after);
    CompletionStage<KeyPage> all = completedFuture(KeyPage.EMPTY);
    for (int number : layout.partitionsOf(prefix)) {
      all =
          all.thenCombine(
              catchUp(number)
                  .thenCompose(_ -> read(number, new GroupQuery.All(groups, want, start, limit))),
              KeyPage::and);
    }
    return all.thenApply(found -> found.keys().stream().limit(limit).map(Keys::idOf).toList());
  }

  /** Works like {@link #ids} in the order of an index; empty unless all partitions know that. */
  public CompletionStage<Optional<SortedCandidates>> sorted(
      Set<String> groups, String type, SortedCandidates.Scan scan) {
    SortedQuery query = new SortedQuery(groups, type, scan);
    return scan.prefixes().stream()
        .flatMap(prefix -> layout.partitionsOf(prefix).stream())
        .distinct()
        .map(number -> catchUp(number).thenCompose(_ -> index.sorted(number, query)))
        .reduce((some, more) -> some.thenCombine(more, (a, b) -> a.flatMap(it -> b.map(it::and))))
        .orElse(completedFuture(Optional.empty()));
  }

  /** Works like {@link #ids} for the children of one entity, which share its partition. */
  public CompletionStage<List<String>> children(GroupQuery.Children query) {
    int number = layout.partitionOf(Keys.idOf(query.parent()));
    return catchUp(number)
        .thenCompose(_ -> read(number, query))
        .thenApply(keys -> keys.stream().map(Keys::idOf).toList());
  }

  /** Lists the users to whom documents grant any of these groups, sorted by group and user. */
  public CompletionStage<List<GroupQuery.Grant>> grantsOf(Set<String> groups, int limit) {
    GroupQuery.OfGroups query = new GroupQuery.OfGroups(reserved.removedFrom(groups), limit);
    CompletionStage<List<GroupQuery.Grant>> all = completedFuture(List.of());
    for (int number : layout.partitionsOf("")) {
      all =
          all.thenCombine(
              catchUp(number).thenCompose(_ -> read(number, query)),
              (some, more) -> Stream.concat(some.stream(), more.stream()).toList());
    }
    return all.thenApply(
        found -> found.stream().sorted(GroupQuery.Grant.ORDER).limit(limit).toList());
  }

  /** Works like {@link GroupFollower#catchUp}. */
  public CompletionStage<VersionVector> catchUp(int partition) {
    return index.catchUp(partition);
  }

  /** Returns the parents and children with the partition key of an id, at its host. Blocks. */
  public Families familiesOf(String id) {
    return families(layout.partitionOf(id));
  }

  /** Returns the parents and children of a partition that is open here. Blocks. */
  public Families families(int partition) {
    return new Families(followers.of(partition), rules);
  }

  /** Returns one entity of each cycle that a partition's index has found so far. Blocks. */
  public List<String> cycles(int partition) {
    return followers.of(partition).read(reads -> reads.links().cycles());
  }

  /** Queries the index of a partition as it is. */
  public <T> CompletionStage<T> read(int partition, GroupQuery<T> query) {
    return index.read(partition, query);
  }

  @Override
  public void close() {
    index.close();
    followers.close();
  }
}
