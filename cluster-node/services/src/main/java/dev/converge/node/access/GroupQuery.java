package dev.converge.node.access;

import static dev.converge.node.changes.remote.SyncWire.LISTING;
import static dev.converge.node.changes.remote.SyncWire.SORTED_TEXTS;
import static dev.converge.node.changes.remote.SyncWire.TEXT;
import static dev.converge.node.changes.remote.SyncWire.TEXTS;
import static dev.converge.node.changes.remote.SyncWire.TEXT_SET;
import static dev.converge.node.changes.remote.SyncWire.VARINT;
import static dev.converge.node.changes.remote.SyncWire.WANTED;
import static dev.converge.replica.remote.Wire.COUNT;

import dev.converge.crdt.clock.VersionVector;
import dev.converge.edge.protocol.Frame;
import dev.converge.edge.protocol.internal.Filter;
import dev.converge.edge.protocol.internal.GroupSums;
import dev.converge.entity.internal.types.Keys;
import dev.converge.node.changes.KeyPage;
import dev.converge.node.changes.KeySelection;
import dev.converge.replica.remote.Wire;
import java.sql.SQLException;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * A query of one partition's index of groups, which can be sent to that partition's host. The
 * components of the queries and of their results define a message format.
 */
public sealed interface GroupQuery<T> extends GroupFile.Query<T> {
  Wire<GroupQuery<?>> WIRE =
      Wire.<GroupQuery<?>>oneOf(
          List.of(
              OfUser.REQUEST.tagged(1, OfUser.class),
              All.REQUEST.tagged(2, All.class),
              Changed.REQUEST.tagged(3, Changed.class),
              Outside.REQUEST.tagged(4, Outside.class),
              Sums.REQUEST.tagged(5, Sums.class),
              OfGroups.REQUEST.tagged(6, OfGroups.class),
              Children.REQUEST.tagged(7, Children.class)));

  /** Returns the format of the result. */
  Wire<T> result();

  /** See {@link GroupReads#grants}. */
  record OfUser(String user) implements GroupQuery<GroupReads.Grants> {
    private static final Wire<OfUser> REQUEST = Wire.of(OfUser.class, TEXT.at("user"));
    private static final Wire<GroupReads.Grants> RESULT =
        Wire.of(GroupReads.Grants.class, TEXT_SET.at("groups"));

    @Override
    public GroupReads.Grants run(GroupReads reads) throws SQLException {
      return reads.grants(user);
    }

    @Override
    public Wire<GroupReads.Grants> result() {
      return RESULT;
    }
  }

  /** A group that the entity with the key {@code source} grants to a user. */
  record Grant(String group, String user, String source) {
    static final Comparator<Grant> ORDER =
        Comparator.comparing(Grant::group).thenComparing(Grant::user).thenComparing(Grant::source);
  }

  /** See {@link GroupReads#grantsOf}. Only operators ask it. */
  record OfGroups(Set<String> groups, int limit) implements GroupQuery<List<Grant>> {
    private static final Wire<OfGroups> REQUEST =
        Wire.of(OfGroups.class, TEXT_SET.at("groups"), COUNT.at("limit"));
    private static final Wire<List<Grant>> RESULT =
        Wire.of(Grant.class, TEXT.at("group"), TEXT.at("user"), TEXT.at("source")).list();

    @Override
    public List<Grant> run(GroupReads reads) throws SQLException {
      return reads.grantsOf(groups, limit);
    }

    @Override
    public Wire<List<Grant>> result() {
      return RESULT;
    }
  }

  /** The keys of the children that a group may read if it may read the parent. */
  record Children(String parent, String group, String type, String after, int limit)
      implements GroupQuery<List<String>> {
    private static final Wire<Children> REQUEST =
        Wire.of(
            Children.class,
            TEXT.at("parent"),
            TEXT.at("group"),
            TEXT.at("type"),
            TEXT.at("after"),
            COUNT.at("limit"));

    @Override
    public List<String> run(GroupReads reads) throws SQLException {
      return reads.links().children(parent, group, Keys.key(type, ""), after, limit);
    }

    @Override
    public Wire<List<String>> result() {
      return TEXTS;
    }
  }

  /** See {@link GroupReads#all}. */
  record All(Set<String> groups, KeySelection want, String after, int limit)
      implements GroupQuery<KeyPage> {
    private static final Wire<All> REQUEST =
        Wire.of(
            All.class,
            TEXT_SET.at("groups"),
            WANTED.at("want"),
            TEXT.at("after"),
            COUNT.at("limit"));

    @Override
    public KeyPage run(GroupReads reads) throws SQLException {
      return reads.all(groups, want, after, limit);
    }

    @Override
    public Wire<KeyPage> result() {
      return LISTING;
    }
  }

  /**
   * The result of {@link Changed}.
   *
   * @param isOlderThanIndex whether the cursor is, so that unchanged entities are listed too
   */
  record Proposals(KeyPage listing, boolean isOlderThanIndex) {}

  /**
   * The entities that a device may lack, or may have to drop.
   *
   * @param listed the groups whose entities the device has up to {@code position}
   * @param unlisted the user's other groups
   * @param lacking what to list whatever the cursor says
   */
  record Changed(
      Set<String> listed,
      Set<String> unlisted,
      VersionVector position,
      KeySelection want,
      KeySelection lacking,
      String after,
      int limit)
      implements GroupQuery<Proposals> {
    private static final Wire<Changed> REQUEST =
        Wire.of(
            Changed.class,
            TEXT_SET.at("listed"),
            TEXT_SET.at("unlisted"),
            WANTED.at("want"),
            WANTED.at("lacking"),
            TEXT.at("after"),
            COUNT.at("limit"));
    private static final Wire<Proposals> RESULT = Wire.of(Proposals.class, LISTING.at("listing"));

    @Override
    public Set<String> groups() {
      Set<String> all = new HashSet<>(listed);
      all.addAll(unlisted);
      return all;
    }

    @Override
    public Proposals run(GroupReads reads) throws SQLException {
      KeyPage changed = reads.changed(listed, position, want, after, limit);
      return new Proposals(
          changed
              .and(reads.all(unlisted, want, after, limit))
              .and(reads.all(groups(), lacking, after, limit)),
          !changed.keys().isEmpty() && reads.isBuiltAfter(position));
    }

    @Override
    public Wire<Proposals> result() {
      return RESULT;
    }
  }

  /** See {@link GroupReads#outside}. */
  record Outside(Set<String> groups, List<String> keys) implements GroupQuery<List<String>> {
    private static final Wire<Outside> REQUEST =
        Wire.of(Outside.class, TEXT_SET.at("groups"), TEXTS.at("keys"));

    @Override
    public List<String> run(GroupReads reads) throws SQLException {
      return reads.outside(groups, keys);
    }

    @Override
    public Wire<List<String>> result() {
      return TEXTS;
    }
  }

  /** A partition's share of the {@link GroupSums} of a session's filters. */
  record Sums(Set<String> groups, KeySelection want, List<Filter> filters)
      implements GroupQuery<List<Frame.Sum>> {
    private static final long MASK = 0xffff_ffffL;

    /** Leaves out the conditions, which sums ignore. */
    private static final Wire<Filter> FILTER =
        Wire.of(
            Filter.class,
            TEXT.at("type"),
            SORTED_TEXTS.at("ids"),
            TEXT.nullableAt("prefix"),
            Wire.constant(Map.of()).at("where"));

    private static final Wire<Sums> REQUEST =
        Wire.of(Sums.class, TEXT_SET.at("groups"), WANTED.at("want"), FILTER.list().at("filters"));
    private static final Wire<List<Frame.Sum>> RESULT =
        Wire.of(Frame.Sum.class, TEXT.at("group"), COUNT.at("filter"), VARINT.at("sum")).list();

    /** Adds the shares of two partitions. */
    public static List<Frame.Sum> add(List<Frame.Sum> some, List<Frame.Sum> others) {
      Map<Frame.Sum, Long> cells =
          new TreeMap<>(Comparator.comparing(Frame.Sum::group).thenComparingInt(Frame.Sum::filter));
      Stream.concat(some.stream(), others.stream())
          .forEach(one -> cells.merge(one, one.sum(), (a, b) -> (a + b) & MASK));
      return cells.entrySet().stream()
          .filter(cell -> cell.getValue() != 0)
          .map(
              cell -> new Frame.Sum(cell.getKey().group(), cell.getKey().filter(), cell.getValue()))
          .toList();
    }

    @Override
    public List<Frame.Sum> run(GroupReads reads) throws SQLException {
      GroupSums sums = new GroupSums(filters);
      reads.visit(
          groups,
          want,
          "",
          Integer.MAX_VALUE,
          (key, group) -> sums.add(Keys.typeOf(key), Keys.idOf(key), List.of(group)));
      return sums.sums();
    }

    @Override
    public Wire<List<Frame.Sum>> result() {
      return RESULT;
    }
  }
}
