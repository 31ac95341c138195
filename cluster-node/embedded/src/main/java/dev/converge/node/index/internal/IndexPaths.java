package dev.converge.node.index.internal;

import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import com.fasterxml.jackson.databind.BeanDescription;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.introspect.BeanPropertyDefinition;
import dev.converge.entity.internal.TypeCodecs.EntityClasses;
import dev.converge.entity.internal.types.TypeGraph;
import dev.converge.node.config.internal.IndexColumn;
import dev.converge.node.entity.HostedType;
import dev.converge.node.types.GuardedType;
import dev.converge.pekko.EntityType;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Finds the paths of an index that no state has, because such an index would silently match
 * nothing. It accepts whatever it cannot rule out, such as a path into a map or a custom
 * serializer.
 */
final class IndexPaths {

  private static final ObjectMapper MAPPER = new ObjectMapper();

  private IndexPaths() {}

  /**
   * Checks the paths of an index.
   *
   * @param served defines the type's JSON; null if that is derived from the state's class
   * @throws IllegalArgumentException if a path is impossible for that class
   */
  static void check(
      EntityType<?, ?, ?> type,
      @Nullable HostedType<?, ?, ?> served,
      String name,
      List<String> paths,
      Consumer<String> warnings) {
    for (String path : paths) {
      List<String> steps = IndexColumn.parse(path).steps();
      String setting = "converge.indexes.%s.%s has the path %s".formatted(type.name(), name, path);
      if (served == null || GuardedType.isDerived(served)) {
        Optional<String> mistake = stateClass(type).flatMap(state -> mistake(state, steps));
        if (mistake.isPresent()) {
          throw new IllegalArgumentException(
              setting + ", but " + mistake.get() + "; correct the path, or remove the index");
        }
      } else {
        // A schema that was written by hand can be incomplete, so it proves nothing.
        JsonNode fields = served.stateSchema().path("properties");
        if (!fields.isEmpty() && !fields.has(steps.get(0))) {
          warnings.accept(
              setting + ", which the schema of the state lacks; the index may match nothing");
        }
      }
    }
  }

  private static Optional<JavaType> stateClass(EntityType<?, ?, ?> type) {
    try {
      return Optional.of(EntityClasses.of(type).states());
    } catch (RuntimeException e) {
      return Optional.empty(); // the entity is generic, or its factory rejects a made-up id
    }
  }

  /** Returns why no value of a type has a string, number or boolean at the rest of a path. */
  static Optional<String> mistake(JavaType type, List<String> steps) {
    Class<?> raw = type.getRawClass();
    if (raw == Optional.class) {
      return mistake(type.containedTypeOrUnknown(0), steps);
    }
    if (type.isArrayType() || type.isCollectionLikeType()) {
      return mistake(type.getContentType(), steps);
    }
    if (type.isMapLikeType() && !steps.isEmpty()) {
      return mistake(type.getContentType(), steps.subList(1, steps.size()));
    }
    if (raw.isPrimitive() || raw == String.class || Number.class.isAssignableFrom(raw)) {
      return steps.stream().findFirst().map(step -> raw.getSimpleName() + " has no field " + step);
    }
    BeanDescription bean = MAPPER.getSerializationConfig().introspect(type);
    if (TypeGraph.hasOwnForm(bean) || bean.findAnyGetter() != null) {
      return Optional.empty();
    }
    if (raw.isSealed()) {
      List<Optional<String>> all =
          Stream.of(raw.getPermittedSubclasses())
              .map(one -> mistake(MAPPER.constructType(one), steps))
              .toList();
      return all.stream().allMatch(Optional::isPresent) ? all.get(0) : Optional.empty();
    }
    return raw.isRecord() ? mistakeInRecord(bean, steps) : Optional.empty();
  }

  private static Optional<String> mistakeInRecord(BeanDescription bean, List<String> steps) {
    if (bean.getClassInfo().hasAnnotation(JsonTypeInfo.class)
        || bean.getClassInfo().hasAnnotation(JsonFormat.class)
        || (!steps.isEmpty() && steps.get(0).startsWith("@"))) {
      return Optional.empty(); // these add a field, or change the shape
    }
    Map<String, BeanPropertyDefinition> fields = new TreeMap<>();
    for (BeanPropertyDefinition field : bean.findProperties()) {
      if (field.getAccessor() != null) {
        if (field.getAccessor().hasAnnotation(JsonUnwrapped.class)) {
          return Optional.empty();
        }
        fields.put(field.getName(), field);
      }
    }
    BeanPropertyDefinition next = steps.isEmpty() ? null : fields.get(steps.get(0));
    if (next == null) {
      String what = steps.isEmpty() ? " is an object with" : " has only";
      return Optional.of(
          bean.getBeanClass().getSimpleName() + what + " the fields " + fields.keySet());
    }
    return TypeGraph.hasOwnForm(next.getAccessor())
            || next.getAccessor().hasAnnotation(JsonTypeInfo.class)
        ? Optional.empty()
        : mistake(next.getPrimaryType(), steps.subList(1, steps.size()));
  }
}
