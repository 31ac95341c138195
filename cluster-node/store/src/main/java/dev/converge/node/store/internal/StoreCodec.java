package dev.converge.node.store.internal;

import dev.converge.crdt.Timestamped;
import dev.converge.crdt.binary.BinaryReader;
import dev.converge.crdt.binary.BinaryWriter;
import dev.converge.crdt.causal.DotFun;
import dev.converge.crdt.causal.DotMap;
import dev.converge.crdt.causal.DotSet;
import dev.converge.crdt.causal.DotStore;
import dev.converge.crdt.clock.Dot;
import dev.converge.crdt.clock.HybridTimestamp;
import dev.converge.crdt.clock.ReplicaId;
import dev.converge.node.store.Element;
import dev.converge.node.store.JsonValue;
import dev.converge.node.store.SequenceValue;
import dev.converge.node.store.StoreType;
import dev.converge.node.store.internal.type.RightsRow;
import dev.converge.node.store.internal.type.SequenceKind;
import dev.converge.node.store.internal.type.SequencePart;
import dev.converge.node.store.internal.type.WireFormatException;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The binary form of a dot store, described by itself, everything in order:
 *
 * <pre>
 * store := 0 count dot...                  DotSet
 *        | 1 count (dot content)...        DotFun
 *        | 2 count (key store)...          DotMap
 * dot := replica sequence                  an index into the table, from the replica's least
 * content := 0 integer | 1 text | 2 time text (JSON) | 3 boolean | 4 time boolean | 5 text (JSON)
 *          | 6 row | 7 part of a text | 8 part of a list
 * key := 0 text | 1 text | 2 unscaled scale      a name, or an element: a text, a number
 * </pre>
 */
final class StoreCodec {
  private static final int SET = 0;
  private static final int FUN = 1;
  private static final int MAP = 2;
  private static final int MAX_SCALE = 1 << 20;

  /** The replicas of an encoding. A dot is written as an index and an offset into this table. */
  static final class Table {
    final ReplicaId[] replicas;
    final long[] least;

    /** Creates a table of sorted replicas, with the lowest sequence number of each. */
    Table(ReplicaId[] replicas, long[] least) {
      this.replicas = replicas;
      this.least = least;
    }

    void write(BinaryWriter out, ReplicaId replica, long sequence) {
      int i = Arrays.binarySearch(replicas, replica);
      if (i < 0) {
        throw new IllegalStateException("a dot of " + replica + " is not in the context");
      }
      out.writeVarint(i).writeVarint(sequence - least[i]);
    }

    Dot read(BinaryReader in) {
      int i = in.readInt(replicas.length - 1);
      return new Dot(replicas[i], Math.addExact(least[i], in.readNatural()));
    }
  }

  private StoreCodec() {}

  public static void write(BinaryWriter out, Table table, DotStore store) {
    if (store instanceof DotSet) {
      out.writeByte(SET).writeVarint(store.size());
      if (store.size() == 1) {
        store.forEachDotParts((replica, sequence) -> table.write(out, replica, sequence));
      } else {
        List<Dot> dots = new ArrayList<>(store.size());
        store.forEachDot(dots::add);
        dots.sort(Comparator.naturalOrder());
        dots.forEach(dot -> table.write(out, dot.replica(), dot.sequence()));
      }
    } else if (store instanceof DotFun<?> fun) {
      out.writeByte(FUN).writeVarint(fun.size());
      if (fun.size() == 1) {
        fun.forEach((dot, content) -> writeOne(out, table, dot, content));
      } else {
        Map<Dot, Object> contents = new TreeMap<>();
        fun.forEach(contents::put);
        contents.forEach((dot, content) -> writeOne(out, table, dot, content));
      }
    } else {
      DotMap<?, ?> map = (DotMap<?, ?>) store;
      out.writeByte(MAP).writeVarint(map.keyCount());
      if (map.keyCount() == 1) {
        map.forEach((key, value) -> writeEntry(out, table, key, value));
      } else {
        Map<Object, DotStore> stores = new TreeMap<>(StoreCodec::compareKeys);
        map.forEach(stores::put);
        stores.forEach((key, value) -> writeEntry(out, table, key, value));
      }
    }
  }

  private static void writeOne(BinaryWriter out, Table table, Dot dot, Object content) {
    table.write(out, dot.replica(), dot.sequence());
    Contents.write(out, content);
  }

  private static void writeEntry(BinaryWriter out, Table table, Object key, DotStore value) {
    writeKey(out, key);
    write(out, table, value);
  }

  private static int compareKeys(Object a, Object b) {
    if (a instanceof Element x) {
      return b instanceof Element y ? x.compareTo(y) : 1;
    }
    return b instanceof String y ? ((String) a).compareTo(y) : -1;
  }

  private static void writeKey(BinaryWriter out, Object key) {
    if (key instanceof Element.Text text) {
      out.writeByte(1).writeString(text.value());
    } else if (key instanceof Element.Numeric number) {
      out.writeByte(2).writeBigInteger(number.value().unscaledValue());
      out.writeZigZag(number.value().scale());
    } else {
      out.writeByte(0).writeString((String) key);
    }
  }

  public static DotStore read(BinaryReader in, Table table) {
    in.enter();
    int shape = in.readByte();
    DotStore store =
        switch (shape) {
          case SET -> readSet(in, table);
          case FUN -> readFun(in, table);
          case MAP -> readMap(in, table);
          default ->
              throw new WireFormatException(
                  "unknown dot store shape " + shape + "; upgrade this node");
        };
    in.leave();
    return store;
  }

  private static DotStore readSet(BinaryReader in, Table table) {
    int count = in.readCount(2);
    if (count == 1) {
      return DotSet.of(table.read(in));
    }
    List<Dot> dots = new ArrayList<>(count);
    for (int i = 0; i < count; i++) {
      dots.add(table.read(in));
    }
    return DotSet.of(dots);
  }

  private static DotStore readFun(BinaryReader in, Table table) {
    int count = in.readCount(3);
    if (count == 1) {
      return DotFun.of(table.read(in), Contents.read(in));
    }
    Map<Dot, Object> contents = new HashMap<>();
    for (int i = 0; i < count; i++) {
      Dot dot = table.read(in);
      if (contents.put(dot, Contents.read(in)) != null) {
        throw new WireFormatException("dot " + dot + " occurs twice in a dot store");
      }
    }
    return DotFun.of(contents);
  }

  private static DotStore readMap(BinaryReader in, Table table) {
    int count = in.readCount(4);
    List<Object> keys = new ArrayList<>();
    List<DotStore> stores = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      keys.add(readKey(in));
      stores.add(read(in, table));
    }
    return DotMap.ofLists(keys, stores);
  }

  private static Object readKey(BinaryReader in) {
    int kind = in.readByte();
    return switch (kind) {
      case 0 -> Contents.shared(in.readString());
      case 1 -> Element.of(in.readString());
      case 2 -> readNumber(in);
      default -> throw new WireFormatException("unknown key kind " + kind + "; upgrade this node");
    };
  }

  private static Element readNumber(BinaryReader in) {
    var unscaled = in.readBigInteger();
    long scale = in.readZigZag();
    if (Math.abs(scale) > MAX_SCALE) {
      throw new WireFormatException("number scale out of range: " + scale);
    }
    return Element.of(new BigDecimal(unscaled, (int) scale));
  }

  /** The encoding of the value at a dot. */
  static final class Contents {
    private Contents() {}

    static void write(BinaryWriter out, Object content) {
      switch (content) {
        case java.math.BigInteger integer -> out.writeByte(0).writeBigInteger(integer);
        case String text -> out.writeByte(1).writeString(text);
        case Boolean flag -> out.writeByte(3).writeBoolean(flag);
        case JsonValue json -> out.writeByte(5).writeString(json.text());
        case RightsRow row -> {
          out.writeByte(6);
          row.write(out);
        }
        case SequencePart<?> part -> {
          out.writeByte(part.kind() == SequenceKind.TEXT ? 7 : 8);
          part.write(out);
        }
        case Timestamped<?> write -> {
          if (write.value() instanceof Boolean flag) {
            out.writeByte(4).writeLong(write.time().packed()).writeBoolean(flag);
          } else {
            out.writeByte(2).writeLong(write.time().packed());
            out.writeString(((JsonValue) write.value()).text());
          }
        }
        default ->
            throw new IllegalStateException(
                "no encoding is defined for " + content.getClass().getName());
      }
    }

    static Object read(BinaryReader in) {
      int kind = in.readByte();
      return switch (kind) {
        case 0 -> in.readBigInteger();
        case 1 -> shared(in.readString());
        case 2 ->
            new Timestamped<>(
                HybridTimestamp.ofPacked(in.readLong()), JsonValue.parse(in.readString()));
        case 3 -> in.readBoolean();
        case 4 -> new Timestamped<>(HybridTimestamp.ofPacked(in.readLong()), in.readBoolean());
        case 5 -> JsonValue.parse(in.readString());
        case 6 -> RightsRow.read(in);
        case 7 -> SequencePart.read(SequenceKind.TEXT, in);
        case 8 -> SequencePart.read(SequenceValue.LIST, in);
        default ->
            throw new WireFormatException("unknown content kind " + kind + "; upgrade this node");
      };
    }

    /** Interns a type name, which occurs in every value. */
    static String shared(String text) {
      if (text.equals(dev.converge.crdt.Variant.MARKS)) {
        return dev.converge.crdt.Variant.MARKS;
      }
      return StoreType.find(text).map(StoreType::name).orElse(text);
    }
  }
}
