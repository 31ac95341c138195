package dev.converge.pekko;

import com.fasterxml.jackson.databind.JavaType;
import dev.converge.pekko.TypeCodecs.CborEventCodec;
import dev.converge.pekko.TypeCodecs.CborStateCodec;
import dev.converge.pekko.types.ActorSerializers;
import dev.converge.pekko.types.CodecSettings;
import dev.converge.pekko.types.TypeGraph;
import dev.converge.pekko.value.GuardedModel;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Checks the classes of a type when it is registered, since only then are its modules and its actor
 * system known. For the project's own modules.
 */
public final class StorableTypes {
  private StorableTypes() {}

  /**
   * Returns warnings for the parts that cannot be stored, if earlier releases accepted such a type
   * and stored the rest.
   *
   * @throws IllegalArgumentException for other such parts; the message explains what to change
   */
  public static List<String> check(EntityType<?, ?, ?> type) {
    List<String> warnings = new ArrayList<>();
    Object events = type.events() instanceof MigratingCodec<?> it ? it.plain : type.events();
    if (events instanceof CborEventCodec<?> cbor && (cbor.isInferred || !isBuiltIn(cbor.type()))) {
      String what = "The events of '" + type.name() + "'";
      TypeGraph graph = cbor.graph();
      String binding = binding(graph, cbor.settings());
      if (hasObstacles(graph, what, cbor.isInferred, binding)) {
        boolean isStrict = Revision.of(type.factory()).behavior().losses() == Revision.Losses.NONE;
        if (graph.isUnreadable(cbor.isInferred) || (isStrict && cbor.isInferred)) {
          throw new IllegalArgumentException(what + " cannot be read" + graph.advice());
        }
        warnings.add(
            "some of its events cannot be stored, so their commands fail" + graph.advice());
      } else if (binding != null && !binding.matches("jackson-.*|proto") && !graph.hasObstacles()) {
        warnings.add(
            ("its events are bound to the serializer '" + binding + "', which gets only those that")
                + " Jackson cannot store; the others are stored as CBOR, as in earlier releases. To"
                + " choose the format of all, give the type a codec with withEvents");
      }
    }
    StateCodec<?> states = type.states();
    if (states != null && RevisedStates.plain(states) instanceof CborStateCodec<?> cbor) {
      String what = "The states of '" + type.name() + "'";
      TypeGraph graph = cbor.graph();
      if (hasObstacles(graph, what, !cbor.writesComputed(), binding(graph, cbor.settings()))) {
        warnings.add(
            "some of its states cannot be stored, so they get no snapshot" + graph.advice());
      }
    }
    return warnings;
  }

  private static boolean hasObstacles(
      TypeGraph graph, String what, boolean isInferred, @Nullable String binding) {
    graph.requireJackson2(what);
    if (isInferred) {
      var unused = binding == null ? graph.requireReadable(what) : graph.requireAllowed(what);
    }
    return binding == null && graph.hasObstacles();
  }

  /** Returns the name of Pekko's serializer for some values of a graph; null if there is none. */
  static @Nullable String binding(TypeGraph graph, CodecSettings settings) {
    ActorSerializers actors = settings.actors();
    JavaType root = graph.root();
    JavaType value = root.hasRawClass(Optional.class) ? root.containedTypeOrUnknown(0) : root;
    return actors == null
        ? null
        : Stream.concat(Stream.of(value), graph.kinds().stream())
            .map(it -> actors.binding(it.getRawClass()))
            .filter(Objects::nonNull)
            .findFirst()
            .orElse(null);
  }

  /** These are known to work, and asking would slow down each start. */
  private static boolean isBuiltIn(JavaType type) {
    return GuardedModel.isBuiltIn(type.getRawClass());
  }
}
