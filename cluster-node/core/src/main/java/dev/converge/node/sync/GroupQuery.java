package dev.converge.node.sync;

import dev.converge.crdt.binary.BinaryReader;
import dev.converge.crdt.binary.BinaryWriter;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.edge.protocol.Filter;
import dev.converge.edge.protocol.Frame;
import dev.converge.edge.protocol.GroupSums;
import dev.converge.pekko.peer.Keys;
import java.sql.SQLException;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/** A query of one partition's index of groups, which can be sent to that partition's host. */
sealed interface GroupQuery<T> extends GroupFile.Query<T> {
  /** Writes the query, beginning with a number that {@link #read} tells its kind by. */
  void writeTo(BinaryWriter out);

  void writeResult(BinaryWriter out, T result);

  T readResult(BinaryReader in);

  static GroupQuery<?> read(BinaryReader in) {
    int kind = in.readByte();
    return switch (kind) {
      case 1 -> new OfUser(SyncWire.text(in));
      case 2 -> new All(groups(in), SyncWire.wanted(in), SyncWire.text(in), SyncWire.count(in));
      case 3 ->
          new Changed(
              groups(in),
              groups(in),
              SyncWire.positions(in),
              SyncWire.wanted(in),
              SyncWire.wanted(in),
              SyncWire.text(in),
              SyncWire.count(in));
      case 4 -> new Outside(groups(in), SyncWire.texts(in));
      case 5 -> new Sums(groups(in), SyncWire.wanted(in), SyncWire.list(in, Sums::filter));
      default -> throw in.malformed("a query of groups has the unknown kind " + kind);
    };
  }

  private static Set<String> groups(BinaryReader in) {
    return Set.copyOf(SyncWire.texts(in));
  }

  /** See {@link GroupReads#grants}. */
  record OfUser(String user) implements GroupQuery<GroupReads.Grants> {
    @Override
    public GroupReads.Grants run(GroupReads reads) throws SQLException {
      return reads.grants(user);
    }

    @Override
    public void writeTo(BinaryWriter out) {
      SyncWire.text(out.writeByte(1), user);
    }

    @Override
    public void writeResult(BinaryWriter out, GroupReads.Grants result) {
      SyncWire.texts(out, result.groups());
      SyncWire.positions(out, result.at());
    }

    @Override
    public GroupReads.Grants readResult(BinaryReader in) {
      return new GroupReads.Grants(Set.copyOf(SyncWire.texts(in)), SyncWire.positions(in));
    }
  }

  /** See {@link GroupReads#all}. */
  record All(Set<String> groups, Wanted want, String after, int limit)
      implements GroupQuery<Listing> {
    @Override
    public Listing run(GroupReads reads) throws SQLException {
      return reads.all(groups, want, after, limit);
    }

    @Override
    public void writeTo(BinaryWriter out) {
      SyncWire.texts(out.writeByte(2), groups);
      SyncWire.wanted(out, want);
      SyncWire.text(out, after);
      out.writeVarint(limit);
    }

    @Override
    public void writeResult(BinaryWriter out, Listing result) {
      SyncWire.listing(out, result);
    }

    @Override
    public Listing readResult(BinaryReader in) {
      return SyncWire.listing(in);
    }
  }

  /**
   * The result of {@link Changed}.
   *
   * @param isOlderThanIndex whether the cursor is, so that unchanged entities are listed too
   */
  record Proposals(Listing listing, boolean isOlderThanIndex) {}

  /**
   * The entities that a device may lack, or may have to drop.
   *
   * @param listed the groups whose entities the device has up to {@code place}
   * @param unlisted the user's other groups
   * @param lacking what to list whatever the cursor says
   */
  record Changed(
      Set<String> listed,
      Set<String> unlisted,
      VersionVector place,
      Wanted want,
      Wanted lacking,
      String after,
      int limit)
      implements GroupQuery<Proposals> {
    @Override
    public Proposals run(GroupReads reads) throws SQLException {
      Set<String> all = new HashSet<>(listed);
      all.addAll(unlisted);
      Listing changed = reads.changed(listed, place, want, after, limit);
      return new Proposals(
          changed
              .and(reads.all(unlisted, want, after, limit))
              .and(reads.all(all, lacking, after, limit)),
          !changed.keys().isEmpty() && reads.isBuiltAfter(place));
    }

    @Override
    public void writeTo(BinaryWriter out) {
      SyncWire.texts(out.writeByte(3), listed);
      SyncWire.texts(out, unlisted);
      SyncWire.positions(out, place);
      SyncWire.wanted(out, want);
      SyncWire.wanted(out, lacking);
      SyncWire.text(out, after);
      out.writeVarint(limit);
    }

    @Override
    public void writeResult(BinaryWriter out, Proposals result) {
      SyncWire.listing(out, result.listing());
      out.writeBoolean(result.isOlderThanIndex());
    }

    @Override
    public Proposals readResult(BinaryReader in) {
      return new Proposals(SyncWire.listing(in), in.readBoolean());
    }
  }

  /** See {@link GroupReads#outside}. */
  record Outside(Set<String> groups, List<String> keys) implements GroupQuery<List<String>> {
    @Override
    public List<String> run(GroupReads reads) throws SQLException {
      return reads.outside(groups, keys);
    }

    @Override
    public void writeTo(BinaryWriter out) {
      SyncWire.texts(out.writeByte(4), groups);
      SyncWire.texts(out, keys);
    }

    @Override
    public void writeResult(BinaryWriter out, List<String> result) {
      SyncWire.texts(out, result);
    }

    @Override
    public List<String> readResult(BinaryReader in) {
      return SyncWire.texts(in);
    }
  }

  /** A partition's share of the {@link GroupSums} of a session's filters. */
  record Sums(Set<String> groups, Wanted want, List<Filter> filters)
      implements GroupQuery<List<Frame.Sum>> {
    private static final long MASK = 0xffff_ffffL;

    /** Adds the shares of two partitions. */
    static List<Frame.Sum> add(List<Frame.Sum> some, List<Frame.Sum> others) {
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

    /** Leaves out the filters' conditions, which sums ignore. */
    @Override
    public void writeTo(BinaryWriter out) {
      SyncWire.texts(out.writeByte(5), groups);
      SyncWire.wanted(out, want);
      out.writeVarint(filters.size());
      for (Filter filter : filters) {
        SyncWire.text(out, filter.type());
        SyncWire.texts(out, filter.ids());
        SyncWire.nullable(out, filter.prefix(), SyncWire::text);
      }
    }

    private static Filter filter(BinaryReader in) {
      return new Filter(
          SyncWire.text(in),
          new TreeSet<>(SyncWire.texts(in)),
          SyncWire.nullable(in, SyncWire::text));
    }

    @Override
    public void writeResult(BinaryWriter out, List<Frame.Sum> result) {
      out.writeVarint(result.size());
      for (Frame.Sum sum : result) {
        SyncWire.text(out, sum.group());
        out.writeVarint(sum.filter()).writeVarint(sum.sum());
      }
    }

    @Override
    public List<Frame.Sum> readResult(BinaryReader in) {
      return SyncWire.list(
          in, from -> new Frame.Sum(SyncWire.text(from), SyncWire.count(from), from.readVarint()));
    }
  }
}
