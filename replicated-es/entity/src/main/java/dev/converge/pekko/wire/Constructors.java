package dev.converge.pekko.wire;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.databind.BeanDescription;
import com.fasterxml.jackson.databind.cfg.MapperConfig;
import com.fasterxml.jackson.databind.introspect.Annotated;
import com.fasterxml.jackson.databind.introspect.AnnotatedConstructor;
import com.fasterxml.jackson.databind.introspect.AnnotatedMember;
import com.fasterxml.jackson.databind.introspect.AnnotatedParameter;
import com.fasterxml.jackson.databind.introspect.NopAnnotationIntrospector;
import java.lang.reflect.Constructor;
import java.lang.reflect.Parameter;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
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

  private final Set<Constructor<?>> chosen;

  Constructors(Set<Constructor<?>> chosen) {
    this.chosen = chosen;
  }

  /**
   * Returns the constructor that needs this: the annotated one, or else the longest of a class
   * without a default one.
   */
  static Optional<Constructor<?>> of(BeanDescription bean) {
    List<AnnotatedConstructor> all = new ArrayList<>(bean.getConstructors());
    if (all.stream().anyMatch(Constructors::isAnnotated) || bean.findDefaultConstructor() != null) {
      all.removeIf(each -> !each.hasAnnotation(JsonCreator.class));
    }
    if (bean.isRecordType() || bean.isNonStaticInnerClass()) {
      return Optional.empty();
    }
    return all.stream()
        .filter(each -> hasOnlyImplicitNames(each, bean))
        .<Constructor<?>>map(AnnotatedConstructor::getAnnotated)
        .max(
            Comparator.<Constructor<?>>comparingInt(it -> it.getParameterTypes().length)
                .thenComparing(Object::toString));
  }

  private static boolean isAnnotated(AnnotatedConstructor constructor) {
    return constructor.hasAnnotation(JsonCreator.class)
        || constructor.getParameter(0).hasAnnotation(JsonProperty.class)
        || Stream.of(constructor.getAnnotated().getAnnotations())
            .anyMatch(
                it -> it.annotationType().getName().equals("java.beans.ConstructorProperties"));
  }

  private static boolean hasOnlyImplicitNames(
      AnnotatedConstructor constructor, BeanDescription bean) {
    JsonCreator creator = constructor.getAnnotation(JsonCreator.class);
    JsonCreator.Mode mode = creator == null ? JsonCreator.Mode.DEFAULT : creator.mode();
    Parameter[] parameters = constructor.getAnnotated().getParameters();
    Set<String> fields = new HashSet<>();
    bean.getClassInfo().fields().forEach(field -> fields.add(field.getName()));
    // Other constructors compute the fields, or take the whole object as one parameter.
    boolean takesFields =
        bean.findAnyGetter() == null
            && Stream.of(parameters)
                .allMatch(
                    it ->
                        fields.contains(it.getName())
                            || it.isAnnotationPresent(JsonProperty.class));
    return (mode == JsonCreator.Mode.PROPERTIES
            || (mode == JsonCreator.Mode.DEFAULT && takesFields))
        && parameters[0].isNamePresent()
        && !Stream.of(parameters).allMatch(it -> it.isAnnotationPresent(JsonProperty.class));
  }

  @Override
  public JsonCreator.@Nullable Mode findCreatorAnnotation(
      MapperConfig<?> config, Annotated member) {
    return member.getAnnotated() instanceof Constructor<?> it && chosen.contains(it)
        ? JsonCreator.Mode.PROPERTIES
        : null;
  }

  @Override
  public @Nullable String findImplicitPropertyName(AnnotatedMember member) {
    return member instanceof AnnotatedParameter parameter
            && parameter.getMember() instanceof Constructor<?> it
            && chosen.contains(it)
        ? it.getParameters()[parameter.getIndex()].getName()
        : null;
  }
}
