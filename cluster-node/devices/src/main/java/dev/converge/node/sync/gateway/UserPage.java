package dev.converge.node.sync.gateway;

import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.converge.crdt.clock.VersionVector;
import dev.converge.edge.protocol.Frame;
import dev.converge.edge.protocol.internal.Capabilities;
import dev.converge.edge.protocol.internal.EntityState;
import dev.converge.edge.protocol.internal.Filter;
import dev.converge.entity.internal.types.Keys;
import dev.converge.node.access.GroupCheck;
import dev.converge.node.access.GroupQuery;
import dev.converge.node.access.UserGroups;
import dev.converge.node.changes.KeyPage;
import dev.converge.node.changes.KeySelection;
import dev.converge.node.changes.TimedPositions;
import dev.converge.node.security.access.User;
import dev.converge.node.sync.partition.GatewayNode;
import dev.converge.node.sync.session.OpenSession;
import dev.converge.pekko.SessionToken;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Adds what access rules require to one {@code changes} frame: the listing by group, the user's
 * groups, and the comparison of ids. The index only supplies candidates; {@link UserStates} checks
 * each state. Used by one thread at a time.
 */
final class UserPage {
  private final GatewayNode node;
  private final OpenSession open;
  private final SelectedPartitions wanted;
  private final GroupCursor held;
  private final UserGroups.Member member;

  /** The positions that the index of each wanted partition includes. */
  private final Map<Integer, VersionVector> indexedIn;

  private final VersionVector indexed;
  private final long openings;
  private final String groupsHash;

  /** The user's groups, divided by whether the device has their entities up to its cursor. */
  private final Set<String> listed = new HashSet<>();

  private final Set<String> unlisted = new HashSet<>();

  /** The partitions whose index was built after the cursor, and lists unchanged entities too. */
  private final Set<Integer> rebuilt = new HashSet<>();

  /**
   * The entities whose ancestors had events that the index lacked. Reads add to it concurrently.
   */
  private final Set<String> aheadOfIndex = ConcurrentHashMap.newKeySet();

  private UserPage(
      GatewayNode node,
      OpenSession open,
      SelectedPartitions wanted,
      GroupCursor held,
      UserGroups.Member member,
      Map<Integer, VersionVector> indexedIn) {
    this.node = node;
    this.open = open;
    this.wanted = wanted;
    this.held = held;
    this.member = member;
    this.indexedIn = indexedIn;
    this.indexed = indexedIn.values().stream().reduce(VersionVector.empty(), VersionVector::merge);
    this.openings = node.groups().notifier().openings();
    this.groupsHash = GroupCursor.hashOfAll(member.user().groups());
    for (String group : member.user().groups()) {
      (held.listed().contains(GroupCursor.hash(group)) ? listed : unlisted).add(group);
    }
  }

  /** Brings the index up to date and finds the user's groups. Fails as {@link UserGroups} does. */
  static CompletionStage<UserPage> begin(
      GatewayNode node, OpenSession open, SelectedPartitions wanted, GroupCursor held) {
    UserGroups groups = node.groups();
    groups.follow();
    Map<Integer, VersionVector> indexed = new ConcurrentHashMap<>();
    CompletableFuture<?>[] all =
        wanted.parts().stream()
            .map(part -> part.partition().id().number())
            .map(number -> groups.catchUp(number).thenAccept(upTo -> indexed.put(number, upTo)))
            .map(CompletionStage::toCompletableFuture)
            .toArray(CompletableFuture<?>[]::new);
    // Cached states must not be older than the index. Nor must the groups, or the cursor could
    // pass a change in a group that the user has just joined.
    return CompletableFuture.allOf(all)
        .thenCompose(_ -> node.refresh(indexed.keySet(), VersionVector.empty()))
        .thenCompose(_ ->
            groups.member(
                open.who().user().orElseThrow(), TimedPositions.parse(held.token(), node.layout())))
        .thenApply(member -> new UserPage(node, open, wanted, held, member, indexed));
  }

  User user() {
    return member.user();
  }

  /** Works like {@link GroupCheck#confirm} for the finished page. */
  <T> CompletionStage<T> confirm(T page) {
    return node.groups()
        .check(open.who().user().orElseThrow())
        .confirm(user(), completedFuture(page))
        .whenComplete((_, error) -> {
          if (error != null) {
            open.comparisons().discarded();
          }
        });
  }

  /**
   * Returns the sync cursor to resume from. With other groups, an interrupted list begins again.
   */
  SyncCursor resume(SyncCursor from) {
    return groupsHash.equals(held.groupsHash()) ? from : from.withoutPage();
  }

  /** Keeps a cursor from passing the index, and {@code limit} if there is one. */
  SessionToken cap(SessionToken upTo, @Nullable VersionVector limit) {
    return SessionToken.of(upTo.positions().meet(limit == null ? indexed : indexed.meet(limit)));
  }

  /** Returns whether the device lacks nothing but the changes in its groups since its cursor. */
  boolean needsOnlyChanges() {
    return unlisted.isEmpty() && open.comparisons().ahead().isEmpty();
  }

  /** Lists the next entities of a partition that the device may lack, or may have to drop. */
  CompletionStage<KeyPage> list(
      SelectedPartitions.Part part, SyncCursor from, String after, int limit) {
    part.partition().requireConfirmed();
    VersionVector position = from.token().positions();
    KeySelection lacking = new KeySelection(KeySelection.NOTHING.keys(), part.lacking());
    List<String> ahead = open.comparisons().ahead().stream().filter(part.want()::has).toList();
    int number = part.partition().id().number();
    GroupQuery.Changed query =
        new GroupQuery.Changed(listed, unlisted, position, part.want(), lacking, after, limit);
    return node.groups()
        .read(number, query)
        .thenApply(found -> {
          // In a region, every move rebuilds an index.
          if (found.isOlderThanIndex() && node.isMirror()) {
            rebuilt.add(number);
          }
          return found.listing().and(KeyPage.first(ahead, after, limit));
        });
  }

  /**
   * Returns whether a listed entity has to be sent even if the cursor covers its events and those
   * of its ancestors. Its groups can change without either.
   */
  boolean isAlwaysSent(String key) {
    return !unlisted.isEmpty()
        || !rebuilt.contains(node.layout().partitionOf(Keys.idOf(key)))
        || open.comparisons().ahead().contains(key);
  }

  /**
   * Notes the ancestors' events that have decided on an entity. If the next event undoes a move
   * that the index has not seen, the index never lists the descendants again.
   */
  void decided(String key, SessionToken ancestors) {
    if (!indexed.covers(ancestors.positions())) {
      aheadOfIndex.add(key);
    }
  }

  /** Returns whether the user's groups differ from those that the cursor records. */
  boolean hasNewGroups() {
    return !groupsHash.equals(held.groupsHash());
  }

  /** Adds the groups to a frame and its cursor, and the comparisons to the last one of a list. */
  CompletionStage<Frame.Changes> finish(Frame.Got got, Frame.Changes page) {
    for (EntityState item : page.items()) {
      String key = Keys.key(item.type(), item.id());
      boolean isAhead =
          wanted.behind().keys().contains(key)
              && !item.groups().isEmpty()
              && !indexed.covers(SessionToken.parse(item.seen()).positions());
      open.comparisons().sent(key, isAhead);
    }
    aheadOfIndex.forEach(key -> open.comparisons().sent(key, true));
    open.comparisons().regrouped(user().groups());
    boolean isNew = hasNewGroups();
    String token =
        isNew
            ? TimedPositions.text(
                new TimedPositions(ShortPositions.of(node, member.at()), node.now()), List.of())
            : held.token();
    Frame.Access access =
        isNew ? new Frame.Access(user().groups().stream().sorted().toList(), token) : null;
    Set<String> complete = page.more() ? listed : user().groups();
    String from =
        page.from()
            + new GroupCursor(
                    held.rules(),
                    groupsHash,
                    token,
                    complete.stream().map(GroupCursor::hash).collect(Collectors.toSet()))
                .text();
    if (page.more()) {
      return completedFuture(
          new Frame.Changes(page.ask(), page.items(), from, page.finalTo(), true, access, null));
    }
    boolean isDue =
        open.can(Capabilities.GROUPS) && open.comparisons().isDue(wanted.want(), openings);
    return withDepartures(got, page.items())
        .thenCompose(items -> {
          if (!isDue) {
            return completedFuture(
                new Frame.Changes(page.ask(), items, from, page.finalTo(), false, access, null));
          }
          return sums()
              .thenApply(sums -> {
                open.comparisons().compared(wanted.want(), openings);
                return new Frame.Changes(
                    page.ask(), items, from, page.finalTo(), false, access, sums);
              });
        });
  }

  /** Appends a notice for each id that the device holds and the user may not read. */
  private CompletionStage<List<EntityState>> withDepartures(
      Frame.Got got, List<EntityState> items) {
    CompletionStage<List<EntityState>> all = completedFuture(items);
    if (got.holds().isEmpty()) {
      return all;
    }
    KeySelection holds = KeySelection.of(got.holds());
    Set<String> sent =
        items.stream().map(item -> Keys.key(item.type(), item.id())).collect(Collectors.toSet());
    for (Map.Entry<Integer, KeySelection> part : holds.byPartition(node.layout()).entrySet()) {
      List<String> keys = part.getValue().keys().stream().filter(k -> !sent.contains(k)).toList();
      String seen =
          SessionToken.of(indexedIn.getOrDefault(part.getKey(), VersionVector.empty())).text();
      all =
          all.thenCombine(
              node.groups().read(part.getKey(), new GroupQuery.Outside(user().groups(), keys)),
              (before, outside) -> {
                List<EntityState> more = new ArrayList<>(before);
                for (String key : outside) {
                  open.sent(key, null);
                  more.add(EntityState.gone(Keys.typeOf(key), Keys.idOf(key), seen));
                }
                return more;
              });
    }
    return all;
  }

  /** Adds up the user's entities, one partition after the other. */
  private CompletionStage<List<Frame.Sum>> sums() {
    List<Filter> filters = open.hello().want();
    CompletionStage<List<Frame.Sum>> all = completedFuture(List.of());
    for (SelectedPartitions.Part part : wanted.parts()) {
      GroupQuery.Sums query = new GroupQuery.Sums(user().groups(), part.want(), filters);
      all =
          all.thenCompose(before ->
              node.groups()
                  .read(part.partition().id().number(), query)
                  .thenApply(own -> GroupQuery.Sums.add(before, own)));
    }
    return all;
  }
}
