package dev.converge.pekko;

import com.fasterxml.jackson.annotation.JsonProperty;
import dev.converge.engine.conflict.ConflictResolver;
import dev.converge.engine.conflict.Resolvers;
import dev.converge.engine.fold.EventContext;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/**
 * A list of words whose code fails on request. The word {@code onEvent:linkage}, for example, makes
 * {@code onEvent} throw a {@link LinkageError}. An id works likewise for the factory and {@code
 * emptyState}.
 */
final class Fragile extends ReplicatedEntity<String, Fragile.Said, List<String>> {
  static final List<String> FAILURES = List.of("runtime", "stack", "linkage", "assert", "checked");

  /** The type that fails. */
  static final EntityType<String, Said, List<String>> TYPE = type(true);

  /** The same type with its faults corrected. */
  static final EntityType<String, Said, List<String>> CORRECTED = type(false);

  record Said(@JsonProperty("word") String word) {}

  private final String id;
  private final boolean fails;

  private Fragile(String id, boolean fails) {
    this.id = id;
    this.fails = fails;
    failIf(fails, "factory", id);
  }

  private static EntityType<String, Said, List<String>> type(boolean fails) {
    EventCodec<Said> cbor = EventCodec.cbor(Said.class);
    EventCodec<Said> codec =
        new EventCodec<>() {
          @Override
          public byte[] encode(Said event) {
            failIf(fails, "encode", event.word());
            return cbor.encode(event);
          }

          @Override
          public Said decode(byte[] bytes) {
            Said event = cbor.decode(bytes);
            failIf(fails, "decode", event.word());
            return new Said(event.word().strip());
          }
        };
    return new EntityType<>("fragile", codec, id -> new Fragile(id, fails));
  }

  private static void failIf(boolean fails, String place, String word) {
    if (fails && word.startsWith(place + ":")) {
      fail(word.substring(place.length() + 1));
    }
  }

  /** Throws one of {@link #FAILURES}. */
  static void fail(String how) {
    switch (how) {
      case "stack" -> recurse(0);
      case "linkage" -> throw new NoClassDefFoundError("com/example/Missing");
      case "assert" -> throw new AssertionError("not expected");
      case "checked" -> Fragile.<RuntimeException>throwUnchecked(new IOException("no file"));
      default -> throw new ArithmeticException("/ by zero");
    }
  }

  private static int recurse(int depth) {
    return depth < 0 ? 0 : recurse(depth + 1) + 1;
  }

  @SuppressWarnings("unchecked") // as Kotlin does
  private static <T extends Throwable> void throwUnchecked(Throwable checked) throws T {
    throw (T) checked;
  }

  @Override
  public List<String> emptyState() {
    failIf(fails, "emptyState", id);
    return List.of();
  }

  @Override
  public Effect<Said> onCommand(List<String> state, String word) {
    failIf(fails, "onCommand", word);
    return Effect.persist(new Said(word));
  }

  @Override
  public List<String> onEvent(List<String> state, Said event, EventContext context) {
    failIf(fails, "onEvent", event.word());
    List<String> next = new ArrayList<>(state);
    next.add(event.word());
    return List.copyOf(next);
  }

  @Override
  public ConflictResolver<List<String>, Said> conflicts() {
    return Resolvers.lastWriterWins(event -> {
      failIf(fails, "resolver", event.word());
      return event.word();
    });
  }
}
