package dev.converge.entity.internal.types;

import static dev.converge.crdt.internal.Backports.listOf;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.annotation.JsonTypeName;
import com.fasterxml.jackson.databind.AnnotationIntrospector;
import com.fasterxml.jackson.databind.BeanDescription;
import com.fasterxml.jackson.databind.DeserializationConfig;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.JsonSerializer;
import com.fasterxml.jackson.databind.Module;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.ObjectReader;
import com.fasterxml.jackson.databind.ObjectWriter;
import com.fasterxml.jackson.databind.annotation.JsonDeserialize;
import com.fasterxml.jackson.databind.annotation.JsonSerialize;
import com.fasterxml.jackson.databind.deser.AbstractDeserializer;
import com.fasterxml.jackson.databind.deser.BeanDeserializerBase;
import com.fasterxml.jackson.databind.exc.MismatchedInputException;
import com.fasterxml.jackson.databind.introspect.Annotated;
import com.fasterxml.jackson.databind.introspect.AnnotatedField;
import com.fasterxml.jackson.databind.introspect.AnnotatedMember;
import com.fasterxml.jackson.databind.introspect.AnnotatedMethod;
import com.fasterxml.jackson.databind.introspect.BeanPropertyDefinition;
import com.fasterxml.jackson.databind.jsontype.NamedType;
import com.fasterxml.jackson.databind.ser.impl.UnknownSerializer;
import com.fasterxml.jackson.databind.ser.std.BeanSerializerBase;
import dev.converge.entity.internal.types.Obstacles.Obstacle;
import dev.converge.entity.internal.value.DataFields;
import java.io.IOException;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The classes that a user's command, event or state is made of. It follows the form that the
 * configured mapper gives each class, collects the {@link Conventions} that Jackson lacks for them,
 * and asks the resulting mapper for {@link Obstacles}. Immutable.
 */
public final class TypeGraph {
  private final JavaType root;
  private final Use use;
  private final CodecSettings settings;
  private final FoundModules found;
  private final Conventions conventions;

  /** The base with the modules, but without the conventions. */
  private final ObjectMapper configured;

  private final DataFields.Catalog fields;
  private final Set<Visit> visited = new HashSet<>();

  /** The user's classes, each after its parts, and whether they are {@link Place#DECLARED}. */
  private final Map<JavaType, Boolean> classes = new LinkedHashMap<>();

  private final Map<Language, Class<?>> languages = new EnumMap<>(Language.class);
  private final Map<Class<?>, Set<String>> written = new HashMap<>();
  private final Set<Class<?>> records = new HashSet<>();

  /** The types of getters whose values a builder or a delegate reads, perhaps as other types. */
  private final Set<JavaType> onlyWritten = new HashSet<>();

  private final Set<String> shape = new TreeSet<>();
  private final Set<Field> privateFields = new HashSet<>();
  private final Set<String> forbidden = new LinkedHashSet<>();
  private final Set<String> hints = new TreeSet<>();
  private boolean hasPrivateFields;
  private boolean isPlain = true;
  private boolean declaresInsertionOrder;
  private boolean hasUnorderedKeys;

  private final Supplier<ObjectMapper> mapper = CodecSettings.NONE.lazily(this::build);
  private final Supplier<Map<JavaType, Obstacle>> obstacles = CodecSettings.NONE.lazily(this::ask);

  /** What the classes are for. */
  public enum Use {
    /** Events, and other values that are stored or sent. */
    DATA,
    STATES,
    /** Commands, which alone may have {@linkplain ReplyRefs actor references}. */
    COMMANDS,
    /** The same without private classes, which are an actor's messages to itself. */
    ACTOR_COMMANDS,
    /** JSON for clients. */
    RENDERING,
    /** The same, but naming a subtype only if it is permitted or listed. */
    PLAIN_RENDERING
  }

  /** Where a class occurs. Stored data and other nodes rely on these, so they cannot change. */
  private enum Place {
    /** Among properties that are stored as declared. Only these are in the fingerprint. */
    DECLARED,
    /** Within a class that a builder, a module or the like handles. */
    INSIDE,
    /** Within a class with {@code @JsonSerialize}, whose private fields 0.6.0 did not check. */
    UNCHECKED
  }

  /** R8 fails on an enum in {@code Map.entry}. */
  private record Visit(JavaType type, Place place) {}

  /** Walks {@code root} as {@code base} would read it. */
  public static TypeGraph of(ObjectMapper base, JavaType root, Use use, CodecSettings settings) {
    List<Module> more =
        new ArrayList<>(settings.actors() == null ? List.of() : settings.actors().modules());
    TypeGraph graph =
        new TypeGraph(base, root, use, settings, new FoundModules(listOf(more.stream())));
    graph.languages.remove(Language.JAVA);
    graph.languages.forEach((language, user) ->
        FoundModules.find(language.moduleClass, user.getClassLoader()).ifPresent(more::add));
    return graph.languages.isEmpty()
        ? graph
        : new TypeGraph(base, root, use, settings, new FoundModules(more));
  }

  private TypeGraph(
      ObjectMapper base, JavaType root, Use use, CodecSettings settings, FoundModules found) {
    this.use = use;
    this.settings = settings;
    this.found = found;
    List<Module> modules = new ArrayList<>(found.isEmpty() ? List.of() : List.of(found));
    modules.addAll(settings.modules());
    this.conventions = new Conventions(base, modules, found.advice());
    this.configured = modules.isEmpty() ? base : base.copy().registerModules(modules);
    this.fields = DataFields.Catalog.with(modules);
    this.root = modules.isEmpty() ? root : resolved(root);
    try {
      visit(this.root, Place.DECLARED);
    } catch (IllegalArgumentException conflictingAnnotations) {
      forbidden.add(String.valueOf(conflictingAnnotations.getMessage()));
    }
  }

  /** Walks the same root as another mapper would read it. */
  public TypeGraph with(ObjectMapper other) {
    return new TypeGraph(other, root, use, settings, found);
  }

  /** Lets the modules say which classes of a type are collections or references. */
  private JavaType resolved(JavaType type) {
    List<JavaType> arguments = type.getBindings().getTypeParameters();
    return arguments.isEmpty()
        ? configured.constructType(type.isArrayType() ? type : type.getRawClass())
        : configured
            .getTypeFactory()
            .constructParametricType(
                type.getRawClass(),
                arguments.stream().map(this::resolved).toArray(JavaType[]::new));
  }

  /** Returns the root as {@link #mapper} knows it. */
  public JavaType root() {
    return root;
  }

  /** Returns a mapper for the root: the base itself if that suffices. Do not configure it. */
  public ObjectMapper mapper() {
    return mapper.get();
  }

  private ObjectMapper build() {
    return conventions.mapper();
  }

  /** Returns the root's reader. A mapper's check of the end would also fail nested reads. */
  public ObjectReader reader(ObjectMapper with) {
    return with.readerFor(root).with(DeserializationFeature.FAIL_ON_TRAILING_TOKENS);
  }

  /**
   * Returns the root's writer. An interface without properties is written as its implementation.
   */
  public ObjectWriter writer(ObjectMapper with) {
    BeanDescription bean =
        root.isAbstract() && !isPlain ? with.getSerializationConfig().introspect(root) : null;
    return bean != null && bean.findPOJOBuilder() != null && bean.findProperties().isEmpty()
        ? with.writer()
        : with.writerFor(root);
  }

  /** See {@link Conventions#ignoringComputed}. */
  public ObjectMapper stateMapper(boolean writesComputed) {
    return conventions.ignoringComputed(mapper(), writesComputed);
  }

  /** Returns what the mapper takes for the data of each class. */
  public DataFields.Catalog fields() {
    return fields;
  }

  /** Returns what the modules of other languages know about their classes. */
  public AnnotationIntrospector languages() {
    return found.advice();
  }

  /** Returns whether there are fields with data that Jackson does not write by default. */
  public boolean hasPrivateFields() {
    return hasPrivateFields;
  }

  /** Returns whether some of these are written all the same, as parameters of Scala or Kotlin. */
  public boolean writesParameters() {
    return !conventions.components.isEmpty();
  }

  /** Returns those of these fields that a snapshot of an earlier release may lack. */
  public Set<Field> privateFields() {
    return privateFields;
  }

  /** Returns whether a class writes a property that it, or its builder, does not read. */
  public boolean writes(Class<?> reader, String property) {
    return written.getOrDefault(reader, Set.of()).contains(property);
  }

  /** Returns whether all releases give the root's values the same bytes, with all their data. */
  public boolean isPlain() {
    return isPlain && !hasPrivateFields && settings.modules().isEmpty();
  }

  /** Returns whether a class is a known record of a plain root that has no obstacles. */
  public boolean isPlainRecord(Class<?> type) {
    return records.contains(type) && isPlain() && !hasObstacles();
  }

  /** Returns the names that "@type" has, by the names of their classes. */
  public Map<String, String> subtypeNames() {
    Map<String, String> names = new HashMap<>();
    for (NamedType subtype : conventions.subtypes) {
      if (subtype.hasName() && root.isTypeOrSuperTypeOf(subtype.getType())) {
        names.put(subtype.getType().getName(), subtype.getName());
      }
    }
    return names;
  }

  /** Returns the message types of the commands' actor references. */
  public List<JavaType> replies() {
    return listOf(conventions.refs.stream().map(ref -> ref.containedTypeOrUnknown(0)));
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

  /** Returns the classes of optional values: the JDK's, and those that modules know. */
  public List<Class<?>> optionals() {
    return listOf(
        Stream.<Class<?>>concat(
            Stream.of(Optional.class, OptionalInt.class, OptionalLong.class, OptionalDouble.class),
            classes.keySet().stream()
                .filter(JavaType::isReferenceType)
                .map(JavaType::getRawClass)));
  }

  /** Returns the classes that a value of the root can have. */
  public List<JavaType> kinds() {
    List<JavaType> kinds =
        listOf(
            classes.keySet().stream()
                .filter(it -> it.isConcrete() && root.isTypeOrSuperTypeOf(it.getRawClass())));
    return kinds.isEmpty() ? List.of(root) : kinds;
  }

  private Map<JavaType, Obstacle> ask() {
    Map<JavaType, Obstacle> all = new LinkedHashMap<>();
    classes.forEach((type, isDeclared) -> {
      Obstacle obstacle =
          isDeclared || !onlyWritten.contains(type)
              ? Obstacles.of(mapper(), type, moduleAdvice())
              : null;
      if (obstacle != null) {
        all.put(type, obstacle);
      }
    });
    return all;
  }

  /** Returns whether a part of the root cannot be read. */
  public boolean hasObstacles() {
    return !forbidden.isEmpty() || !obstacles.get().isEmpty();
  }

  /**
   * Returns whether no value of the root can be read; if it {@code needsParts}, but with a null.
   */
  public boolean isUnreadable(boolean needsParts) {
    Set<JavaType> rejected = obstacles.get().keySet();
    return kinds().stream()
        .allMatch(kind ->
            rejected.contains(kind)
                || (needsParts
                    && mapper()
                        .getDeserializationConfig()
                        .introspect(kind)
                        .findProperties()
                        .stream()
                        .anyMatch(it ->
                            it.couldDeserialize()
                                && !hasOwnForm(it.getPrimaryMember())
                                && rejected.contains(it.getPrimaryType()))));
  }

  /** Returns what to change so that the root can be read, as the end of a message; or nothing. */
  public String advice() {
    List<String> advice = new ArrayList<>(forbidden);
    // Jackson also rejects the classes around one that it rejects.
    boolean hasDefinition = false;
    for (Obstacle obstacle : obstacles.get().values()) {
      if (!hasDefinition || !obstacle.isOfDefinition()) {
        advice.add(obstacle.message());
      }
      hasDefinition |= obstacle.isOfDefinition();
    }
    return advice.isEmpty() && hints.isEmpty()
        ? ""
        : ". " + String.join(". ", advice.isEmpty() ? hints : new LinkedHashSet<>(advice));
  }

  /**
   * Works like {@link #advice()}, but also knows a library's class that a read failed to create.
   */
  public String advice(IOException failure) {
    String known = advice();
    Class<?> type = failure instanceof MismatchedInputException it ? it.getTargetType() : null;
    return known.isEmpty() && type != null && DataFields.isOfLibrary(type)
        ? (". If no module of its library reads "
                + type.getName()
                + ", write a deserializer for it,")
            + " and give it to the type in a SimpleModule with withModules"
        : known;
  }

  /** Returns the remedy for a class that the application cannot change. */
  public String moduleAdvice() {
    return "give the type a Jackson module for it with withModules"
        + switch (use) {
          case DATA -> ", or a codec with withEvents";
          case STATES -> ", or a codec with withStates(StateCodec)";
          case COMMANDS, ACTOR_COMMANDS, RENDERING, PLAIN_RENDERING -> "";
        };
  }

  /**
   * Refuses a root with a declared part that Jackson has no way to create.
   *
   * @param what names it in the message
   * @throws IllegalArgumentException with the advice
   */
  public TypeGraph requireReadable(String what) {
    if (obstacles.get().entrySet().stream()
        .anyMatch(it ->
            Objects.equals(classes.get(it.getKey()), true) && !it.getValue().isOfDefinition())) {
      throw new IllegalArgumentException(what + " cannot be read" + advice());
    }
    return requireAllowed(what);
  }

  /** Refuses what no serializer may store, such as an actor reference. */
  public TypeGraph requireAllowed(String what) {
    if (!forbidden.isEmpty()) {
      throw new IllegalArgumentException(what + " cannot be read" + advice());
    }
    return requireJackson2(what);
  }

  /** Refuses annotations that look as if they had an effect. */
  public TypeGraph requireJackson2(String what) {
    for (JavaType type : classes.keySet()) {
      String annotation =
          Obstacles.ofJackson3(
              configured.getSerializationConfig().introspectClassAnnotations(type).getClassInfo());
      if (annotation != null) {
        throw new IllegalArgumentException(what + " cannot be used. " + annotation);
      }
    }
    return this;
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

  private void visit(JavaType type, Place place) {
    if (type.isPrimitive() || !visited.add(new Visit(type, place))) {
      return;
    }
    String name = type.getRawClass().getName();
    conventions.needsTime |= name.startsWith("java.time.") || name.startsWith("java.util.Optional");
    declaresInsertionOrder |=
        name.startsWith("java.util.LinkedHash") || name.startsWith("java.util.Sequenced");
    if (type.isMapLikeType() && isTaught(place)) {
      visitKey(type.getKeyType(), place);
    }
    if (type.getRawClass().isEnum() && place == Place.DECLARED) {
      Stream.of(type.getRawClass().getEnumConstants())
          .forEach(one -> shape.add("=" + ((Enum<?>) one).name()));
    }
    if (name.startsWith("java.") || type.isArrayType()) {
      arguments(type).forEach(it -> visit(it, place));
    } else if (!type.isTypeOrSubTypeOf(JsonNode.class)) {
      languages.putIfAbsent(Language.of(type.getRawClass()), type.getRawClass());
      boolean isDeclared = !type.isEnumType() && visitClass(type, place);
      classes.merge(type, isDeclared, Boolean::logicalOr);
      if (type.isRecordType()) {
        records.add(type.getRawClass());
      }
    }
  }

  private static Stream<JavaType> arguments(JavaType type) {
    return Stream.concat(
            type.getBindings().getTypeParameters().stream(),
            Stream.of(type.getKeyType(), type.getContentType()))
        .filter(Objects::nonNull);
  }

  /** Clients rely on the JSON that earlier releases gave the inner parts of a state. */
  private boolean isTaught(Place place) {
    return place == Place.DECLARED || use != Use.PLAIN_RENDERING;
  }

  /** Returns whether the class is stored as it is declared. */
  private boolean visitClass(JavaType type, Place place) {
    BeanDescription bean = configured.getDeserializationConfig().introspect(type);
    boolean hasOwnForm = hasOwnForm(bean);
    Place inside =
        bean.getClassInfo().hasAnnotation(JsonSerialize.class)
            ? Place.UNCHECKED
            : place == Place.DECLARED ? Place.INSIDE : place;
    AnnotatedMember value = bean.findJsonValueAccessor();
    if (value != null) {
      visitMember(value, value.getType(), inside);
      return false;
    }
    boolean isContainer = type.isContainerType() || type.isReferenceType();
    if (isContainer || !isWrittenAsBean(type, hasOwnForm)) {
      if (isContainer || !hasOwnForm) {
        isPlain = false;
        arguments(type).forEach(it -> visit(it, inside));
      }
      return false;
    }
    isPlain &=
        place == Place.DECLARED && !hasOwnForm && !DataFields.isOfLibrary(type.getRawClass());
    JsonDeserializer<?> reader = hasOwnForm || type.isAbstract() ? reader(type) : null;
    if (type.isAbstract() && !hasOwnForm && reader instanceof AbstractDeserializer) {
      visitAbstract(bean, place);
      arguments(type).forEach(it -> visit(it, inside));
    } else {
      visitProperties(bean, reader, hasOwnForm || type.isAbstract() ? inside : place);
    }
    return place == Place.DECLARED && !hasOwnForm;
  }

  private boolean isWrittenAsBean(JavaType type, boolean hasOwnForm) {
    if (!hasOwnForm && conventions.modules.isEmpty()) {
      return true; // asking loads many classes, which a device may never need
    }
    try {
      JsonSerializer<?> writer =
          configured
              .getSerializerFactory()
              .createSerializer(configured.getSerializerProviderInstance(), type);
      return writer instanceof BeanSerializerBase
          || writer instanceof UnknownSerializer
          || writer.getDelegatee() != null;
    } catch (JsonMappingException reportedAsObstacle) {
      return true;
    }
  }

  private @Nullable JsonDeserializer<?> reader(JavaType type) {
    try {
      return Obstacles.reader(configured, type);
    } catch (JsonMappingException | RuntimeException lacksConventions) {
      return null;
    }
  }

  private void visitKey(JavaType key, Place place) {
    if (!key.getRawClass().getName().startsWith("java.")
        && !key.isEnumType()
        && !key.isContainerType()) {
      isPlain &= place == Place.DECLARED;
      hasUnorderedKeys |= !key.isTypeOrSubTypeOf(Comparable.class);
      conventions.addKey(configured.getSerializationConfig().introspect(key));
    }
  }

  private void visitAbstract(BeanDescription bean, Place place) {
    Class<?> type = bean.getBeanClass();
    JsonTypeInfo info = bean.getClassInfo().getAnnotation(JsonTypeInfo.class);
    JsonSubTypes listed = bean.getClassInfo().getAnnotation(JsonSubTypes.class);
    if (ReplyRefs.isRef(type)) {
      forbid(
          place,
          ("An ActorRef cannot be stored, but "
                  + root.getRawClass().getName()
                  + " has an ActorRef<")
              + bean.getType().containedTypeOrUnknown(0).getRawClass().getSimpleName()
              + ">: use it only as a component of a command, and outside collections");
    } else if (info != null
        && (info.use() == JsonTypeInfo.Id.CLASS || info.use() == JsonTypeInfo.Id.MINIMAL_CLASS)) {
      forbid(
          place,
          type.getName() + " would load classes named in its input: use JsonTypeInfo.Id.NAME");
    } else if (info != null && listed != null) {
      Stream.of(listed.value()).forEach(it -> visit(configured.constructType(it.value()), place));
    } else {
      if (Subtypes.declared(type, languages()).isEmpty() && Language.of(type) == Language.JAVA) {
        hints.add(
            ("Only the subtypes of " + type.getName() + " within its top-level class are known:")
                + " for others, make it sealed, or list all in @JsonSubTypes");
      }
      boolean guesses = use != Use.PLAIN_RENDERING || Language.of(type) == Language.SCALA;
      visitSubtypes(bean.getType(), Subtypes.of(bean, languages(), guesses), info == null, place);
    }
  }

  private void forbid(Place place, String reason) {
    (place == Place.DECLARED ? forbidden : hints).add(reason);
  }

  private void visitSubtypes(JavaType type, List<Class<?>> leaves, boolean needsTag, Place place) {
    boolean isTaught = isTaught(place) || Language.of(type.getRawClass()) == Language.SCALA;
    Map<String, Class<?>> byName = new HashMap<>();
    for (Class<?> leaf : leaves) {
      if (needsTag && isTaught) {
        conventions.tagged.add(type.getRawClass());
      }
      if (use == Use.ACTOR_COMMANDS
          && type.equals(root)
          && Modifier.isPrivate(leaf.getModifiers())) {
        continue;
      }
      Class<?> stored = Subtypes.implementation(leaf);
      Class<?> other = byName.put(nameOf(leaf), leaf);
      if (needsTag && other != null) {
        // Left unnamed, so that one is never read as the other.
        forbid(
            place,
            (other.getName() + " and " + leaf.getName())
                + " have the same name: annotate one with @JsonTypeName");
      } else if (isTaught) {
        conventions.subtypes.add(new NamedType(stored, needsTag ? nameOf(leaf) : null));
      }
      if (place == Place.DECLARED) {
        shape.add("@" + nameOf(leaf));
      }
      visit(configured.getTypeFactory().constructSpecializedType(type, stored, true), place);
    }
  }

  /** Visits a class; {@code reader} is given unless Jackson is known to read it as declared. */
  private void visitProperties(
      BeanDescription bean, @Nullable JsonDeserializer<?> reader, Place place) {
    Class<?> type = bean.getBeanClass();
    Set<String> names = new TreeSet<>();
    BeanDeserializerBase built = reader instanceof BeanDeserializerBase it ? it : null;
    for (BeanPropertyDefinition property : bean.findProperties()) {
      names.add(property.getName());
      AnnotatedMember member = property.getPrimaryMember();
      if ((use == Use.COMMANDS || use == Use.ACTOR_COMMANDS)
          && ReplyRefs.isRef(property.getRawPrimaryType())) {
        conventions.refs.add(property.getPrimaryType());
      } else if (property.couldDeserialize() || property.hasField()) {
        visitMember(member, property.getPrimaryType(), place);
      } else if (member != null) {
        if (place != Place.DECLARED) {
          visitMember(member, property.getPrimaryType(), place);
        }
        if (!bean.getClassInfo().hasAnnotation(JsonIgnoreProperties.class)
            && (reader == null || (built != null && isComputed(built, property)))) {
          conventions.computed.computeIfAbsent(type, it -> new ArrayList<>()).add(property);
        }
      }
    }
    if (place == Place.DECLARED) {
      shape.add(names.toString());
    }
    if (built != null) {
      visitReader(bean, built, place);
    }
    visitFields(bean, place);
  }

  private static boolean isComputed(BeanDeserializerBase reader, BeanPropertyDefinition getter) {
    return !reader.getValueInstantiator().canCreateUsingDelegate()
        && !reader.hasProperty(getter.getName());
  }

  /** Follows a class to the one that implements it, and to its builder or its delegate. */
  private void visitReader(BeanDescription bean, BeanDeserializerBase reader, Place place) {
    JavaType delegate =
        reader.getValueInstantiator().getDelegateType(configured.getDeserializationConfig());
    if (delegate != null || bean.findPOJOBuilder() != null) {
      bean.findProperties().forEach(it -> onlyWritten.add(it.getPrimaryType()));
    }
    JavaType built = bean.getType().isAbstract() ? implementation(bean, reader) : bean.getType();
    Set<String> names = new HashSet<>();
    configured
        .getSerializationConfig()
        .introspect(built)
        .findProperties()
        .forEach(it -> names.add(it.getName()));
    written
        .computeIfAbsent(
            (delegate == null ? reader.getValueType() : delegate).getRawClass(),
            it -> new HashSet<>())
        .addAll(names);
    reader.properties().forEachRemaining(it -> visitMember(it.getMember(), it.getType(), place));
    if (built != bean.getType()) {
      visit(built, place);
    }
  }

  private JavaType implementation(BeanDescription bean, BeanDeserializerBase reader) {
    if (bean.findPOJOBuilder() == null) {
      return reader.getValueType();
    }
    AnnotatedMethod build =
        configured
            .getDeserializationConfig()
            .introspectForBuilder(reader.getValueType(), bean)
            .findMethod("build", null);
    return build == null ? bean.getType() : build.getType();
  }

  private void visitMember(@Nullable Annotated member, JavaType type, Place place) {
    if (member != null && !member.hasAnnotation(JsonTypeInfo.class)) {
      if (!hasOwnForm(member)) {
        visit(type, place);
      } else if (!DataFields.choosesForm(member)) {
        visit(readAs(member, type), place == Place.DECLARED ? Place.INSIDE : place);
      }
    }
  }

  private JavaType readAs(Annotated member, JavaType declared) {
    DeserializationConfig config = configured.getDeserializationConfig();
    try {
      return config.getAnnotationIntrospector().refineDeserializationType(config, member, declared);
    } catch (JsonMappingException reportedAsObstacle) {
      return declared;
    }
  }

  private void visitFields(BeanDescription bean, Place place) {
    Class<?> type = bean.getBeanClass();
    DataFields data = fields.of(type);
    hasPrivateFields |= !data.hidden().isEmpty() || !data.unstorable().isEmpty();
    if (place != Place.INSIDE) {
      privateFields.addAll(DataFields.of(type).hidden());
      privateFields.addAll(DataFields.of(type).unstorable());
    }
    List<String> parameters = conventions.addClass(bean);
    // These are always written, so that a default value never stands for one.
    boolean writesParameters =
        Language.isCaseClass(type)
            || (Language.of(type) != Language.JAVA && use.compareTo(Use.RENDERING) < 0);
    for (AnnotatedField field : bean.getClassInfo().fields()) {
      if (data.unwritten().contains(field.getAnnotated())) {
        languages.putIfAbsent(Language.of(field.getRawType()), field.getRawType());
        if (writesParameters && parameters.contains(field.getName())) {
          isPlain = false;
          conventions.components.add(field.getAnnotated());
          if (ReplyRefs.isRef(field.getRawType()) && use != Use.DATA && use != Use.STATES) {
            conventions.refs.add(field.getType());
          } else {
            visit(field.getType(), place == Place.DECLARED ? Place.INSIDE : place);
          }
        }
      }
    }
  }
}
