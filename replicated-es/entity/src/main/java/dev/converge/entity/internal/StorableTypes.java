package dev.converge.entity.internal;

import com.fasterxml.jackson.databind.JavaType;
import dev.converge.entity.internal.TypeCodecs.CborEventCodec;
import dev.converge.entity.internal.TypeCodecs.CborStateCodec;
import dev.converge.entity.internal.types.ActorSerializers;
import dev.converge.entity.internal.types.CodecSettings;
import dev.converge.entity.internal.types.TypeGraph;
import dev.converge.pekko.EntityType;
import dev.converge.pekko.StateCodec;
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
   * Returns warnings for the parts that cannot be stored, if the type can work without them.
   *
   * @throws IllegalArgumentException if a node refuses the type; the message explains what to
   *     change
   */
  public static List<String> check(EntityType<?, ?, ?> type) {
    SingleWriter.requireChoice(type);
    List<String> warnings = new ArrayList<>();
    Object events = type.events() instanceof MigratingCodec<?> it ? it.plain : type.events();
    // Built-in types are known to work, and asking would slow down each start.
    if (events instanceof CborEventCodec<?> cbor && !type.options().isBuiltIn()) {
      String what = "The events of '" + type.name() + "'";
      TypeGraph graph = cbor.graph();
      String binding = binding(graph, cbor.settings());
      if (hasObstacles(graph, what, cbor.isInferred, binding)) {
        if (graph.isUnreadable(cbor.isInferred)) {
          throw new IllegalArgumentException(what + " cannot be read" + graph.advice());
        }
        if (cbor.isInferred && !type.options().acceptsLosses()) {
          throw new IllegalArgumentException(
              (what + " cannot be read" + graph.advice())
                  + ". To store only the events that can be read, call warnOnLossyEvents() on the type");
        }
        warnings.add(
            "some of its events cannot be stored, so their commands fail" + graph.advice());
      }
      if (cbor.isInferred) {
        requireNoBypass(graph, cbor.settings(), what, "withEvents", "EventCodec");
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
      if (!cbor.writesComputed()) {
        requireNoBypass(graph, cbor.settings(), what, "withStates", "StateCodec");
      }
    }
    return warnings;
  }

  /** Refuses a class that the default codec would store although it has a serializer of its own. */
  private static void requireNoBypass(
      TypeGraph graph, CodecSettings settings, String what, String method, String codec) {
    ActorSerializers actors = settings.actors();
    if (actors == null) {
      return;
    }
    for (JavaType kind : kindsOf(graph, settings)) {
      String serializer = actors.serializerOf(kind.getRawClass());
      if (serializer != null
          && !serializer.matches("jackson-.*|proto")
          && !graphOf(kind, settings).hasObstacles()) {
        throw new IllegalArgumentException(
            String.format(
                "%s would be stored as CBOR, although %s is bound to the serializer '%s'. Call the"
                    + " serializer from a codec, and pass that to %s. To store CBOR, pass %s.cbor"
                    + " instead",
                what, kind.getRawClass().getName(), serializer, method, codec));
      }
    }
  }

  private static List<JavaType> kindsOf(TypeGraph graph, CodecSettings settings) {
    JavaType root = graph.root();
    return root.hasRawClass(Optional.class)
        ? graphOf(root.containedTypeOrUnknown(0), settings).kinds()
        : graph.kinds();
  }

  private static TypeGraph graphOf(JavaType type, CodecSettings settings) {
    return new CborEventCodec<>(type, TypeGraph.Use.DATA, true, settings).graph();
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
}
