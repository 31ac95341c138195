package dev.converge.escrow;

import dev.converge.crdt.binary.BinaryReader;
import dev.converge.crdt.binary.BinaryWriter;
import dev.converge.crdt.binary.DecodingException;
import dev.converge.crdt.binary.DecodingLimits;
import dev.converge.entity.internal.escrow.Bookkeeping;
import dev.converge.entity.internal.escrow.Bookkeeping.Lot;
import dev.converge.entity.internal.types.ReplaceableStates;
import dev.converge.entity.internal.types.WireException;
import dev.converge.pekko.StateCodec;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Version 1 of an escrow's states; see {@code replicated-es/FORMATS.md}. */
final class EscrowStates implements StateCodec<EscrowState>, ReplaceableStates {
  @Override
  public byte[] encode(EscrowState state) {
    BinaryWriter out = new BinaryWriter().writeZigZag(state.added()).writeZigZag(state.sold());
    write(out, state.shares());
    write(out, state.bookkeeping().demand());
    out.writeVarint(state.bookkeeping().lots().size());
    for (Lot lot : state.bookkeeping().lots()) {
      out.writeString(lot.node()).writeZigZag(lot.units()).writeLong(lot.time());
    }
    write(out, state.bookkeeping().counted());
    return out.writeZigZag(state.bookkeeping().largest()).toByteArray();
  }

  private static void write(BinaryWriter out, Map<String, Long> sorted) {
    out.writeVarint(sorted.size());
    sorted.forEach((name, number) -> out.writeString(name).writeZigZag(number));
  }

  @Override
  public EscrowState decode(byte[] bytes) {
    try {
      BinaryReader in = new BinaryReader(bytes, DecodingLimits.INPUT_SIZE);
      EscrowState state =
          new EscrowState(
              in.readZigZag(),
              in.readZigZag(),
              numbers(in),
              new Bookkeeping(numbers(in), lots(in), numbers(in), in.readZigZag()));
      in.expectEnd();
      return state;
    } catch (DecodingException e) {
      throw new WireException("cannot decode a state of type 'escrow': " + e.getMessage(), e);
    }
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
      lots.add(new Lot(in.readString(), in.readZigZag(), in.readLong()));
    }
    return lots;
  }
}
