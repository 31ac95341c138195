package dev.converge.pekko.javadsl;

import com.fasterxml.jackson.databind.Module;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigUtil;
import dev.converge.entity.internal.types.ActorSerializers;
import dev.converge.entity.internal.types.FoundModules;
import dev.converge.entity.internal.types.WireException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.serialization.Serialization;
import org.apache.pekko.serialization.SerializationExtension;
import org.apache.pekko.serialization.Serializer;
import org.apache.pekko.serialization.Serializers;
import org.jspecify.annotations.Nullable;

/**
 * The serializers and Jackson modules of one actor type: those of the actor system that runs it,
 * and those of {@code application.conf}, which also serve test kits and tools. Thread-safe.
 */
final class SystemSerializers implements ActorSerializers {
  private static final String BINDINGS = "pekko.actor.serialization-bindings";
  private static final String JACKSON = "pekko.serialization.jackson";
  private static final int JAVA_SERIALIZATION = 1;

  /** Pekko's defaults: the codecs have their equals, or must not store what they handle. */
  private static final String KNOWN_MODULES =
      "org\\.apache\\.pekko\\..*|com\\.fasterxml\\.jackson\\.(module\\.(paramnames|scala|kotlin)"
          + "|datatype\\.(jdk8|jsr310))\\..*";

  /** The bindings of Pekko and Converge, which are not for an application's classes. */
  private static final String OWN_CLASSES = "(java|scala|org\\.apache\\.pekko)\\..*|\\[B";

  private final ClassLoader loader;
  private volatile @Nullable Source application;
  private volatile @Nullable Source running;
  private volatile @Nullable List<Module> modules;
  private boolean isChosen;

  private static @Nullable ActorSystem ofApplication;

  /** A configuration, and the system that has it. */
  private record Source(
      Map<Class<?>, String> bindings,
      Set<String> modules,
      Supplier<ActorSystem> system,
      Map<Class<?>, Optional<String>> known) {
    /** Prefers a serializer of the application's own, if several are bound. */
    @Nullable String serializerOf(Class<?> type) {
      return known
          .computeIfAbsent(
              type,
              key ->
                  bindings.entrySet().stream()
                      .filter(it -> it.getKey().isAssignableFrom(key))
                      .map(Map.Entry::getValue)
                      .min(Comparator.comparing(it -> it.startsWith("jackson-"))))
          .orElse(null);
    }
  }

  SystemSerializers(ClassLoader loader) {
    this.loader = loader;
  }

  /** Uses a system, unless the application has chosen one that is still running. */
  synchronized void use(ActorSystem system, boolean chooses) {
    Source before = running;
    if (before != null
        && (before.system().get() == system
            || (isChosen && !chooses && !before.system().get().whenTerminated().isCompleted()))) {
      return;
    }
    Set<String> names = moduleNames();
    running = source(system.settings().config(), () -> system);
    isChosen = chooses;
    if (!names.equals(moduleNames())) {
      modules = null;
    }
  }

  private Source application() {
    Source defaults = application;
    if (defaults == null) {
      Config config = ConfigFactory.load(loader);
      defaults = source(config, () -> startFor(config, loader));
      application = defaults;
    }
    return defaults;
  }

  private List<Source> sources() {
    Source system = running;
    return system == null ? List.of(application()) : List.of(system, application());
  }

  /** Starts a system only for its serializers, which Pekko cannot create without one. */
  private static synchronized ActorSystem startFor(Config config, ClassLoader loader) {
    if (ofApplication == null) {
      Config own = ConfigFactory.parseString("pekko { daemonic = on, fail-mixed-versions = off }");
      for (String path :
          List.of(
              "actor.serializers",
              "actor.serialization-bindings",
              "actor.serialization-identifiers",
              "serialization")) {
        own = own.withFallback(config.withOnlyPath("pekko." + path));
      }
      ofApplication =
          ActorSystem.create(
              "converge-serializers", own.withFallback(config.withoutPath("pekko")), loader);
    }
    return ofApplication;
  }

  private Source source(Config config, Supplier<ActorSystem> system) {
    Map<Class<?>, String> bindings = new LinkedHashMap<>();
    for (var binding : config.getConfig(BINDINGS).entrySet()) {
      String name = String.join(".", ConfigUtil.splitPath(binding.getKey()));
      String serializer = String.valueOf(binding.getValue().unwrapped());
      try {
        if (!name.matches(OWN_CLASSES) && !serializer.matches("java|none")) {
          bindings.put(Class.forName(name, false, loader), serializer);
        }
      } catch (ClassNotFoundException ofAnotherLoader) {
        // No class of this type can extend it.
      }
    }
    Set<String> names = new LinkedHashSet<>();
    List<String> sections = new ArrayList<>(List.of(JACKSON));
    bindings.values().forEach(it -> sections.add(JACKSON + "." + ConfigUtil.quoteString(it)));
    for (String section : sections) {
      if (config.hasPath(section + ".jackson-modules")) {
        names.addAll(config.getStringList(section + ".jackson-modules"));
      }
    }
    names.removeIf(it -> it.matches(KNOWN_MODULES));
    return new Source(bindings, names, system, new ConcurrentHashMap<>());
  }

  private Set<String> moduleNames() {
    Set<String> names = new LinkedHashSet<>();
    sources().forEach(it -> names.addAll(it.modules()));
    return names;
  }

  @Override
  public List<Module> modules() {
    List<Module> known = modules;
    return known != null ? known : createModules();
  }

  private synchronized List<Module> createModules() {
    List<Module> known = modules;
    if (known == null) {
      // Like Pekko, this skips a missing one. A class that needs it is refused.
      known = moduleNames().stream().flatMap(it -> FoundModules.find(it, loader).stream()).toList();
      modules = known;
    }
    return known;
  }

  @Override
  public @Nullable String binding(Class<?> type) {
    return sources().stream()
        .flatMap(it -> it.bindings().entrySet().stream())
        .filter(it -> it.getKey().isAssignableFrom(type) || type.isAssignableFrom(it.getKey()))
        .map(Map.Entry::getValue)
        .findFirst()
        .orElse(null);
  }

  @Override
  public @Nullable String serializerOf(Class<?> type) {
    Source system = running;
    String name = system == null ? null : system.serializerOf(type);
    return name != null ? name : application().serializerOf(type);
  }

  @Override
  public @Nullable Serialized serialize(Object value) {
    for (Source source : sources()) {
      if (source.serializerOf(value.getClass()) != null) {
        try {
          Serialization pekko = serialization(source);
          Serializer serializer = pekko.findSerializerFor(value);
          return new Serialized(
              safe(serializer.identifier()),
              Serializers.manifestFor(serializer, value),
              pekko.serialize(value).get());
        } catch (Exception e) { // Scala does not declare exceptions
          throw new WireException(
              "the serializer of " + value.getClass().getName() + " failed: " + e, e);
        }
      }
    }
    return null;
  }

  @Override
  public Object deserialize(Serialized it) {
    Exception failure = null;
    for (Source source : sources()) {
      try {
        return serialization(source)
            .deserialize(it.bytes(), safe(it.serializer()), it.manifest())
            .get();
      } catch (Exception e) { // likewise
        failure = e;
      }
    }
    throw new WireException(
        ("the serializer " + it.serializer() + " cannot read '" + it.manifest() + "'; check")
            + (" pekko.actor.serializers and serialization-bindings: " + failure),
        failure);
  }

  private static Serialization serialization(Source source) {
    return SerializationExtension.get((ExtendedActorSystem) source.system().get());
  }

  private static int safe(int serializer) {
    if (serializer == JAVA_SERIALIZATION) {
      throw new IllegalArgumentException("Java serialization lets data choose the code that runs");
    }
    return serializer;
  }
}
