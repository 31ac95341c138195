package dev.converge.node.entity;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.BigIntegerNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.converge.crdt.clock.Dot;
import dev.converge.crdt.internal.InternalApi;
import dev.converge.entity.internal.BuiltInTypes;
import dev.converge.entity.internal.builtin.JsonStates;
import dev.converge.entity.internal.builtin.KeyedJson;
import dev.converge.entity.internal.builtin.SortedTree;
import dev.converge.node.json.BadInputException;
import dev.converge.node.json.Fields;
import dev.converge.node.json.Json;
import dev.converge.node.json.Schemas;
import dev.converge.pekko.EntityType;
import dev.converge.pekko.EventCodec;
import java.math.BigInteger;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** {@code cart}: see {@link Cart}. */
public final class CartType implements HostedType<CartEvent, CartEvent, Cart.State> {
  private static final EntityType<CartEvent, CartEvent, Cart.State> TYPE =
      BuiltInTypes.of(
          new EntityType<CartEvent, CartEvent, Cart.State>("cart", new Events(), id -> new Cart())
              .withStates(new States())
              .withEscalation());

  private static final Function<Map<Dot, Cart.Contribution>, JsonNode> SHOWN = CartType::quantity;
  private static final Function<Map<Dot, Cart.Contribution>, JsonNode> STORED = States::form;

  /**
   * CBOR. A partial removal is of version 2, and expiries and purges are of 3, so that nodes that
   * do not know them park them.
   */
  private static final class Events implements EventCodec<CartEvent> {
    private final EventCodec<CartEvent> cbor = EventCodec.cbor(CartEvent.class);

    @Override
    public byte[] encode(CartEvent event) {
      return cbor.encode(event);
    }

    @Override
    public CartEvent decode(byte[] bytes) {
      return cbor.decode(bytes);
    }

    @Override
    public int versionOf(CartEvent event) {
      if (event instanceof CartEvent.Expired || event instanceof CartEvent.Purged) {
        return 3;
      }
      return event instanceof CartEvent.PartRemoved ? 2 : 1;
    }

    @Override
    public int newestVersion() {
      return 3;
    }
  }

  /**
   * {@code {"checkouts":[DOT,...],"items":{ITEM:[[DOT,QUANTITY,IS_SET],...]}}}, and for an expired
   * cart {@code "expiries":[DOT,...]}.
   */
  static final class States extends JsonStates<Cart.State> {
    States() {
      super("cart");
    }

    @Override
    public JsonNode form(Cart.State state) {
      ObjectNode items = Json.object();
      state.items().forEach((item, parts) -> items.set(item, form(parts)));
      ObjectNode node = Json.object();
      node.set("checkouts", dots(state.checkouts()));
      node.set("items", items);
      if (state.isExpired()) {
        node.set("expiries", dots(state.expiries()));
      }
      return node;
    }

    private static JsonNode form(Map<Dot, Cart.Contribution> contributions) {
      ArrayNode parts = Json.array();
      new TreeMap<>(contributions)
          .forEach((dot, part) ->
              parts.addArray().add(dot.toString()).add(part.quantity()).add(part.set()));
      return parts;
    }

    @Override
    public Cart.State state(JsonNode form) {
      SortedMap<String, Map<Dot, Cart.Contribution>> items = new TreeMap<>();
      for (Map.Entry<String, JsonNode> item : part(form, "items").properties()) {
        Map<Dot, Cart.Contribution> parts = new TreeMap<>();
        for (JsonNode part : item.getValue()) {
          parts.put(
              Dot.parse(text(part.path(0))),
              new Cart.Contribution(part.path(1).bigIntegerValue(), part.path(2).booleanValue()));
        }
        items.put(item.getKey(), Collections.unmodifiableMap(parts));
      }
      SortedSet<Dot> checkouts = dots(part(form, "checkouts"));
      return form.has("expiries")
          ? new Cart.State(items, checkouts, dots(part(form, "expiries")))
          : new Cart.State(items, checkouts);
    }
  }

  @Override
  public EntityType<CartEvent, CartEvent, Cart.State> type() {
    return TYPE;
  }

  @Override
  public CartEvent command(String name, Fields fields) {
    return switch (name) {
      case "add" ->
          new CartEvent.Added(
              fields.nonEmptyText("item"), fields.positive("quantity", BigInteger.ONE));
      case "remove" -> new CartEvent.Removed(fields.nonEmptyText("item"));
      case "setQuantity" ->
          new CartEvent.QuantitySet(fields.nonEmptyText("item"), fields.notNegative("quantity"));
      case "checkout" -> new CartEvent.CheckedOut();
      default -> throw HostedType.unknownCommand("cart", name, String.join(", ", commands()));
    };
  }

  @Override
  public List<String> commands() {
    return List.of("add", "remove", "setQuantity", "checkout");
  }

  @Override
  public ObjectNode stateSchema() {
    return Schemas.object(
        Map.of("items", Schemas.map(Schemas.integer()), "checkedOut", Schemas.flag()));
  }

  @Override
  public JsonNode state(Cart.State stored) {
    Cart.State state = stored.visible();
    ObjectNode items = Json.object();
    state.items().forEach((item, contributions) -> items.set(item, quantity(contributions)));
    ObjectNode node = Json.object();
    node.set("items", items);
    return node.put("checkedOut", state.checkedOut());
  }

  private static JsonNode quantity(Map<Dot, Cart.Contribution> contributions) {
    return BigIntegerNode.valueOf(Cart.State.sum(contributions));
  }

  /** See {@link KeyedJson#of}. */
  @InternalApi
  public @Nullable KeyedJson<?> keyed(Cart.State state, boolean isCodec) {
    if (state.visible().items().size() < KeyedJson.MIN_MEMBERS) {
      return null;
    }
    Cart.State empty = new Cart.State(SortedTree.empty(), state.checkouts());
    JsonNode shell = isCodec ? new States().form(empty) : state(empty);
    return new KeyedJson<>(shell, "items", SortedTree.of(state.items()), isCodec ? STORED : SHOWN);
  }

  @Override
  public JsonNode event(CartEvent event) {
    return Json.tree(event);
  }

  @Override
  public CartEvent event(Fields fields) {
    String event = fields.text("event");
    return switch (event) {
      case "added" -> command("add", fields);
      case "removed" -> command("remove", fields);
      case "quantitySet" -> command("setQuantity", fields);
      case "checkedOut" -> new CartEvent.CheckedOut(quantities(fields));
      default ->
          throw new BadInputException(
              "unknown cart event '"
                  + event
                  + "'; the events that can be migrated are added, removed, quantitySet, checkedOut");
    };
  }

  private static SortedMap<String, BigInteger> quantities(Fields fields) {
    SortedMap<String, BigInteger> quantities = new TreeMap<>();
    if (fields.has("items")) {
      Fields items = Fields.of("'items'", fields.any("items"));
      items.names().forEach(item -> quantities.put(item, items.positive(item)));
    }
    return quantities;
  }
}
