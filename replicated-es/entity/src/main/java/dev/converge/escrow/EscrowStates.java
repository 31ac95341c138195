package dev.converge.escrow;

import dev.converge.crdt.binary.BinaryReader;
import dev.converge.crdt.binary.BinaryWriter;
import dev.converge.crdt.binary.DecodingException;
import dev.converge.crdt.binary.DecodingLimits;
import dev.converge.entity.internal.escrow.Bookkeeping;
import dev.converge.entity.internal.escrow.Bookkeeping.Hold;
import dev.converge.entity.internal.escrow.Bookkeeping.Lot;
import dev.converge.entity.internal.escrow.Bookkeeping.Receiver;
import dev.converge.entity.internal.types.ReplaceableStates;
import dev.converge.entity.internal.types.WireException;
import dev.converge.pekko.StateCodec;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * An escrow's states; see {@code replicated-es/FORMATS.md}. The extension is written only if it has
 * content, so that nodes and devices of 0.7.0 read all other states, and reject these.
 */
final class EscrowStates implements StateCodec<EscrowState>, ReplaceableStates {
  private static final int EXTENSION = 2;

  @Override
  public byte[] encode(EscrowState state) {
    Bookkeeping books = state.bookkeeping();
    BinaryWriter out = new BinaryWriter().writeZigZag(state.added()).writeZigZag(state.sold());
    write(out, state.shares());
    write(out, books.demand());
    out.writeVarint(books.lots().size());
    for (Lot lot : books.lots()) {
      out.writeString(lot.device() == null ? lot.node() : lot.node() + " " + lot.device());
      out.writeZigZag(lot.units()).writeLong(lot.time());
    }
    write(out, books.counted());
    out.writeZigZag(books.largest());
    if (state.isExtended()) {
      writeExtension(out, state, books);
    }
    return out.toByteArray();
  }

  private static void writeExtension(BinaryWriter out, EscrowState state, Bookkeeping books) {
    out.writeVarint(EXTENSION).writeZigZag(state.writtenOff()).writeZigZag(state.transferred());
    out.writeBoolean(state.closed()).writeString(state.home() == null ? "" : state.home());
    out.writeVarint(books.holds().size());
    books
        .holds()
        .forEach((name, hold) ->
            out.writeString(name)
                .writeString(hold.node())
                .writeZigZag(hold.units())
                .writeLong(hold.time()));
    out.writeVarint(books.returns().size());
    books.returns().forEach(out::writeLong);
    Receiver receiver = books.receiver();
    out.writeZigZag(books.closures()).writeBoolean(receiver != null);
    if (receiver != null) {
      out.writeString(receiver.node()).writeLong(receiver.since());
    }
  }

  private static void write(BinaryWriter out, Map<String, Long> sorted) {
    out.writeVarint(sorted.size());
    sorted.forEach((name, number) -> out.writeString(name).writeZigZag(number));
  }

  @Override
  public EscrowState decode(byte[] bytes) {
    try {
      BinaryReader in = new BinaryReader(bytes, DecodingLimits.INPUT_SIZE);
      EscrowState state = read(in);
      in.expectEnd();
      return state;
    } catch (DecodingException e) {
      throw new WireException("cannot decode a state of type 'escrow': " + e.getMessage(), e);
    }
  }

  private static EscrowState read(BinaryReader in) {
    long added = in.readZigZag();
    long sold = in.readZigZag();
    Map<String, Long> shares = numbers(in);
    Map<String, Long> demand = numbers(in);
    List<Lot> lots = lots(in);
    Map<String, Long> counted = numbers(in);
    long largest = in.readZigZag();
    if (in.remaining() == 0) {
      Bookkeeping books =
          new Bookkeeping(demand, lots, counted, largest, Map.of(), List.of(), 0, null);
      return new EscrowState(added, sold, 0, 0, false, null, shares, books);
    }
    if (in.readVarint() != EXTENSION) {
      throw new WireException(
          "a state of type 'escrow' has a newer format; upgrade this program", null);
    }
    return new EscrowState(
        added,
        sold,
        in.readZigZag(),
        in.readZigZag(),
        in.readBoolean(),
        nullIfEmpty(in.readString()),
        shares,
        new Bookkeeping(
            demand,
            lots,
            counted,
            largest,
            holds(in),
            returns(in),
            in.readZigZag(),
            in.readBoolean() ? new Receiver(in.readString(), in.readLong()) : null));
  }

  private static @Nullable String nullIfEmpty(String name) {
    return name.isEmpty() ? null : name;
  }

  private static Map<String, Hold> holds(BinaryReader in) {
    Map<String, Hold> holds = new TreeMap<>();
    for (int left = in.readCount(11); left > 0; left--) {
      holds.put(in.readString(), new Hold(in.readString(), in.readZigZag(), in.readLong()));
    }
    return holds;
  }

  private static List<Long> returns(BinaryReader in) {
    List<Long> hashes = new ArrayList<>();
    for (int left = in.readCount(8); left > 0; left--) {
      hashes.add(in.readLong());
    }
    return hashes;
  }

  private static Map<String, Long> numbers(BinaryReader in) {
    Map<String, Long> numbers = new TreeMap<>();
    for (int left = in.readCount(2); left > 0; left--) {
      numbers.put(in.readString(), in.readZigZag());
    }
    return numbers;
  }

  private static List<Lot> lots(BinaryReader in) {
    List<Lot> lots = new ArrayList<>();
    for (int left = in.readCount(10); left > 0; left--) {
      String[] names = in.readString().split(" ", 2);
      lots.add(
          new Lot(names[0], in.readZigZag(), in.readLong(), names.length > 1 ? names[1] : null));
    }
    return lots;
  }
}
