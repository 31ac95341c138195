package dev.converge.entity.internal.types;

import com.fasterxml.jackson.annotation.JsonSetter;
import com.fasterxml.jackson.annotation.Nulls;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.databind.BeanDescription;
import com.fasterxml.jackson.databind.BeanProperty;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.JsonSerializer;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.SerializationConfig;
import com.fasterxml.jackson.databind.SerializerProvider;
import com.fasterxml.jackson.databind.deser.ContextualDeserializer;
import com.fasterxml.jackson.databind.module.SimpleModule;
import com.fasterxml.jackson.databind.ser.BeanPropertyWriter;
import com.fasterxml.jackson.databind.ser.BeanSerializerModifier;
import java.io.IOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The components of commands that are a Pekko {@code ActorRef}. They are not part of a command's
 * JSON, and a decoded command has a stand-in: one that discards its messages or, between workers,
 * one that records them for the sender. The class is known only by name, because this module does
 * not depend on Pekko. Thread-safe.
 */
public final class ReplyRefs {
  private static final String ACTOR_REF = "org.apache.pekko.actor.typed.ActorRef";

  /**
   * The key of a Jackson attribute: for a writer the list that collects each {@link Address}, and
   * for a reader the {@link Recorder}. Without it, references are left out.
   */
  public static final Object ATTRIBUTE = ReplyRefs.class;

  private ReplyRefs() {}

  /** A sender's reference, and the declared type of its messages. */
  public record Address(Object ref, JavaType messages) {}

  /** The recipient of the messages to the stand-ins of one command. */
  @FunctionalInterface
  public interface Recorder {
    /** Records a message for the sender's {@link Address} with the index {@code address}. */
    void record(int address, JavaType messages, Object message);
  }

  /** Returns whether a class is Pekko's typed {@code ActorRef}. */
  public static boolean isRef(Class<?> type) {
    return type.getName().equals(ACTOR_REF);
  }

  /** Returns a stand-in that discards its messages. */
  public static <T> T none(Class<T> actorRef) {
    return standIn(actorRef, null);
  }

  /** Returns whether nobody receives the messages to a reference. */
  public static boolean isNone(@Nullable Object ref) {
    return ref == null
        || (ref instanceof Proxy
            && Proxy.getInvocationHandler(ref) instanceof StandIn standIn
            && standIn.recipient() == null);
  }

  @SuppressWarnings("unchecked") // the reader returns instances of that class
  static void addTo(ObjectMapper mapper, Class<?> actorRef) {
    SimpleModule module = new SimpleModule("converge-reply-refs");
    module.addDeserializer((Class<Object>) actorRef, new RefReader(mapper.constructType(actorRef)));
    module.setSerializerModifier(new RefWriters());
    mapper.registerModule(module);
    mapper.configOverride(actorRef).setSetterInfo(JsonSetter.Value.forValueNulls(Nulls.AS_EMPTY));
  }

  private static <T> T standIn(Class<T> actorRef, @Nullable Consumer<Object> recipient) {
    return actorRef.cast(
        Proxy.newProxyInstance(
            actorRef.getClassLoader(), new Class<?>[] {actorRef}, new StandIn(recipient)));
  }

  private record StandIn(@Nullable Consumer<Object> recipient) implements InvocationHandler {
    @Override
    public @Nullable Object invoke(Object proxy, Method method, Object[] arguments) {
      return switch (method.getName()) {
        case "tell" -> {
          if (recipient != null) {
            recipient.accept(arguments[0]);
          }
          yield null;
        }
        case "narrow", "unsafeUpcast" -> proxy;
        case "equals" -> proxy == arguments[0] || (isNone(proxy) && isNone(arguments[0]));
        case "hashCode" -> System.identityHashCode(recipient);
        case "toString" -> recipient == null ? "noReply" : "replyTo";
        default ->
            throw new UnsupportedOperationException(
                "the ActorRef of a command from another process supports only tell, not "
                    + method.getName());
      };
    }
  }

  @SuppressWarnings("serial") // a mapper is never serialized
  private static final class RefWriters extends BeanSerializerModifier {
    @Override
    public List<BeanPropertyWriter> changeProperties(
        SerializationConfig config, BeanDescription bean, List<BeanPropertyWriter> properties) {
      for (BeanPropertyWriter property : properties) {
        if (isRef(property.getType().getRawClass()) && !property.hasSerializer()) {
          property.assignSerializer(new RefWriter(property.getType().containedTypeOrUnknown(0)));
        }
      }
      return properties;
    }
  }

  private static final class RefWriter extends JsonSerializer<Object> {
    private final JavaType messages;

    RefWriter(JavaType messages) {
      this.messages = messages;
    }

    @Override
    public void serialize(Object ref, JsonGenerator out, SerializerProvider provider)
        throws IOException {
      @SuppressWarnings("unchecked") // see ATTRIBUTE
      List<Address> exported = (List<Address>) provider.getAttribute(ATTRIBUTE);
      if (exported == null || isNone(ref)) {
        out.writeNull();
      } else {
        out.writeNumber(exported.size());
        exported.add(new Address(ref, messages));
      }
    }
  }

  private static final class RefReader extends JsonDeserializer<Object>
      implements ContextualDeserializer {
    private final JavaType type;
    private final Object none;

    RefReader(JavaType type) {
      this.type = type;
      this.none = none(type.getRawClass());
    }

    @Override
    public JsonDeserializer<?> createContextual(
        DeserializationContext context, @Nullable BeanProperty property) {
      return property == null ? this : new RefReader(property.getType());
    }

    @Override
    public Object deserialize(JsonParser in, DeserializationContext context) throws IOException {
      Recorder recorder = (Recorder) context.getAttribute(ATTRIBUTE);
      if (recorder == null) {
        in.skipChildren();
        return none;
      }
      int address = in.getIntValue();
      JavaType messages = type.containedTypeOrUnknown(0);
      return standIn(type.getRawClass(), message -> recorder.record(address, messages, message));
    }

    @Override
    public Object getNullValue(DeserializationContext context) {
      return none;
    }
  }
}
