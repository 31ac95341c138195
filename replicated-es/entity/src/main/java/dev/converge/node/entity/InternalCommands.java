package dev.converge.node.entity;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.databind.BeanDescription;
import com.fasterxml.jackson.databind.DeserializationConfig;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.deser.BeanDeserializerModifier;
import java.io.IOException;
import java.util.function.Predicate;

/** Keeps a mapper from reading an internal command that is nested in another, such as a batch. */
@SuppressWarnings("serial") // a mapper is never serialized
final class InternalCommands extends BeanDeserializerModifier {
  private final Predicate<Class<?>> isInternal;

  InternalCommands(Predicate<Class<?>> isInternal) {
    this.isInternal = isInternal;
  }

  @Override
  public JsonDeserializer<?> modifyDeserializer(
      DeserializationConfig config, BeanDescription bean, JsonDeserializer<?> deserializer) {
    // An abstract type only dispatches to the deserializers of its subtypes.
    boolean isRejected = !bean.getType().isAbstract() && isInternal.test(bean.getBeanClass());
    return isRejected ? new Rejecting() : deserializer;
  }

  private static final class Rejecting extends JsonDeserializer<Object> {
    @Override
    public Object deserialize(JsonParser parser, DeserializationContext context)
        throws IOException {
      throw JsonMappingException.from(parser, "it is an internal command; remove it");
    }
  }
}
