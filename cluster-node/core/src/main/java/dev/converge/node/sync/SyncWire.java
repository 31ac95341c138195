package dev.converge.node.sync;

import dev.converge.crdt.binary.BinaryReader;
import dev.converge.crdt.binary.BinaryWriter;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.pekko.remote.Wire;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Adds to {@link Wire} the formats that the gateway's calls between workers have in common. */
final class SyncWire {
  private SyncWire() {}

  /** Writes UTF-16 units, since what a device sends may have unpaired surrogates. */
  static void text(BinaryWriter out, String text) {
    out.writeVarint(text.length());
    text.chars().forEach(out::writeVarint);
  }

  static String text(BinaryReader in) {
    char[] units = new char[in.readInt(in.remaining())];
    for (int i = 0; i < units.length; i++) {
      units[i] = (char) in.readInt(Character.MAX_VALUE);
    }
    return new String(units);
  }

  static void texts(BinaryWriter out, Collection<String> texts) {
    list(out, texts, SyncWire::text);
  }

  static List<String> texts(BinaryReader in) {
    return list(in, SyncWire::text);
  }

  static <T> void list(BinaryWriter out, Collection<T> all, BiConsumer<BinaryWriter, T> each) {
    out.writeVarint(all.size());
    all.forEach(one -> each.accept(out, one));
  }

  static <T> List<T> list(BinaryReader in, Function<BinaryReader, T> each) {
    List<T> all = new ArrayList<>();
    for (int left = in.readInt(in.remaining()); left > 0; left--) {
      all.add(each.apply(in));
    }
    return all;
  }

  static <T> void nullable(BinaryWriter out, @Nullable T value, BiConsumer<BinaryWriter, T> how) {
    out.writeBoolean(value != null);
    if (value != null) {
      how.accept(out, value);
    }
  }

  static <T> @Nullable T nullable(BinaryReader in, Function<BinaryReader, T> how) {
    return in.readBoolean() ? how.apply(in) : null;
  }

  static void positions(BinaryWriter out, VersionVector rows) {
    Wire.VECTOR.write(out, rows);
  }

  static VersionVector positions(BinaryReader in) {
    return Wire.VECTOR.read(in);
  }

  static void stamp(BinaryWriter out, Stamp stamp) {
    positions(out, stamp.rows());
    out.writeLong(stamp.time());
  }

  static Stamp stamp(BinaryReader in) {
    return new Stamp(positions(in), in.readLong());
  }

  static void wanted(BinaryWriter out, Wanted want) {
    texts(out, want.keys());
    texts(out, want.prefixes());
  }

  static Wanted wanted(BinaryReader in) {
    return new Wanted(new TreeSet<>(texts(in)), new TreeSet<>(texts(in)));
  }

  static void listing(BinaryWriter out, Listing listing) {
    texts(out, listing.keys());
    nullable(out, listing.end(), SyncWire::text);
  }

  static Listing listing(BinaryReader in) {
    return new Listing(texts(in), nullable(in, SyncWire::text));
  }

  static int count(BinaryReader in) {
    return in.readInt(Integer.MAX_VALUE);
  }
}
