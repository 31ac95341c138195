package dev.converge.entity.internal.types;

import static dev.converge.crdt.internal.Backports.listOf;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.databind.AnnotationIntrospector;
import com.fasterxml.jackson.databind.BeanDescription;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.PropertyName;
import com.fasterxml.jackson.databind.cfg.MapperConfig;
import com.fasterxml.jackson.databind.introspect.Annotated;
import com.fasterxml.jackson.databind.introspect.AnnotatedMember;
import com.fasterxml.jackson.databind.introspect.AnnotatedParameter;
import com.fasterxml.jackson.databind.introspect.AnnotatedWithParams;
import com.fasterxml.jackson.databind.introspect.NopAnnotationIntrospector;
import java.lang.reflect.Executable;
import java.lang.reflect.Field;
import java.lang.reflect.Parameter;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Lets Jackson call constructors by the names of their parameters. Jackson's own module for that
 * would also change how some classes are read that already have stored data.
 */
final class Constructors extends NopAnnotationIntrospector {
  private static final long serialVersionUID = 1L;

  private final Map<Executable, List<String>> chosen;
  private final Set<Field> components;
  private final AnnotationIntrospector advice;

  /** A constructor or a factory method, with the names of its parameters. */
  record Creator(Executable code, List<String> names) {}

  /** Creates an introspector that also writes {@code components}, which have no getters. */
  Constructors(
      Map<Executable, List<String>> chosen, Set<Field> components, AnnotationIntrospector advice) {
    this.advice = advice;
    this.chosen = chosen;
    this.components = components;
  }

  /**
   * Returns the creator that needs this: the annotated one, or else the longest constructor of a
   * class without a default one.
   *
   * @param advice knows names that the compiler has recorded only for its own language
   */
  static Optional<Creator> of(BeanDescription bean, AnnotationIntrospector advice) {
    List<AnnotatedWithParams> all = new ArrayList<>(bean.getConstructors());
    bean.getFactoryMethods().stream()
        .filter(it -> it.hasAnnotation(JsonCreator.class) && it.getParameterCount() > 0)
        .forEach(all::add);
    if (all.stream().anyMatch(Constructors::isAnnotated) || bean.findDefaultConstructor() != null) {
      all.removeIf(each -> !each.hasAnnotation(JsonCreator.class));
    }
    if (bean.isRecordType() || bean.isNonStaticInnerClass()) {
      return Optional.empty();
    }
    return all.stream()
        .map(each -> withImplicitNames(each, bean, advice))
        .filter(each -> !each.names().isEmpty())
        .max(
            Comparator.<Creator>comparingInt(it -> it.names().size())
                .thenComparing(it -> it.code().toString()));
  }

  private static boolean isAnnotated(AnnotatedWithParams creator) {
    return creator.hasAnnotation(JsonCreator.class)
        || creator.getParameter(0).hasAnnotation(JsonProperty.class)
        || Stream.of(creator.getAnnotated().getAnnotations())
            .anyMatch(
                it -> it.annotationType().getName().equals("java.beans.ConstructorProperties"));
  }

  /** Returns no names unless it is right to call the creator by them. */
  private static Creator withImplicitNames(
      AnnotatedWithParams each, BeanDescription bean, AnnotationIntrospector advice) {
    Executable code = (Executable) each.getMember();
    JsonCreator creator = each.getAnnotation(JsonCreator.class);
    JsonCreator.Mode mode = creator == null ? JsonCreator.Mode.DEFAULT : creator.mode();
    Set<String> fields = new HashSet<>();
    bean.getClassInfo().fields().forEach(field -> fields.add(field.getName()));
    // Other constructors compute the fields, or take the whole object as one parameter.
    boolean takesFields = mode == JsonCreator.Mode.DEFAULT && bean.findAnyGetter() == null;
    boolean needsNames = false;
    List<String> names = new ArrayList<>();
    for (Parameter parameter : code.getParameters()) {
      String name =
          parameter.isNamePresent()
              ? parameter.getName()
              : advice.findImplicitPropertyName(each.getParameter(names.size()));
      if (name == null) {
        return new Creator(code, List.of());
      }
      boolean isNamed = parameter.isAnnotationPresent(JsonProperty.class);
      takesFields &= isNamed || fields.contains(name);
      needsNames |= !isNamed;
      names.add(name);
    }
    boolean isChosen = needsNames && (takesFields || mode == JsonCreator.Mode.PROPERTIES);
    return new Creator(code, isChosen ? listOf(names.stream()) : List.of());
  }

  @Override
  public JsonCreator.@Nullable Mode findCreatorAnnotation(
      MapperConfig<?> config, Annotated member) {
    return member.getAnnotated() instanceof Executable it && chosen.containsKey(it)
        ? JsonCreator.Mode.PROPERTIES
        : null;
  }

  @Override
  public @Nullable String findImplicitPropertyName(AnnotatedMember member) {
    List<String> names = member.getMember() instanceof Executable it ? chosen.get(it) : null;
    return names != null && member instanceof AnnotatedParameter parameter
        ? names.get(parameter.getIndex())
        : null;
  }

  @Override
  public @Nullable PropertyName findNameForSerialization(Annotated member) {
    return member.getAnnotated() instanceof Field field
            && components.contains(field)
            && !member.hasAnnotation(JsonProperty.class)
        ? PropertyName.USE_DEFAULT
        : null;
  }

  /** Kotlin's module calls a constructor with value classes, where the JVM has their content. */
  @Override
  public JavaType refineDeserializationType(MapperConfig<?> config, Annotated member, JavaType type)
      throws JsonMappingException {
    return member instanceof AnnotatedParameter
        ? advice.refineDeserializationType(config, member, type)
        : type;
  }
}
