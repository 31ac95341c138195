package dev.converge.pekko.wire;

import static dev.converge.crdt.platform.Backports.listOf;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.annotation.JsonTypeName;
import com.fasterxml.jackson.annotation.OptBoolean;
import com.fasterxml.jackson.databind.AnnotationIntrospector;
import com.fasterxml.jackson.databind.BeanDescription;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.JsonSerializer;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.SerializationFeature;
import com.fasterxml.jackson.databind.annotation.JsonDeserialize;
import com.fasterxml.jackson.databind.annotation.JsonSerialize;
import com.fasterxml.jackson.databind.introspect.Annotated;
import com.fasterxml.jackson.databind.introspect.AnnotatedMember;
import com.fasterxml.jackson.databind.introspect.BeanPropertyDefinition;
import com.fasterxml.jackson.databind.jsontype.NamedType;
import com.fasterxml.jackson.databind.module.SimpleModule;
import com.fasterxml.jackson.datatype.jdk8.Jdk8Module;
import com.fasterxml.jackson.datatype.jsr310.JavaTimeModule;
import dev.converge.pekko.value.DataFields;
import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The classes that a user's command, event or state is made of. Teaches Jackson those that it
 * cannot read by itself (sealed types, {@code java.time}, {@code Optional}), and says how to mend
 * the rest. Immutable.
 */
public final class TypeGraph {
  private final ObjectMapper base;
  private final Set<JavaType> visited = new HashSet<>();
  private final Set<JavaType> built;
  private final Set<Class<?>> plainSealed = new HashSet<>();
  private final Set<NamedType> subtypes = new LinkedHashSet<>();
  private final List<String> problems = new ArrayList<>();
  private final Map<Class<?>, List<BeanPropertyDefinition>> computed = new HashMap<>();
  private final Map<JavaType, BeanDescription> keys = new HashMap<>();
  private final Set<JavaType> parsedKeys = new HashSet<>();
  private final Set<String> shape = new TreeSet<>();
  private final Set<JavaType> refs = new LinkedHashSet<>();
  private final Set<Constructor<?>> constructors = new HashSet<>();
  private final Set<Field> privateFields = new HashSet<>();
  private final Use use;
  private final JavaType root;
  private final Set<String> hints = new TreeSet<>();
  private boolean hasEmptyClass;
  private boolean needsModules;
  private boolean declaresInsertionOrder;
  private boolean hasUnorderedKeys;

  /** The annotation that plain sealed types are given. No component can be called {@code @type}. */
  @JsonTypeInfo(
      use = JsonTypeInfo.Id.NAME,
      property = "@type",
      requireTypeIdForSubtypes = OptBoolean.FALSE)
  private interface Tagged {}

  private enum Use {
    DATA,
    COMMANDS,
    ACTOR_COMMANDS,
    RENDERING
  }

  /** Walks {@code root} as {@code base} would read it. */
  public TypeGraph(ObjectMapper base, JavaType root) {
    this(base, root, Use.DATA);
  }

  /**
   * Walks the classes of commands, which alone may have {@linkplain ReplyRefs actor references}.
   *
   * @param ofActor whether to omit private classes, which are an actor's messages to itself
   */
  public static TypeGraph ofCommands(ObjectMapper base, JavaType root, boolean ofActor) {
    return new TypeGraph(base, root, ofActor ? Use.ACTOR_COMMANDS : Use.COMMANDS);
  }

  /** Walks classes whose JSON names a subtype only if it is permitted or listed. */
  public static TypeGraph ofRendered(ObjectMapper base, JavaType root) {
    return new TypeGraph(base, root, Use.RENDERING);
  }

  private TypeGraph(ObjectMapper base, JavaType root, Use use) {
    this(base, root, use, new HashSet<>());
  }

  private TypeGraph(ObjectMapper base, JavaType root, Use use, Set<JavaType> built) {
    this.built = built;
    this.base = base;
    this.root = root;
    this.use = use;
    try {
      visit(root);
      // Jackson would no longer use such a constructor to parse a key.
      constructors.removeIf(
          it ->
              it.getParameterTypes().length == 1
                  && parsedKeys.stream().anyMatch(key -> key.hasRawClass(it.getDeclaringClass())));
    } catch (IllegalArgumentException conflictingAnnotations) {
      problems.add(String.valueOf(conflictingAnnotations.getMessage()));
    }
  }

  /**
   * Returns a mapper for the root: the base itself if that suffices, so that the stored bytes of
   * such types never change.
   */
  public ObjectMapper mapper() {
    if (subtypes.isEmpty()
        && !needsModules
        && keys.isEmpty()
        && refs.isEmpty()
        && constructors.isEmpty()
        && privateFields.isEmpty()
        && !hasEmptyClass) {
      return base;
    }
    ObjectMapper mapper = base.copy();
    if (hasEmptyClass || !privateFields.isEmpty()) {
      mapper.disable(SerializationFeature.FAIL_ON_EMPTY_BEANS);
    }
    if (!constructors.isEmpty()) {
      mapper.setAnnotationIntrospector(
          AnnotationIntrospector.pair(
              new Constructors(constructors),
              base.getSerializationConfig().getAnnotationIntrospector()));
    }
    plainSealed.forEach(type -> mapper.addMixIn(type, Tagged.class));
    mapper.registerSubtypes(subtypes.toArray(new NamedType[0]));
    if (!keys.isEmpty()) {
      SimpleModule module = new SimpleModule("converge-keys");
      keys.values().forEach(key -> MapKeys.addTo(module, key));
      mapper.registerModule(module);
    }
    if (!refs.isEmpty()) {
      ReplyRefs.addTo(mapper, refs.iterator().next().getRawClass());
    }
    if (needsModules) {
      mapper
          .registerModules(new JavaTimeModule(), new Jdk8Module())
          .disable(SerializationFeature.WRITE_DATES_AS_TIMESTAMPS)
          .disable(SerializationFeature.WRITE_DURATIONS_AS_TIMESTAMPS)
          .enable(SerializationFeature.WRITE_DATES_WITH_ZONE_ID)
          .disable(DeserializationFeature.ADJUST_DATES_TO_CONTEXT_TIME_ZONE);
    }
    return mapper;
  }

  /** Walks the same root as another mapper would read it. */
  public TypeGraph with(ObjectMapper other, JavaType root) {
    return new TypeGraph(other, root, use);
  }

  /** Returns the fields with data that Jackson does not write by default. */
  public Set<Field> privateFields() {
    return privateFields;
  }

  /** Returns the names that "@type" has, by the names of their classes. */
  public Map<String, String> subtypeNames() {
    Map<String, String> names = new HashMap<>();
    for (NamedType subtype : subtypes) {
      if (subtype.hasName() && root.isTypeOrSuperTypeOf(subtype.getType())) {
        names.put(subtype.getType().getName(), subtype.getName());
      }
    }
    return names;
  }

  /** Returns the message types of the commands' actor references. */
  public List<JavaType> replies() {
    return listOf(refs.stream().map(ref -> ref.containedTypeOrUnknown(0)));
  }

  /** Returns whether a map has keys of a user's class without a natural order. */
  public boolean hasUnorderedKeys() {
    return hasUnorderedKeys;
  }

  /**
   * Returns a short hash of the names of all components, subtypes and enum constants. It stays the
   * same when a class is only moved or renamed.
   */
  public String fingerprint() {
    return Integer.toHexString(shape.toString().hashCode());
  }

  /** Returns whether a component is declared as a collection that keeps its insertion order. */
  public boolean declaresInsertionOrder() {
    return declaresInsertionOrder;
  }

  /**
   * Returns what to change so that the root can be read, as the end of a message; empty if nothing.
   */
  public String advice() {
    Collection<String> advice = problems.isEmpty() ? hints : problems;
    return advice.isEmpty() ? "" : ". " + String.join(". ", advice);
  }

  /**
   * Refuses a root that cannot be read.
   *
   * @param what names it in the message
   * @throws IllegalArgumentException with the advice
   */
  public TypeGraph requireReadable(String what) {
    if (!problems.isEmpty()) {
      throw new IllegalArgumentException(what + " cannot be read" + advice());
    }
    return this;
  }

  /**
   * Works like {@link #mapper}, but ignores getters without a field, on which a strict reader
   * fails.
   *
   * @param writesComputed whether they are written all the same, as earlier versions did for a
   *     state class that was named explicitly. Those read a collection through its getter
   */
  public ObjectMapper stateMapper(boolean writesComputed) {
    ObjectMapper mapper = computed.isEmpty() ? mapper() : mapper().copy();
    computed.forEach(
        (type, getters) -> {
          Set<String> names = new HashSet<>();
          getters.stream()
              .filter(it -> !writesComputed || !it.getPrimaryType().isContainerType())
              .forEach(it -> names.add(it.getName()));
          JsonIgnoreProperties.Value ignored =
              JsonIgnoreProperties.Value.forIgnoredProperties(names);
          mapper
              .configOverride(type)
              .setIgnorals(writesComputed ? ignored.withAllowGetters() : ignored);
        });
    return mapper;
  }

  /**
   * Returns the name of a subtype or command: {@code setTitle} for {@code SetTitle}, unless it has
   * a {@link JsonTypeName}.
   */
  public static String nameOf(Class<?> type) {
    JsonTypeName given = type.getAnnotation(JsonTypeName.class);
    String simple = type.getSimpleName();
    return given != null && !given.value().isEmpty()
        ? given.value()
        : Character.toLowerCase(simple.charAt(0)) + simple.substring(1);
  }

  private void visit(JavaType type) {
    if (!visited.add(type)) {
      return;
    }
    String name = type.getRawClass().getName();
    needsModules |= name.startsWith("java.time.") || name.startsWith("java.util.Optional");
    declaresInsertionOrder |=
        name.startsWith("java.util.LinkedHash") || name.startsWith("java.util.Sequenced");
    if (type.isMapLikeType()) {
      visitKey(type.getKeyType());
    }
    if (type.getRawClass().isEnum()) {
      Stream.of(type.getRawClass().getEnumConstants())
          .forEach(one -> shape.add("=" + ((Enum<?>) one).name()));
    }
    if (name.startsWith("java.")) {
      type.getBindings().getTypeParameters().forEach(this::visit);
    } else if (type.isArrayType()) {
      visit(type.getContentType());
    } else if (!type.isPrimitive()
        && !type.isEnumType()
        && !type.isContainerType()
        && !type.isTypeOrSubTypeOf(JsonNode.class)) {
      BeanDescription bean = base.getDeserializationConfig().introspect(type);
      DataFields data = DataFields.of(type.getRawClass());
      privateFields.addAll(data.hidden());
      privateFields.addAll(data.unstorable());
      if (hasOwnForm(bean)) {
        visitBuilt(bean);
      } else if (type.isAbstract()) {
        visitAbstract(bean);
      } else {
        visitConcrete(bean);
      }
    }
  }

  /**
   * Teaches Jackson the parts of a class that a builder or a factory creates. They stay out of the
   * fingerprint and the advice, because the class may not store them as they are declared.
   */
  private void visitBuilt(BeanDescription bean) {
    BeanDescription writing = base.getSerializationConfig().introspect(bean.getType());
    JsonSerialize custom = bean.getClassInfo().getAnnotation(JsonSerialize.class);
    if (custom != null && custom.using() != JsonSerializer.None.class) {
      return;
    }
    AnnotatedMember value = writing.findJsonValueAccessor();
    Class<?> builder = bean.findPOJOBuilder();
    if (value == null && (builder != null || !hasOwnForm(bean.getClassInfo()))) {
      bean.findProperties().stream()
          .filter(it -> !it.couldDeserialize() && !it.hasField() && !accepts(builder, it))
          .forEach(it -> addComputed(bean, it));
    }
    Stream<AnnotatedMember> members =
        value != null
            ? Stream.of(value)
            : writing.findProperties().stream().map(BeanPropertyDefinition::getAccessor);
    members
        .filter(it -> it != null && !hasOwnForm(it) && !it.hasAnnotation(JsonTypeInfo.class))
        .filter(it -> built.add(it.getType()))
        .forEach(
            member -> {
              TypeGraph part = new TypeGraph(base, member.getType(), Use.DATA, built);
              needsModules |= part.needsModules;
              computed.putAll(part.computed);
              if (use != Use.RENDERING) {
                plainSealed.addAll(part.plainSealed);
                subtypes.addAll(part.subtypes);
                constructors.addAll(part.constructors);
              }
            });
  }

  private static boolean accepts(@Nullable Class<?> builder, BeanPropertyDefinition property) {
    String name = "(?i)\\w*" + Pattern.quote(property.getInternalName());
    return builder != null
        && (builder.isAnnotationPresent(JsonIgnoreProperties.class)
            || Stream.concat(
                    Stream.of(builder.getMethods()), Stream.of(builder.getDeclaredMethods()))
                .anyMatch(it -> it.getParameterCount() == 1 && it.getName().matches(name)));
  }

  private void addComputed(BeanDescription bean, BeanPropertyDefinition getter) {
    if (!bean.getClassInfo().hasAnnotation(JsonIgnoreProperties.class)) {
      computed.computeIfAbsent(bean.getBeanClass(), it -> new ArrayList<>()).add(getter);
    }
  }

  private void visitKey(JavaType key) {
    if (!key.getRawClass().getName().startsWith("java.")
        && !key.isEnumType()
        && !key.isContainerType()) {
      hasUnorderedKeys |= !key.isTypeOrSubTypeOf(Comparable.class);
      BeanDescription bean = base.getSerializationConfig().introspect(key);
      if (MapKeys.needsForm(bean)) {
        keys.put(key, bean);
      } else {
        parsedKeys.add(key);
      }
    }
  }

  /** Tells whether annotations give a class another form than that of its properties. */
  public static boolean hasOwnForm(BeanDescription bean) {
    return hasOwnForm(bean.getClassInfo())
        || bean.findJsonValueAccessor() != null
        || bean.getFactoryMethods().stream()
            .anyMatch(method -> method.hasAnnotation(JsonCreator.class));
  }

  /** Tells whether a class or property names its own serializer or deserializer. */
  public static boolean hasOwnForm(Annotated it) {
    return it.hasAnnotation(JsonDeserialize.class) || it.hasAnnotation(JsonSerialize.class);
  }

  private void visitAbstract(BeanDescription bean) {
    Class<?> type = bean.getBeanClass();
    JsonTypeInfo info = bean.getClassInfo().getAnnotation(JsonTypeInfo.class);
    JsonSubTypes listed = bean.getClassInfo().getAnnotation(JsonSubTypes.class);
    if (ReplyRefs.isRef(type)) {
      problems.add(
          "An ActorRef cannot be stored, but "
              + root.getRawClass().getName()
              + " has an ActorRef<"
              + bean.getType().containedTypeOrUnknown(0).getRawClass().getSimpleName()
              + ">: use it only as a component of a command, and outside"
              + " collections");
    } else if (info != null
        && (info.use() == JsonTypeInfo.Id.CLASS || info.use() == JsonTypeInfo.Id.MINIMAL_CLASS)) {
      problems.add(
          type.getName() + " would load classes named in its input: use JsonTypeInfo.Id.NAME");
    } else if (info != null && listed != null) {
      for (JsonSubTypes.Type each : listed.value()) {
        visit(base.constructType(each.value()));
      }
    } else if (!Subtypes.declared(type).isEmpty()) {
      visitSubtypes(bean.getType(), Subtypes.leaves(type), info == null);
    } else if (use != Use.RENDERING && !Subtypes.nested(type).isEmpty()) {
      hints.add(
          "Only the subtypes of "
              + type.getName()
              + " within its top-level class are known: for others, make it sealed, or list all in @JsonSubTypes");
      visitSubtypes(bean.getType(), Subtypes.nested(type), info == null);
    } else {
      problems.add(
          "The subtypes of "
              + type.getName()
              + " are unknown: make it sealed, or list them in @JsonSubTypes");
    }
  }

  private void visitSubtypes(JavaType type, List<Class<?>> leaves, boolean isPlain) {
    if (isPlain) {
      plainSealed.add(type.getRawClass());
    }
    Map<String, Class<?>> byName = new HashMap<>();
    for (Class<?> leaf : leaves) {
      if (use == Use.ACTOR_COMMANDS
          && type.equals(root)
          && Modifier.isPrivate(leaf.getModifiers())) {
        continue;
      }
      Class<?> other = byName.put(nameOf(leaf), leaf);
      if (isPlain && other != null) {
        // Left unnamed, so that one is never read as the other.
        problems.add(
            other.getName()
                + " and "
                + leaf.getName()
                + " have the same name: annotate one with @JsonTypeName");
      } else {
        subtypes.add(new NamedType(leaf, isPlain ? nameOf(leaf) : null));
      }
      shape.add("@" + nameOf(leaf));
      visit(base.getTypeFactory().constructSpecializedType(type, leaf, true));
    }
  }

  private void visitConcrete(BeanDescription bean) {
    String name = bean.getBeanClass().getName();
    Optional<Constructor<?>> byNames = Constructors.of(bean);
    byNames.ifPresent(constructors::add);
    hasEmptyClass |=
        !bean.isRecordType()
            && bean.findProperties().isEmpty()
            && bean.getClassInfo().getFieldCount() == 0;
    boolean hasCreator =
        byNames.isPresent()
            || bean.getType().isRecordType()
            || bean.findDefaultConstructor() != null
            || bean.getConstructors().stream()
                .anyMatch(each -> each.hasAnnotation(JsonCreator.class));
    Set<String> components = new TreeSet<>();
    for (BeanPropertyDefinition property : bean.findProperties()) {
      components.add(property.getName());
      hasCreator |= property.hasConstructorParameter();
      Annotated member = property.getPrimaryMember();
      if ((use == Use.COMMANDS || use == Use.ACTOR_COMMANDS)
          && ReplyRefs.isRef(property.getRawPrimaryType())) {
        refs.add(property.getPrimaryType());
      } else if (property.couldDeserialize() || property.hasField()) {
        if (!hasOwnForm(member) && !member.hasAnnotation(JsonTypeInfo.class)) {
          visit(property.getPrimaryType());
        }
      } else if (member != null) {
        addComputed(bean, property);
      }
    }
    shape.add(components.toString());
    if (!hasCreator) {
      problems.add(
          name
              + " cannot be constructed: make it a record, compile it with -parameters, or annotate a constructor with @JsonCreator and its parameters with @JsonProperty");
    }
  }
}
