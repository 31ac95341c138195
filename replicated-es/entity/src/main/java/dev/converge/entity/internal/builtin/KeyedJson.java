package dev.converge.entity.internal.builtin;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.converge.node.entity.Cart;
import dev.converge.node.entity.CartType;
import dev.converge.node.entity.HostedType;
import dev.converge.node.json.Json;
import java.util.Collection;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The JSON of a state whose bulk is one object, of which single members can be rendered.
 *
 * @param shell the JSON with that object empty
 * @param name the object's name in the shell; in a codec's form it comes last
 * @param members what the object is rendered from
 * @param render returns a member's JSON; a constant, because sizes are kept for each function
 */
public record KeyedJson<V>(
    JsonNode shell, String name, SortedTree<V> members, Function<V, JsonNode> render) {

  /** With fewer members, rendering all of them at once is quicker. */
  public static final int MIN_MEMBERS = 128;

  /**
   * Returns null unless a state has many members, and shares them with its next version.
   *
   * @param isCodec whether the form of the state codec is wanted, instead of that of HTTP
   */
  public static <S> @Nullable KeyedJson<?> of(HostedType<?, ?, S> type, S state, boolean isCodec) {
    if (type instanceof DocumentType documents) {
      return documents.keyed((Document.State) state, isCodec);
    }
    return type instanceof CartType carts ? carts.keyed((Cart.State) state, isCodec) : null;
  }

  /** Renders the object with those of these members that it has. */
  public ObjectNode only(Collection<String> keys) {
    ObjectNode object = Json.object();
    for (String key : keys) {
      V member = members.get(key);
      if (member != null) {
        object.set(key, render.apply(member));
      }
    }
    return object;
  }
}
