package dev.converge.entity.internal.codec;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.databind.BeanDescription;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.ObjectReader;
import com.fasterxml.jackson.databind.ObjectWriter;
import com.fasterxml.jackson.databind.cfg.MapperConfig;
import com.fasterxml.jackson.databind.deser.DeserializationProblemHandler;
import com.fasterxml.jackson.databind.introspect.Annotated;
import com.fasterxml.jackson.databind.introspect.JacksonAnnotationIntrospector;
import com.fasterxml.jackson.databind.module.SimpleModule;
import com.fasterxml.jackson.dataformat.cbor.databind.CBORMapper;
import dev.converge.entity.internal.types.CodecSettings;
import dev.converge.entity.internal.types.ReplyRefs;
import dev.converge.entity.internal.types.TypeGraph;
import dev.converge.entity.internal.types.WireException;
import dev.converge.entity.internal.value.Differences;
import java.io.IOException;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** A user's events as CBOR. */
public abstract class Cbor<E> {
  public static final ObjectMapper MAPPER =
      CBORMapper.builder()
          .enable(DeserializationFeature.FAIL_ON_NULL_FOR_PRIMITIVES)
          .enable(DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS)
          .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
          .annotationIntrospector(new NoBlanketIgnoring())
          // The order of a HashSet can differ between JVMs; that of the stored bytes cannot.
          .addModule(
              new SimpleModule("converge-set-order")
                  .addAbstractTypeMapping(Set.class, LinkedHashSet.class))
          .build();

  private static final String SKIPPED = "converge-skipped";

  private final JavaType type;

  private final CodecSettings settings;
  private final BoundSerializers bound;

  /** Created on first use: a device has built-in types that it may never use. */
  private final Supplier<TypeGraph> graph;

  private final Supplier<Forms> forms;

  /**
   * The ways to write and read.
   *
   * @param complete with {@link PrivateFields}; null if the classes have none
   */
  private record Forms(
      ObjectWriter writer,
      ObjectReader plain,
      @Nullable ObjectWriter complete,
      ObjectReader reader) {}

  public Cbor(JavaType type, TypeGraph.Use use, CodecSettings settings) {
    this.type = type;

    this.settings = settings;
    this.bound = new BoundSerializers(use == TypeGraph.Use.DATA ? settings.actors() : null, type);
    this.graph = settings.lazily(() -> TypeGraph.of(MAPPER, type, use, settings));
    this.forms = settings.lazily(this::createForms);
  }

  private Forms createForms() {
    TypeGraph plain = graph();
    TypeGraph all =
        plain.hasPrivateFields()
            ? plain.with(PrivateFields.addedTo(MAPPER, plain.fields()))
            : plain;

    ObjectReader reader =
        plain.reader(plain.mapper()).withHandler(new SkippedProperties(plain, plain));
    return new Forms(
        plain.writer(plain.mapper()),
        reader,
        all == plain ? null : all.writer(all.mapper()),
        all == plain
            ? reader
            : all.reader(all.mapper()).withHandler(new SkippedProperties(all, plain)));
  }

  public JavaType type() {
    return type;
  }

  public CodecSettings settings() {
    return settings;
  }

  public TypeGraph graph() {
    return graph.get();
  }

  private ObjectWriter writer() {
    return forms.get().writer();
  }

  /** See {@link TypeGraph#replies}. */
  public List<JavaType> replies() {
    return graph().replies();
  }

  /** See {@link TypeGraph#subtypeNames}. */
  public Map<String, String> subtypeNames() {
    return graph().subtypeNames();
  }

  public String fingerprint() {
    return graph().fingerprint();
  }

  public byte[] encode(E event) {
    if (!bound.mayNeed(event, graph())) {
      return asCbor(event);
    }
    byte[] cbor = null;
    boolean isLossSmall = false;
    try {
      cbor = asCbor(event);
      E decoded = decode(cbor);
      if (difference(event, decoded) == null) {
        return cbor;
      }
      isLossSmall = differences(event, decoded, true) == null;
    } catch (WireException needsSerializer) {
      // The serializer's own failure is the one to report.
    }
    try {
      byte[] serialized = Objects.requireNonNull(bound.encode(event));
      return cbor == null || differences(event, decode(serialized), !isLossSmall) == null
          ? serialized
          : cbor;
    } catch (WireException e) {
      if (cbor != null && isLossSmall) {
        return cbor; // the check of its loss names the field
      }
      throw e;
    }
  }

  private byte[] asCbor(E event) {
    ObjectWriter complete = forms.get().complete();
    byte[] plain = complete == null ? encode(writer(), event) : withoutPrivateFields(event);
    return plain != null ? plain : withPrivateFields(Objects.requireNonNull(complete), event);
  }

  /** Leaves them out if Jackson cannot handle one, so that {@link #loss} names the field. */
  private byte[] withPrivateFields(ObjectWriter complete, E event) {
    try {
      byte[] bytes = encode(complete, event);
      var unused = decode(bytes);
      return bytes;
    } catch (WireException e) {
      return encode(writer(), event);
    }
  }

  /** Encodes a command, and adds its actor references to {@code addresses}. */
  public byte[] encodeExporting(E command, List<ReplyRefs.Address> addresses) {
    return encode(writerFor(command).withAttribute(ReplyRefs.ATTRIBUTE, addresses), command);
  }

  private ObjectWriter writerFor(E event) {
    ObjectWriter complete = forms.get().complete();
    return complete == null || withoutPrivateFields(event) != null ? writer() : complete;
  }

  /** Returns null if the event needs them. */
  private byte @Nullable [] withoutPrivateFields(E event) {
    try {
      byte[] bytes = encode(writer(), event);
      return difference(event, decode(bytes)) == null ? bytes : null;
    } catch (WireException needsPrivateFields) {
      return null;
    }
  }

  private @Nullable String difference(E event, E decoded) {
    if (differences(event, decoded, false) == null) {
      return null;
    }
    try {
      var unused = encode(writer(), decoded); // its getters may fill caches, as the original's did
    } catch (WireException hasAnotherSerializer) {
      // The comparison names the field.
    }
    return differences(event, decoded, false);
  }

  private @Nullable String differences(Object event, Object decoded, boolean isTolerant) {
    return Differences.find(Differences.Mode.EVENT, event, decoded, isTolerant, graph().fields());
  }

  /**
   * Describes what a decoded event has lost, with the class, the field and the remedy; null if it
   * has all the information of its original. A custom codec decides for itself what that is.
   */
  @SuppressWarnings("unchecked") // the codec is that of the event
  public static <E> @Nullable String loss(Object codec, E event, E decoded) {
    String difference =
        codec instanceof Cbor<?> cbor ? ((Cbor<E>) cbor).difference(event, decoded) : null;
    if (difference == null) {
      return null;
    }
    String serious = ((Cbor<E>) codec).differences(event, decoded, true);
    String what = "an event of class " + event.getClass().getName();
    boolean isTolerated = serious == null;
    String place = serious == null ? difference : serious;
    TypeGraph graph = ((Cbor<E>) codec).graph();
    String serializer =
        Differences.serializerOfLoss(
            Differences.Mode.EVENT, event, decoded, !isTolerated, graph.fields());
    return serializer != null
        ? PrivateFields.lossBy(serializer, what, place)
        : PrivateFields.loss(what, place, isTolerated) + (isTolerated ? "" : graph.advice());
  }

  private byte[] encode(ObjectWriter with, E event) {
    try {
      return with.writeValueAsBytes(event);
    } catch (IOException e) {
      throw new WireException("cannot encode " + name() + ": " + e.getMessage() + advice(), e);
    }
  }

  public E decode(byte[] bytes) {
    return decode(bytes, property -> {});
  }

  public E decode(byte[] bytes, Consumer<String> skipped) {
    @SuppressWarnings("unchecked") // it has checked the class
    E serialized = (E) bound.decode(bytes);
    return serialized != null ? serialized : decode(forms.get().reader(), bytes, skipped);
  }

  /** Decodes the output of {@link #encodeExporting}. */
  public E decodeRecording(byte[] bytes, Consumer<String> skipped, ReplyRefs.Recorder recorder) {
    return decode(
        forms.get().reader().withAttribute(ReplyRefs.ATTRIBUTE, recorder), bytes, skipped);
  }

  private E decode(ObjectReader with, byte[] bytes, Consumer<String> skipped) {
    try {
      ObjectReader reporting = with.withAttribute(SKIPPED, skipped);
      E event =
          PrivateFields.read(
              bytes, reporting, () -> forms.get().plain().with(reporting.getAttributes()));
      if (event == null) {
        throw new WireException("null is not a valid " + name(), null);
      }
      return event;
    } catch (IOException e) {
      throw new WireException(
          "cannot decode " + name() + ": " + DecodingErrors.explain(e, bytes) + graph().advice(e),
          e);
    }
  }

  private String advice() {
    String advice = graph().advice();
    return advice.isEmpty() ? ". If the class is a library's, " + graph().moduleAdvice() : advice;
  }

  private String name() {
    return type.getRawClass().getSimpleName();
  }

  /** Reports the unknown properties that have a value. */
  private static final class SkippedProperties extends DeserializationProblemHandler {
    private final TypeGraph graph;
    private final ObjectMapper mapper;

    /** What each class writes, which includes getters that it cannot read back. */
    private final Map<Class<?>, Set<String>> written = new ConcurrentHashMap<>();

    SkippedProperties(TypeGraph graph, TypeGraph plain) {
      this.graph = graph;
      this.mapper = plain.mapper();
    }

    @Override
    @SuppressWarnings("unchecked") // set by decode
    public boolean handleUnknownProperty(
        DeserializationContext context,
        JsonParser parser,
        JsonDeserializer<?> deserializer,
        Object beanOrClass,
        String name) {
      Class<?> bean = beanOrClass instanceof Class<?> given ? given : beanOrClass.getClass();
      if (!parser.hasToken(JsonToken.VALUE_NULL)
          && !graph.writes(bean, name)
          && !written.computeIfAbsent(bean, this::namesOf).contains(name)) {
        ((Consumer<String>) context.getAttribute(SKIPPED))
            .accept(bean.getSimpleName() + "." + name);
      }
      return false;
    }

    private Set<String> namesOf(Class<?> bean) {
      Set<String> names = new HashSet<>();
      BeanDescription description =
          mapper.getSerializationConfig().introspect(mapper.constructType(bean));
      description.findProperties().forEach(property -> names.add(property.getName()));
      JsonTypeInfo tag = description.getClassInfo().getAnnotation(JsonTypeInfo.class);
      if (tag != null) {
        names.add(tag.property().isEmpty() ? "@type" : tag.property());
      }
      return names;
    }
  }

  /** Disregards {@code ignoreUnknown}, which would hide skipped properties from the handler. */
  private static final class NoBlanketIgnoring extends JacksonAnnotationIntrospector {
    private static final long serialVersionUID = 1L;

    @Override
    public JsonIgnoreProperties.Value findPropertyIgnoralByName(
        MapperConfig<?> config, Annotated annotated) {
      return super.findPropertyIgnoralByName(config, annotated).withoutIgnoreUnknown();
    }
  }
}
