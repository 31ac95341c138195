package dev.converge.entity.internal;

import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.type.TypeFactory;
import dev.converge.entity.internal.codec.Cbor;
import dev.converge.entity.internal.codec.CborStates;
import dev.converge.entity.internal.types.CodecSettings;
import dev.converge.entity.internal.types.ReplyRefs;
import dev.converge.entity.internal.types.TypeGraph;
import dev.converge.pekko.EntityType;
import dev.converge.pekko.EventCodec;
import dev.converge.pekko.ReplicatedEntity;
import dev.converge.pekko.StateCodec;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * The codecs with which commands and states travel between the workers of a region: those that a
 * type declares, or else ones that are derived from the entity's type arguments, as for events.
 */
public final class TypeCodecs<C, S> {
  private final EventCodec<C> commands;
  private final StateCodec<S> states;
  private final CodecSettings settings;

  /** The codec of {@link EventCodec#cbor}. */
  public static final class CborEventCodec<E> extends Cbor<E> implements EventCodec<E> {
    /** Whether the class comes from the entity, so that all its declared parts must be readable. */
    final boolean isInferred;

    public CborEventCodec(
        JavaType type, TypeGraph.Use use, boolean isInferred, CodecSettings settings) {
      super(type, use, settings);
      this.isInferred = isInferred;
    }
  }

  /** The codec of {@link StateCodec#cbor}. */
  public static final class CborStateCodec<S> extends CborStates<S> implements StateCodec<S> {
    public CborStateCodec(JavaType type, boolean writesComputed, CodecSettings settings) {
      super(type, writesComputed, settings);
    }
  }

  /** Returns a type's modules and serializers. */
  public static CodecSettings settingsOf(EntityType<?, ?, ?> type) {
    return settingsOf(type.options(), type.factory());
  }

  public static CodecSettings settingsOf(
      TypeOptions<?, ?, ?> options, Function<String, ?> factory) {
    return new CodecSettings(
        options.modules(), factory instanceof ActorClasses actors ? actors.serializers() : null);
  }

  /** Returns whether a codec is that of {@link EventCodec#cbor}, with or without migrations. */
  public static boolean isDefault(EventCodec<?> codec) {
    return codec instanceof CborEventCodec || codec instanceof MigratingCodec;
  }

  /** Returns a codec with a type's settings, if it is the default one. */
  public static <E> EventCodec<E> configured(EventCodec<E> codec, CodecSettings settings) {
    if (codec instanceof MigratingCodec<E> migrating) {
      return migrating.over((CborEventCodec<E>) configured(migrating.plain, settings));
    }
    return codec instanceof CborEventCodec<E> cbor && isNew(settings, cbor.settings())
        ? new CborEventCodec<>(cbor.type(), TypeGraph.Use.DATA, cbor.isInferred, settings)
        : codec;
  }

  public static <S> StateCodec<S> configured(StateCodec<S> codec, CodecSettings settings) {
    if (!(RevisedStates.plain(codec) instanceof CborStateCodec<S> cbor)
        || !isNew(settings, cbor.settings())) {
      return codec;
    }
    StateCodec<S> plain = new CborStateCodec<>(cbor.type(), cbor.writesComputed(), settings);
    return codec instanceof RevisedStates<S> it
        ? new RevisedStates<>(plain, it.version(), it.migrations())
        : plain;
  }

  /** A type without settings may have the codec of one that has some. */
  private static boolean isNew(CodecSettings settings, CodecSettings present) {
    return !settings.equals(CodecSettings.NONE) && !settings.equals(present);
  }

  /**
   * Finds the codecs of a type.
   *
   * @throws IllegalArgumentException if one cannot be derived; the message explains what to change
   */
  public TypeCodecs(EntityType<C, ?, S> type) {
    EventCodec<C> declared = type.options().commands();
    StateCodec<S> stored = type.states();
    settings = settingsOf(type);
    commands = declared != null ? declared : derivedCommands(type);
    states = stored != null ? stored : derivedStates(type);
  }

  private static <C> EventCodec<C> derivedCommands(EntityType<C, ?, ?> type) {
    try {
      JavaType commands = argument(type, EntityClasses::commands);
      TypeGraph.Use use =
          ActorClasses.of(type) != null ? TypeGraph.Use.ACTOR_COMMANDS : TypeGraph.Use.COMMANDS;
      CborEventCodec<C> codec = new CborEventCodec<>(commands, use, true, settingsOf(type));
      codec.graph().requireReadable("They");
      return codec;
    } catch (IllegalArgumentException e) {
      throw cannotTravel(type, "commands", "withCommands", e);
    }
  }

  private static <S> StateCodec<S> derivedStates(EntityType<?, ?, S> type) {
    try {
      JavaType states = argument(type, EntityClasses::states);
      CborStateCodec<S> codec = new CborStateCodec<>(states, false, settingsOf(type));
      if (StorableTypes.binding(codec.graph(), codec.settings()) == null) {
        codec.graph().requireReadable("They");
      }
      return codec;
    } catch (IllegalArgumentException e) {
      throw cannotTravel(type, "states", "withStates", e);
    }
  }

  private static JavaType argument(
      EntityType<?, ?, ?> type, Function<EntityClasses, JavaType> which) {
    ReplicatedEntity<?, ?, ?> entity = ExampleEntity.of(type.factory());
    ActorClasses actors = ActorClasses.of(type);
    JavaType argument =
        which.apply(actors != null ? actors.classes() : EntityClasses.declaredBy(entity));
    if (hasUnknownClass(argument)) {
      throw new IllegalArgumentException(
          entity.getClass().getName()
              + " does not specify their class, but only "
              + argument.toCanonical());
    }
    return argument;
  }

  private static boolean hasUnknownClass(JavaType type) {
    return type.isJavaLangObject()
        || type.getBindings().getTypeParameters().stream().anyMatch(TypeCodecs::hasUnknownClass);
  }

  private static IllegalArgumentException cannotTravel(
      EntityType<?, ?, ?> type, String what, String method, IllegalArgumentException cause) {
    return new IllegalArgumentException(
        String.format(
            "the %s of entity type '%s' cannot be sent between workers. %s. Change the classes,"
                + " or declare a codec with EntityType.%s",
            what, type.name(), cause.getMessage(), method),
        cause);
  }

  /** Returns the codec of a command's reply, or throws an {@link IllegalArgumentException}. */
  public EventCodec<Object> ofReply(JavaType reply, String what) {
    var codec = new CborEventCodec<>(reply, TypeGraph.Use.DATA, true, settings);
    if (StorableTypes.binding(codec.graph(), settings) == null) {
      codec.graph().requireReadable(what);
    }
    return codec;
  }

  public EventCodec<C> commands() {
    return commands;
  }

  /** Encodes a command, and adds its actor references to {@code addresses}. */
  public byte[] encodeExporting(C command, List<ReplyRefs.Address> addresses) {
    return commands instanceof CborEventCodec<C> cbor
        ? cbor.encodeExporting(command, addresses)
        : commands.encode(command);
  }

  /** Decodes the output of {@link #encodeExporting}. */
  public C decodeRecording(byte[] bytes, Consumer<String> skipped, ReplyRefs.Recorder recorder) {
    return commands instanceof CborEventCodec<C> cbor
        ? cbor.decodeRecording(bytes, skipped, recorder)
        : commands.decode(bytes, skipped);
  }

  /** Returns the message types of the commands' actor references; none for a custom codec. */
  public List<JavaType> replies() {
    return commands instanceof CborEventCodec<C> cbor ? cbor.replies() : List.of();
  }

  /** Returns the codec that reads the output of {@link #encode}. */
  public StateCodec<S> states() {
    return states;
  }

  /** Encodes a state so that its maps and sets keep their iteration order. */
  public byte[] encode(S state) {
    return RevisedStates.plain(states) instanceof CborStateCodec<S> cbor
        ? cbor.encodeInOrder(state)
        : states.encode(state);
  }

  /** The type arguments that an entity's class gives to {@link ReplicatedEntity}. */
  public record EntityClasses(JavaType commands, JavaType events, JavaType states) {
    /** Reads them off one entity of {@code type}, which is made for the purpose. */
    public static EntityClasses of(EntityType<?, ?, ?> type) {
      ActorClasses actors = ActorClasses.of(type);
      return actors != null ? actors.classes() : of(ExampleEntity.of(type.factory()));
    }

    public static EntityClasses of(ReplicatedEntity<?, ?, ?> entity) {
      if (entity.getClass().getTypeParameters().length > 0) {
        throw new IllegalArgumentException(
            entity.getClass().getName()
                + " is generic, so its command, event and state types are unknown at run"
                + " time: use a subclass that specifies them");
      }
      return declaredBy(entity);
    }

    private static EntityClasses declaredBy(ReplicatedEntity<?, ?, ?> entity) {
      JavaType declared =
          TypeFactory.defaultInstance()
              .constructType(entity.getClass())
              .findSuperType(ReplicatedEntity.class);
      return new EntityClasses(
          declared.containedTypeOrUnknown(0),
          declared.containedTypeOrUnknown(1),
          declared.containedTypeOrUnknown(2));
    }
  }
}
