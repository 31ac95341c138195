package dev.converge.entity.internal.types;

import java.lang.annotation.Annotation;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The language of a class. Those besides Java are known only by name, as they are optional. */
public enum Language {
  JAVA(
      "",
      "make it sealed, or list them in @JsonSubTypes",
      "make it a record, compile it with -parameters, or annotate a constructor with @JsonCreator"
          + " and its parameters with @JsonProperty"),
  SCALA(
      "com.fasterxml.jackson.module.scala.DefaultScalaModule",
      "declare them in its companion object, or list them in @JsonSubTypes",
      "make it a case class that is not declared within another class"),
  KOTLIN(
      "com.fasterxml.jackson.module.kotlin.KotlinModule",
      "make it sealed and add jackson-module-kotlin, or list them in @JsonSubTypes",
      "declare its properties in its primary constructor, and add jackson-module-kotlin or compile"
          + " with -java-parameters");

  final String moduleClass;
  final String subtypesAdvice;
  final String constructorAdvice;

  Language(String moduleClass, String subtypesAdvice, String constructorAdvice) {
    this.moduleClass = moduleClass;
    this.subtypesAdvice = subtypesAdvice;
    this.constructorAdvice = constructorAdvice;
  }

  public static Language of(Class<?> type) {
    if (type.getName().startsWith("kotlin.") || annotation(type, "kotlin.Metadata") != null) {
      return KOTLIN;
    } else if (type.getName().startsWith("scala.")
        || isCaseClass(type)
        || annotation(type, ScalaSignature.ANNOTATION) != null) {
      return SCALA;
    }
    return type.getEnclosingClass() == null ? JAVA : of(type.getEnclosingClass());
  }

  /** Returns whether a class is one of Scala's case classes or objects. */
  public static boolean isCaseClass(@Nullable Class<?> type) {
    return type != null
        && (type.getName().equals("scala.Product")
            || isCaseClass(type.getSuperclass())
            || Stream.of(type.getInterfaces()).anyMatch(Language::isCaseClass));
  }

  static @Nullable Annotation annotation(Class<?> type, String name) {
    return Stream.of(type.getDeclaredAnnotations())
        .filter(it -> it.annotationType().getName().equals(name))
        .findAny()
        .orElse(null);
  }
}
