package dev.converge.entity.internal.types;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.annotation.OptBoolean;
import com.fasterxml.jackson.databind.AnnotationIntrospector;
import com.fasterxml.jackson.databind.BeanDescription;
import com.fasterxml.jackson.databind.DeserializationConfig;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.MapperFeature;
import com.fasterxml.jackson.databind.Module;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.SerializationFeature;
import com.fasterxml.jackson.databind.deser.ValueInstantiator;
import com.fasterxml.jackson.databind.introspect.BeanPropertyDefinition;
import com.fasterxml.jackson.databind.jsontype.NamedType;
import com.fasterxml.jackson.databind.module.SimpleModule;
import com.fasterxml.jackson.databind.module.SimpleValueInstantiators;
import com.fasterxml.jackson.datatype.jdk8.Jdk8Module;
import com.fasterxml.jackson.datatype.jsr310.JavaTimeModule;
import dev.converge.entity.internal.value.DataFields;
import dev.converge.entity.internal.value.Singletons;
import java.lang.reflect.Executable;
import java.lang.reflect.Field;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * What Converge adds to Jackson, so that classes need no annotations. Each convention applies only
 * to the classes for which a {@link TypeGraph} enters it, which keeps the bytes of all others.
 */
final class Conventions {
  final List<Module> modules;
  final Set<Class<?>> tagged = new HashSet<>();
  final Set<NamedType> subtypes = new LinkedHashSet<>();
  final Set<JavaType> refs = new LinkedHashSet<>();
  final Set<Field> components = new HashSet<>();
  final Map<Class<?>, List<BeanPropertyDefinition>> computed = new HashMap<>();
  boolean needsTime;

  private final ObjectMapper base;
  private final AnnotationIntrospector advice;
  private final Map<Executable, List<String>> creators = new HashMap<>();
  private final Map<Class<?>, BeanDescription> keys = new HashMap<>();
  private final Set<Class<?>> parsedKeys = new HashSet<>();
  private final Map<Class<?>, JsonDeserializer<?>> singletons = new HashMap<>();
  private boolean hasEmptyBeans;
  private boolean hasScala;

  /** The annotation that plain sealed types are given. No component can be called {@code @type}. */
  @JsonTypeInfo(
      use = JsonTypeInfo.Id.NAME,
      property = "@type",
      requireTypeIdForSubtypes = OptBoolean.FALSE)
  private interface Tagged {}

  Conventions(ObjectMapper base, List<Module> modules, AnnotationIntrospector advice) {
    this.advice = advice;
    this.base = base;
    this.modules = modules;
  }

  void addKey(BeanDescription key) {
    if (MapKeys.needsForm(key)) {
      keys.put(key.getBeanClass(), key);
    } else {
      parsedKeys.add(key.getBeanClass());
    }
  }

  /** Adds a class that consists of properties, and returns the names of its parameters. */
  List<String> addClass(BeanDescription bean) {
    Class<?> type = bean.getBeanClass();
    if (bean.getType().isRecordType() || bean.getType().isAbstract()) {
      return List.of();
    }
    JsonDeserializer<?> singleton = TypeGraph.hasOwnForm(bean) ? null : Singletons.reader(type);
    if (singleton != null) {
      singletons.put(type, singleton);
    }
    hasScala |= Language.of(type) == Language.SCALA;
    DataFields data = DataFields.of(type);
    hasEmptyBeans |=
        (bean.findProperties().isEmpty() && bean.getClassInfo().getFieldCount() == 0)
            || singleton != null
            || !data.hidden().isEmpty()
            || !data.unstorable().isEmpty();
    Optional<Constructors.Creator> creator =
        Constructors.of(bean, advice).filter(it -> bean.findPOJOBuilder() == null);
    creator.ifPresent(it -> creators.put(it.code(), it.names()));
    return creator.map(Constructors.Creator::names).orElse(List.of());
  }

  /** Returns the base itself if there is nothing to add. */
  @SuppressWarnings("unchecked") // each singleton is of its class
  ObjectMapper mapper() {
    Map<Executable, List<String>> chosen = new HashMap<>(creators);
    // Jackson would no longer use such a constructor to parse a key.
    chosen
        .keySet()
        .removeIf(it -> it.getParameterCount() == 1 && parsedKeys.contains(it.getDeclaringClass()));
    if (tagged.size() + subtypes.size() + keys.size() + refs.size() + chosen.size() == 0
        && modules.isEmpty()
        && !needsTime
        && !hasEmptyBeans) {
      return base;
    }
    ObjectMapper mapper = base.copy();
    if (hasEmptyBeans) {
      mapper.disable(SerializationFeature.FAIL_ON_EMPTY_BEANS);
    }
    if (!chosen.isEmpty() || !modules.isEmpty()) {
      mapper.setAnnotationIntrospector(
          AnnotationIntrospector.pair(
              new Constructors(chosen, components, advice),
              base.getSerializationConfig().getAnnotationIntrospector()));
    }
    tagged.forEach(type -> mapper.addMixIn(type, Tagged.class));
    mapper.registerSubtypes(subtypes.toArray(new NamedType[0]));
    if (!keys.isEmpty() || !singletons.isEmpty()) {
      SimpleModule module = new SimpleModule("converge-conventions");
      keys.values().forEach(key -> MapKeys.addTo(module, key));
      singletons.forEach((type, it) -> module.addDeserializer((Class<Object>) type, it));
      mapper.registerModule(module);
    }
    if (hasScala) {
      SimpleModule module = new SimpleModule("converge-scala-defaults");
      module.setValueInstantiators(
          new SimpleValueInstantiators() {
            @Override
            public ValueInstantiator findValueInstantiator(
                DeserializationConfig config, BeanDescription bean, ValueInstantiator plain) {
              return ScalaDefaults.addedTo(plain, bean.getBeanClass());
            }
          });
      mapper.registerModule(module);
    }
    if (!refs.isEmpty()) {
      ReplyRefs.addTo(mapper, refs.iterator().next().getRawClass());
    }
    if (needsTime) {
      mapper
          .registerModules(new JavaTimeModule(), new Jdk8Module())
          .disable(SerializationFeature.WRITE_DATES_AS_TIMESTAMPS)
          .disable(SerializationFeature.WRITE_DURATIONS_AS_TIMESTAMPS)
          .enable(SerializationFeature.WRITE_DATES_WITH_ZONE_ID)
          .disable(DeserializationFeature.ADJUST_DATES_TO_CONTEXT_TIME_ZONE);
    }
    if (!mapper.getFactory().canHandleBinaryNatively()) {
      // Jackson skips a second module with the same id, such as the application's JavaTimeModule.
      // That suits stored data, whose times must keep the one form that loses nothing.
      mapper.setConfig(
          mapper
              .getSerializationConfig()
              .without(MapperFeature.IGNORE_DUPLICATE_MODULE_REGISTRATIONS));
    }
    return mapper.registerModules(modules); // last, so that they take precedence
  }

  /**
   * Returns a mapper that ignores getters without a field, on which a strict reader fails.
   *
   * @param writesComputed whether they are written all the same, as earlier versions did for a
   *     state class that was named explicitly. Those read a collection through its getter
   */
  ObjectMapper ignoringComputed(ObjectMapper plain, boolean writesComputed) {
    ObjectMapper mapper = computed.isEmpty() ? plain : plain.copy();
    computed.forEach((type, getters) -> {
      Set<String> names = new HashSet<>();
      getters.stream()
          .filter(it -> !writesComputed || !it.getPrimaryType().isContainerType())
          .forEach(it -> names.add(it.getName()));
      JsonIgnoreProperties.Value ignored = JsonIgnoreProperties.Value.forIgnoredProperties(names);
      mapper
          .configOverride(type)
          .setIgnorals(writesComputed ? ignored.withAllowGetters() : ignored);
    });
    return mapper;
  }
}
