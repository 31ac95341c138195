package dev.converge.node.index;

import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.json.JsonMapper;
import dev.converge.crdt.binary.BinaryReader;
import dev.converge.crdt.binary.BinaryWriter;
import dev.converge.crdt.binary.DecodingLimits;
import dev.converge.node.index.KeyRange.Position;
import dev.converge.node.json.BadInputException;
import dev.converge.node.json.Json;
import dev.converge.pekko.WireFailures;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.function.BiConsumer;
import java.util.function.Function;

/**
 * The messages of the index services between workers. A request begins with the index and the
 * query, and a response with its outcome. Pure.
 */
final class IndexWire {
  /** The most bytes of states. Response: a slice. */
  static final String PAGE = "index-page/1";

  /** Response: the count, and the number of unreadable entities. */
  static final String COUNT = "index-count/1";

  /** Whether the index must be current, and ids. Response: their keys and markers. */
  static final String ENTRIES = "index-entries/1";

  /**
   * The most bytes of states, and entries. Response: the states of the first ones, at least one.
   */
  static final String STATES = "index-states/1";

  private static final int DONE = 0;
  private static final int BUILDING = 1;
  private static final int FAILED = 2;

  private IndexWire() {}

  /** The parser of states that exceed the limits of requests, such as on nesting. */
  private static final class Unlimited {
    static final ObjectMapper MAPPER =
        JsonMapper.builder().enable(DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS).build();
  }

  static BinaryReader reader(byte[] bytes) {
    return new BinaryReader(bytes, DecodingLimits.INPUT_SIZE);
  }

  static BinaryWriter request(IndexDefinition index, IndexQuery query) {
    BinaryWriter out = new BinaryWriter().writeString(index.type().name());
    writeStrings(out, index.paths());
    return query.writeTo(out);
  }

  /** Begins the response to a request that has succeeded. */
  static BinaryWriter response() {
    return new BinaryWriter().writeByte(DONE);
  }

  static BinaryWriter response(Throwable failure) {
    if (failure instanceof IndexBuildingException building) {
      return new BinaryWriter().writeByte(BUILDING).writeVarint(building.scanned());
    }
    BinaryWriter out = new BinaryWriter().writeByte(FAILED);
    WireFailures.write(out, failure);
    return out;
  }

  /** Returns the reader of a response's content, or throws the host's failure. */
  static BinaryReader content(byte[] response, IndexDefinition index) {
    BinaryReader in = reader(response);
    return switch (in.readInt(FAILED)) {
      case DONE -> in;
      case BUILDING ->
          throw new IndexBuildingException(index.type().name(), index.name(), in.readNatural());
      default -> throw new CompletionException(WireFailures.read(in));
    };
  }

  static <T> BinaryWriter writeList(
      BinaryWriter out, List<T> list, BiConsumer<BinaryWriter, T> element) {
    out.writeVarint(list.size());
    list.forEach(each -> element.accept(out, each));
    return out;
  }

  static <T> List<T> readList(BinaryReader in, Function<BinaryReader, T> element) {
    List<T> list = new ArrayList<>();
    for (int left = in.readCount(1); left > 0; left--) {
      list.add(element.apply(in));
    }
    return list;
  }

  static BinaryWriter writeStrings(BinaryWriter out, List<String> strings) {
    return writeList(out, strings, BinaryWriter::writeString);
  }

  static List<String> readStrings(BinaryReader in) {
    return readList(in, BinaryReader::readString);
  }

  static void writePosition(BinaryWriter out, Position position) {
    out.writeBytes(position.key()).writeString(position.id());
  }

  static Position readPosition(BinaryReader in) {
    return new Position(in.readBytes(), in.readString());
  }

  static BinaryWriter writeSlice(BinaryWriter out, Slice slice) {
    writeList(out, slice.entries(), IndexWire::writeEntry);
    writeList(out, slice.next().stream().toList(), IndexWire::writePosition);
    return out.writeVarint(slice.unreadable());
  }

  private static void writeEntry(BinaryWriter out, Slice.Entry entry) {
    JsonNode state = entry.state();
    writePosition(out, entry.position());
    out.writeBytes(state == null ? new byte[0] : Json.show(state));
  }

  /** Reads a slice; see {@link IndexService#findForResponse} for {@code isRaw}. */
  static Slice readSlice(BinaryReader in, boolean isRaw) {
    List<Slice.Entry> entries = readList(in, each -> readEntry(each, isRaw));
    Optional<Position> next = readList(in, IndexWire::readPosition).stream().findFirst();
    return new Slice(entries, next, in.readNatural());
  }

  private static Slice.Entry readEntry(BinaryReader in, boolean isRaw) {
    Position position = readPosition(in);
    byte[] state = in.readBytes();
    if (state.length == 0) {
      return new Slice.Entry(position, null, 0);
    }
    return new Slice.Entry(position, isRaw ? IndexSearch.raw(state) : parse(state), state.length);
  }

  private static JsonNode parse(byte[] state) {
    try {
      return Json.read(state);
    } catch (BadInputException beyondLimits) {
      try {
        return Unlimited.MAPPER.readTree(state);
      } catch (IOException e) {
        throw new UncheckedIOException("a state from another worker cannot be parsed", e);
      }
    }
  }
}
