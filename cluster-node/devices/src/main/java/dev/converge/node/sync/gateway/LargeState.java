package dev.converge.node.sync.gateway;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.POJONode;
import dev.converge.edge.protocol.internal.EntityState;
import dev.converge.edge.protocol.internal.FrameCodec;
import dev.converge.edge.protocol.internal.StatePatch;
import dev.converge.entity.internal.builtin.KeyedJson;
import dev.converge.entity.internal.builtin.SortedTree;
import dev.converge.node.json.Json;
import dev.converge.replica.memory.DecodedSize;
import java.lang.ref.WeakReference;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A state with many members, which is rendered only for a device that needs all of it. Its size and
 * its patches come from the members that have changed. Until {@link #whole} or {@link #against}, an
 * {@link EntityState} holds it as a placeholder. Thread-safe.
 */
final class LargeState<V> {

  /** The bytes of a member, with the comma or brace that follows it. */
  private record Bytes<V>(Function<V, JsonNode> render, boolean isCodec)
      implements SortedTree.Measure<V> {
    @Override
    public long of(String key, V value) {
      return write(Json.object().set(key, render.apply(value))).length - 1L;
    }

    byte[] write(JsonNode json) {
      return isCodec ? Json.write(json) : FrameCodec.bytes(json);
    }
  }

  /** The {@link DecodedSize} of a member's values; refuses one that devices cannot read. */
  private record Values<V>(Function<V, JsonNode> render) implements SortedTree.Measure<V> {
    @Override
    public long of(String key, V value) {
      return DecodedSize.BYTES_PER_VALUE * EncodedStates.requireReadable(render.apply(value), 3);
    }
  }

  private final KeyedJson<V> json;
  private final Bytes<V> bytes;
  private final Supplier<JsonNode> render;

  /** The offset of the first member in a codec's form, which ends with two braces. */
  private final int start;

  private final int length;

  /** Weak, so that simultaneous downloads share it, and the base of a patch does not keep it. */
  private WeakReference<JsonNode> rendered = new WeakReference<>(null);

  /** Measures a state; {@code render} returns the whole of it, as {@link EntityState} holds it. */
  LargeState(KeyedJson<V> json, boolean isCodec, Supplier<JsonNode> render) {
    this.json = json;
    this.bytes = new Bytes<>(json.render(), isCodec);
    this.render = render;
    this.start = bytes.write(json.shell()).length - 2;
    this.length = Math.toIntExact(start + json.members().sum(bytes) + 1);
  }

  JsonNode placeholder() {
    return new POJONode(this);
  }

  /** Returns the size for {@link EncodedStates.Encoded}, or throws if devices cannot read it. */
  int size() {
    return bytes.isCodec()
        ? sentLength()
        : DecodedSize.ofCounted(length, json.members().sum(new Values<>(json.render())));
  }

  private int sentLength() {
    return bytes.isCodec() ? (length + 2) / 3 * 4 : length;
  }

  synchronized JsonNode rendered() {
    JsonNode whole = rendered.get();
    if (whole == null) {
      whole = render.get();
      rendered = new WeakReference<>(whole);
    }
    return whole;
  }

  private static @Nullable LargeState<?> in(EntityState state) {
    return state.state() instanceof POJONode node && node.getPojo() instanceof LargeState<?> large
        ? large
        : null;
  }

  /** Returns any state without a placeholder. */
  static EntityState whole(EntityState state) {
    LargeState<?> large = in(state);
    return large == null ? state : state.withState(large.rendered());
  }

  /** Works like {@link EntityState#against} for states of one form that may have placeholders. */
  static EntityState against(EntityState state, EntityState base) {
    LargeState<?> after = in(state);
    LargeState<?> before = in(base);
    if (after != null && before != null && after.json.shell().equals(before.json.shell())) {
      SortedSet<String> keys = after.json.members().unsharedKeys(before.json.members());
      // After a replacement, or when the entity was loaded again, the two share little.
      if (keys.size() <= after.json.members().size() / 8) {
        JsonNode steps =
            state.form() == 0
                ? StatePatch.steps(before.only(keys), after.only(keys))
                : before.byteSteps(after, keys);
        return whole(state.orPatch(new StatePatch(base.seen(), steps), after.sentLength()));
      }
    }
    return whole(state).against(whole(base));
  }

  private JsonNode only(Set<String> keys) {
    return Json.object().set(json.name(), json.only(keys));
  }

  /** Copies the bytes between the changed members, and compares only those. */
  private JsonNode byteSteps(LargeState<?> after, SortedSet<String> keys) {
    String last = json.members().lastKey();
    if (!last.equals(after.json.members().lastKey())) {
      keys.add(last);
      keys.add(after.json.members().lastKey());
    }
    ArrayNode steps = Json.array();
    int done = 0;
    for (String key : keys) {
      int offset = start + (int) json.members().sumBefore(key, bytes);
      if (offset > done) {
        steps.addArray().add(done).add(offset - done);
      }
      byte[] old = member(key);
      steps.addAll(StatePatch.steps(old, offset, after.member(key)));
      done = offset + old.length;
    }
    steps.addArray().add(done).add(length - done);
    return steps;
  }

  private byte[] member(String key) {
    if (!json.members().containsKey(key)) {
      return new byte[0];
    }
    byte[] object = bytes.write(json.only(List.of(key)));
    if (!key.equals(json.members().lastKey())) {
      object[object.length - 1] = ',';
    }
    return Arrays.copyOfRange(object, 1, object.length);
  }
}
