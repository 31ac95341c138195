package dev.converge.entity.internal.types;

import com.fasterxml.jackson.databind.Module;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * What an application adds to the codecs of one type.
 *
 * @param modules those that the type was given, which may change the form of any class
 * @param actors null unless it is an actor type
 */
public record CodecSettings(List<Module> modules, @Nullable ActorSerializers actors) {
  public static final CodecSettings NONE = new CodecSettings(List.of(), null);

  private record Built<T>(@Nullable Object from, T value) {}

  /**
   * Returns a value that is built on first use, because a type is defined before it gets its
   * modules and its actor system. Two threads may both build it, so it must be immutable.
   */
  public <T> Supplier<T> lazily(Supplier<T> build) {
    return new Supplier<>() {
      private volatile @Nullable Built<T> built;

      @Override
      public T get() {
        Object from = actors == null ? null : actors.modules();
        Built<T> known = built;
        if (known == null || known.from() != from) {
          known = new Built<>(from, build.get());
          built = known;
        }
        return known.value();
      }
    };
  }
}
