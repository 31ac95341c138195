package dev.converge.entity.internal.builtin;

import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.converge.crdt.persistent.PersistentMap;
import dev.converge.entity.internal.BuiltInTypes;
import dev.converge.node.entity.HostedType;
import dev.converge.node.json.BadInputException;
import dev.converge.node.json.Fields;
import dev.converge.node.json.Json;
import dev.converge.node.json.Schemas;
import dev.converge.pekko.EntityType;
import java.math.BigInteger;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;

/**
 * {@code ydoc}: the updates of a Yjs document, as chunks that the type never decodes. Clients
 * compact a document by adding a chunk that replaces others. Commands merge at any age, and each
 * costs O(chunks).
 */
public final class YDocType implements HostedType<YDocType.Add, YDocType.Add, YDocType.State> {
  static final EntityType<Add, Add, State> TYPE =
      BuiltInTypes.of(
          EntityType.<Add, Add, State>of("ydoc", Add.class, id -> new YDoc())
              .withStates(new States()));

  private static final int MAX_PIECES = 4_096;
  private static final Pattern ID = Pattern.compile("[A-Za-z0-9.-]{1,64}");
  private static final Pattern BASE64 = Pattern.compile("[A-Za-z0-9+/]*+={0,2}");

  /** The command that adds one piece of a chunk, and the event that records it. */
  record Add(
      @JsonProperty("id") String id,
      @JsonProperty("piece") int piece,
      @JsonProperty("pieces") int pieces,
      @JsonProperty("bytes") String bytes,
      @JsonProperty("replaces") List<String> replaces) {
    Add {
      replaces = List.copyOf(replaces);
    }
  }

  /**
   * A chunk, which may still lack pieces.
   *
   * @param present the Base64 of each piece that has arrived, by its number
   * @param replaces the chunks to remove when the last piece arrives; empty afterwards
   */
  record Chunk(int pieces, Map<Integer, String> present, Set<String> replaces) {
    Chunk {
      present = Map.copyOf(present);
      replaces = Set.copyOf(replaces);
    }
  }

  record State(PersistentMap<String, Chunk> chunks) {}

  private static final class States extends JsonStates<State> {
    States() {
      super("ydoc");
    }

    @Override
    public JsonNode form(State state) {
      return json(state);
    }

    @Override
    public State state(JsonNode form) {
      Map<String, Chunk> chunks = new HashMap<>();
      for (Map.Entry<String, JsonNode> chunk : part(form, "chunks").properties()) {
        JsonNode pieces = chunk.getValue();
        Map<Integer, String> present = new HashMap<>();
        for (int piece = 0; piece < pieces.size(); piece++) {
          if (!pieces.path(piece).isNull()) {
            present.put(piece, text(pieces.path(piece)));
          }
        }
        Set<String> replaces = new HashSet<>();
        part(form, "replaces").path(chunk.getKey()).forEach(id -> replaces.add(text(id)));
        chunks.put(chunk.getKey(), new Chunk(pieces.size(), present, replaces));
      }
      return new State(PersistentMap.copyOf(chunks));
    }
  }

  /** Gives each piece a place of its own, so that a device's patch contains only the new ones. */
  private static JsonNode json(State state) {
    ObjectNode json = Json.object();
    ObjectNode chunks = json.putObject("chunks");
    ObjectNode replaces = json.putObject("replaces");
    Map<String, Chunk> sorted = new TreeMap<>();
    state.chunks().forEach(sorted::put);
    sorted.forEach((id, chunk) -> {
      ArrayNode pieces = chunks.putArray(id);
      for (int piece = 0; piece < chunk.pieces(); piece++) {
        pieces.add(chunk.present().get(piece));
      }
      if (!chunk.replaces().isEmpty()) {
        new TreeSet<>(chunk.replaces()).forEach(replaces.putArray(id)::add);
      }
    });
    return json;
  }

  @Override
  public EntityType<Add, Add, State> type() {
    return TYPE;
  }

  @Override
  public Add command(String name, Fields fields) {
    if (!name.equals("add")) {
      throw HostedType.unknownCommand("ydoc", name, "add");
    }
    String id = fields.text("id");
    BigInteger piece =
        fields.offers("piece", Schemas::integer) ? fields.notNegative("piece") : BigInteger.ZERO;
    BigInteger pieces = fields.positive("pieces", BigInteger.ONE);
    String bytes = fields.text("bytes");
    List<String> replaces =
        fields.offers("replaces", () -> Schemas.array(Schemas.text()))
            ? fields.texts("replaces")
            : List.of();
    require(ID.matcher(id).matches(), "id", "1 to 64 characters of [A-Za-z0-9.-]");
    require(
        pieces.compareTo(BigInteger.valueOf(MAX_PIECES)) <= 0, "pieces", "at most " + MAX_PIECES);
    require(piece.compareTo(pieces) < 0, "piece", "less than 'pieces'");
    require(
        bytes.length() % 4 == 0 && BASE64.matcher(bytes).matches(), "bytes", "Base64 with padding");
    require(
        replaces.stream().allMatch(other -> ID.matcher(other).matches() && !other.equals(id)),
        "replaces",
        "a list of the ids of other chunks");
    return new Add(id, piece.intValue(), pieces.intValue(), bytes, replaces);
  }

  private static void require(boolean holds, String field, String expected) {
    if (!holds) {
      throw new BadInputException("'" + field + "' of a chunk must be " + expected, field);
    }
  }

  @Override
  public List<String> commands() {
    return List.of("add");
  }

  @Override
  public ObjectNode stateSchema() {
    return Schemas.object(
        Map.of(
            "chunks", Schemas.map(Schemas.array(Schemas.any())),
            "replaces", Schemas.map(Schemas.array(Schemas.text()))));
  }

  @Override
  public JsonNode state(State state) {
    return json(state);
  }

  @Override
  public JsonNode event(Add event) {
    ObjectNode json =
        Json.object()
            .put("event", "added")
            .put("id", event.id())
            .put("piece", event.piece())
            .put("pieces", event.pieces())
            .put("bytes", event.bytes());
    event.replaces().forEach(json.putArray("replaces")::add);
    return json;
  }

  @Override
  public Add event(Fields fields) {
    fields.oneOf("event", "added");
    return command("add", fields);
  }
}
