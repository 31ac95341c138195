package dev.converge.node.index.internal;

import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.cfg.JsonNodeFeature;
import com.fasterxml.jackson.databind.json.JsonMapper;
import dev.converge.crdt.binary.BinaryReader;
import dev.converge.crdt.binary.BinaryWriter;
import dev.converge.node.index.IndexBuildingException;
import dev.converge.node.index.IndexCount;
import dev.converge.node.index.IndexQuery;
import dev.converge.node.index.internal.KeyRange.Position;
import dev.converge.node.json.BadInputException;
import dev.converge.node.json.Json;
import dev.converge.replica.remote.ErrorMapping;
import dev.converge.replica.remote.Region.Delivery;
import dev.converge.replica.remote.Service;
import dev.converge.replica.remote.Wire;
import dev.converge.replica.remote.WireFailures;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.math.BigDecimal;
import java.util.List;
import java.util.Optional;

/** The index services between workers, and their messages. Pure. */
final class IndexWire {
  /** The index and the query, with which each request begins. */
  record Target(String type, List<String> paths, IndexQuery query) {}

  /** A request for a slice that ends at {@code maxBytes} of states. */
  record PageRequest(Target target, long maxBytes) {}

  record EntriesRequest(Target target, boolean mustBeCurrent, List<String> ids) {}

  record StatesRequest(Target target, long maxBytes, List<Position> entries) {}

  record TotalsRequest(Target target, int groupBy) {}

  /** A slice whose states are not parsed; {@code next} has one position at most. */
  record Page(List<Hit> hits, List<Position> next, long unreadable) {
    static Page of(Slice slice) {
      List<Hit> hits = slice.entries().stream().map(Hit::of).toList();
      return new Page(hits, slice.next().stream().toList(), slice.unreadable());
    }

    /** Parses the states; see {@link IndexService#findForResponse} for {@code isRaw}. */
    Slice slice(boolean isRaw) {
      List<Slice.Entry> entries = hits.stream().map(hit -> hit.entry(isRaw)).toList();
      return new Slice(entries, next.stream().findFirst(), unreadable);
    }
  }

  /** An entry with the JSON of its state, which is empty if the query has no states. */
  @SuppressWarnings("ArrayRecordComponent") // never compared
  record Hit(Position position, byte[] state) {
    static Hit of(Slice.Entry entry) {
      JsonNode json = entry.state();
      return new Hit(entry.position(), json == null ? new byte[0] : Json.show(json));
    }

    Slice.Entry entry(boolean isRaw) {
      if (state.length == 0) {
        return new Slice.Entry(position, null, 0);
      }
      return new Slice.Entry(position, isRaw ? IndexSearch.raw(state) : parse(state), state.length);
    }
  }

  private static final int DONE = 0;
  private static final int BUILDING = 1;
  private static final int FAILED = 2;

  /** Responses do not name the index, so a caller uses {@link #outcome} with its own. */
  private static final ErrorMapping ERRORS =
      new ErrorMapping(outcome("", ""), ErrorMapping.Lost.UNCHANGED);

  private static final Wire<IndexQuery> QUERY =
      new Wire<>((out, query) -> query.writeTo(out), IndexQuery::read);

  private static final Wire<Target> TARGET = Wire.of(Target.class, QUERY.at("query"));
  private static final Wire<Position> POSITION = Wire.of(Position.class);
  static final Wire<Optional<byte[]>> STATE = Wire.BYTES.optional();

  private static final Wire<List<Optional<byte[]>>> BATCH = STATE.untilEnd();

  /** That of the services of version 2, which only queries that need it use. */
  private static final Wire<Target> SELECTING_TARGET =
      Wire.of(
          Target.class,
          new Wire<IndexQuery>(
                  (out, query) -> query.writeSelection(query.writeTo(out)),
                  in -> IndexQuery.read(in).readSelection(in))
              .at("query"));

  static final Service<PageRequest, Page> PAGE = page(1, TARGET);
  static final Service<PageRequest, Page> SELECTED_PAGE = page(2, SELECTING_TARGET);
  static final Service<Target, IndexCount> COUNT = count(1, TARGET);
  static final Service<Target, IndexCount> SELECTED_COUNT = count(2, SELECTING_TARGET);
  static final Service<TotalsRequest, Totals.Part> TOTALS = totals(1, TARGET);
  static final Service<TotalsRequest, Totals.Part> SELECTED_TOTALS = totals(2, SELECTING_TARGET);

  /** Returns the keys and markers of the ids. */
  static final Service<EntriesRequest, List<Position>> ENTRIES =
      service(
          "index-entries/1", Wire.of(EntriesRequest.class, TARGET.at("target")), POSITION.list());

  /** Returns the encoded states of the first entries, at least one. */
  static final Service<StatesRequest, List<Optional<byte[]>>> STATES =
      service(
          "index-states/2",
          Wire.of(
              StatesRequest.class,
              TARGET.at("target"),
              Wire.NATURAL.at("maxBytes"),
              POSITION.list().at("entries")),
          BATCH);

  /** Only 0.7.0 calls it, for entries other than {@link Position#any}. */
  static final Service<StatesRequest, List<Optional<byte[]>>> KEYED_STATES =
      service("index-states/1", STATES.request(), BATCH);

  private IndexWire() {}

  private static Service<PageRequest, Page> page(int version, Wire<Target> target) {
    return service(
        "index-page/" + version,
        Wire.of(PageRequest.class, target.at("target"), Wire.NATURAL.at("maxBytes")),
        Wire.of(
            Page.class,
            Wire.of(Hit.class, POSITION.at("position")).list().at("hits"),
            POSITION.list().at("next"),
            Wire.NATURAL.at("unreadable")));
  }

  private static Service<Target, IndexCount> count(int version, Wire<Target> target) {
    return service(
        "index-count/" + version,
        target,
        Wire.of(IndexCount.class, Wire.NATURAL.at("count"), Wire.NATURAL.at("unreadable")));
  }

  private static Service<TotalsRequest, Totals.Part> totals(int version, Wire<Target> target) {
    return service(
        "index-totals/" + version,
        Wire.of(TotalsRequest.class, target.at("target")),
        Wire.of(
            Totals.Part.class,
            Wire.of(
                    Totals.Total.class,
                    Wire.STRING.as(BigDecimal::new, BigDecimal::toString).at("sum"))
                .list()
                .at("groups")));
  }

  /** The parser of states that exceed the limits of requests, such as on nesting. */
  private static final class Unlimited {
    static final ObjectMapper MAPPER =
        JsonMapper.builder()
            .enable(DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS)
            .disable(JsonNodeFeature.STRIP_TRAILING_BIGDECIMAL_ZEROES)
            .build();
  }

  private static <Q, R> Service<Q, R> service(String name, Wire<Q> request, Wire<R> response) {
    return Service.of(name, Delivery.REPEATABLE, request, response).withErrors(ERRORS);
  }

  /** Returns the format of the beginning of each response about an index. */
  static Wire<Optional<Throwable>> outcome(String type, String index) {
    return new Wire<>(IndexWire::writeOutcome, in -> readOutcome(in, type, index));
  }

  private static void writeOutcome(BinaryWriter out, Optional<Throwable> failure) {
    if (failure.isEmpty()) {
      out.writeByte(DONE);
    } else if (failure.get() instanceof IndexBuildingException building) {
      out.writeByte(BUILDING).writeVarint(building.scanned());
    } else {
      WireFailures.write(out.writeByte(FAILED), failure.get());
    }
  }

  private static Optional<Throwable> readOutcome(BinaryReader in, String type, String index) {
    return switch (in.readInt(FAILED)) {
      case DONE -> Optional.empty();
      case BUILDING -> Optional.of(new IndexBuildingException(type, index, in.readNatural()));
      default -> Optional.of(WireFailures.read(in));
    };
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
