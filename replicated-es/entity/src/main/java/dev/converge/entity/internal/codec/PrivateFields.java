package dev.converge.entity.internal.codec;

import com.fasterxml.jackson.databind.AnnotationIntrospector;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.ObjectReader;
import com.fasterxml.jackson.databind.PropertyName;
import com.fasterxml.jackson.databind.exc.InvalidDefinitionException;
import com.fasterxml.jackson.databind.introspect.Annotated;
import com.fasterxml.jackson.databind.introspect.NopAnnotationIntrospector;
import dev.converge.entity.internal.value.DataFields;
import java.io.IOException;
import java.lang.reflect.Field;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Makes Jackson store fields that have no getter. Codecs use this only for a value that would
 * otherwise lose information, so that all others keep the bytes that earlier versions wrote and
 * read, and fields that a constructor computes stay out of the journal.
 */
public final class PrivateFields extends NopAnnotationIntrospector {
  private static final long serialVersionUID = 1L;

  private final transient DataFields.Catalog catalog;

  private PrivateFields(DataFields.Catalog catalog) {
    this.catalog = catalog;
  }

  public static ObjectMapper addedTo(ObjectMapper base, DataFields.Catalog catalog) {
    return base.copy()
        .setAnnotationIntrospector(
            AnnotationIntrospector.pair(
                base.getSerializationConfig().getAnnotationIntrospector(),
                new PrivateFields(catalog)));
  }

  /** Omits lazy values, which any reader may fill at any time. Earlier releases wrote them. */
  @Override
  public @Nullable PropertyName findNameForSerialization(Annotated member) {
    return member.getAnnotated() instanceof Field field
            && catalog.of(field.getDeclaringClass()).compared().contains(field)
        ? findNameForDeserialization(member)
        : null;
  }

  @Override
  public @Nullable PropertyName findNameForDeserialization(Annotated member) {
    return member.getAnnotated() instanceof Field field
            && catalog.of(field.getDeclaringClass()).hidden().contains(field)
        ? PropertyName.USE_DEFAULT
        : null;
  }

  /** Reads with private fields, unless Jackson cannot handle one, which then was never stored. */
  @SuppressWarnings("TypeParameterUnusedInFormals") // as ObjectReader.readValue
  static <T> @Nullable T read(byte[] bytes, ObjectReader with, Supplier<ObjectReader> without)
      throws IOException {
    try {
      return with.readValue(bytes);
    } catch (InvalidDefinitionException e) {
      return without.get().readValue(bytes);
    }
  }

  /** Describes a loss in a class that a module handles. */
  static String lossBy(String serializer, String what, String difference) {
    return (what + " would lose information: " + difference + " is decoded as another value.")
        + (" A module writes it with "
            + serializer
            + ", so make that serializer and its deserializer")
        + " keep the field. If it is only a cache, mark it transient, or @JsonIgnore in a mix-in";
  }

  /** Describes a loss, with the remedies for those that are tolerated, or for the others. */
  static String loss(String what, String difference, boolean isTolerated) {
    return (what + " would lose information: " + difference + " is decoded as another value.")
        + (isTolerated
            ? " A null can come back as an empty value, a collection comes back as a plain one, and"
                + " a private field that Jackson cannot store is left out, as is what a custom format omits. Use an empty value"
                + " instead of null, and the exact class of a collection; mark a field that holds"
                + " no data transient"
            : " Declare its exact class or a sealed type instead of Object, an interface or a superclass, and check for a"
                + " sorted collection with a comparator, an object that occurs twice, a view of another"
                + " field, a class that Jackson cannot store, or a constructor that modifies its"
                + " arguments. If the field is only a cache, mark it transient. For a library's class, give the type its Jackson module with withModules");
  }
}
