package dev.converge.node.changes.remote;

import dev.converge.crdt.binary.BinaryReader;
import dev.converge.crdt.binary.BinaryWriter;
import dev.converge.node.changes.KeyPage;
import dev.converge.node.changes.KeySelection;
import dev.converge.node.changes.TimedPositions;
import dev.converge.replica.remote.Wire;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * The formats that several of the gateway's services share. The components of the records named
 * here define a message format.
 */
public final class SyncWire {
  /** Like {@link Wire#NATURAL}, but a negative number, which a device may cause, is read too. */
  public static final Wire<Long> VARINT =
      new Wire<>(BinaryWriter::writeVarint, BinaryReader::readVarint);

  /** UTF-16 units, since what a device sends may have unpaired surrogates. */
  public static final Wire<String> TEXT = new Wire<>(SyncWire::writeText, SyncWire::readText);

  public static final Wire<List<String>> TEXTS = TEXT.list();
  public static final Wire<Set<String>> TEXT_SET = TEXTS.as(Set::copyOf, List::copyOf);
  public static final Wire<SortedSet<String>> SORTED_TEXTS = TEXTS.as(TreeSet::new, List::copyOf);
  public static final Wire<TimedPositions> STAMP =
      Wire.of(TimedPositions.class, Wire.FIXED64.at("time"));

  public static final Wire<KeySelection> WANTED =
      Wire.of(KeySelection.class, SORTED_TEXTS.at("keys"), SORTED_TEXTS.at("prefixes"));

  public static final Wire<KeyPage> LISTING =
      Wire.of(KeyPage.class, TEXTS.at("keys"), TEXT.nullableAt("end"));

  private SyncWire() {}

  private static void writeText(BinaryWriter out, String text) {
    out.writeVarint(text.length());
    text.chars().forEach(out::writeVarint);
  }

  private static String readText(BinaryReader in) {
    char[] units = new char[in.readInt(in.remaining())];
    for (int i = 0; i < units.length; i++) {
      units[i] = (char) in.readInt(Character.MAX_VALUE);
    }
    return new String(units);
  }
}
