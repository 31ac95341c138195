package dev.converge.pekko;

import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.type.TypeFactory;
import dev.converge.pekko.wire.TypeGraph;

/**
 * The codecs with which commands and states travel between the workers of a region: those that a
 * type declares, or else ones that are derived from the entity's type arguments, as for events.
 *
 * <p>For Converge's own modules; not part of the API.
 */
public final class TypeCodecs<C, S> {
  private static final int COMMANDS = 0;
  private static final int STATES = 2;

  private final EventCodec<C> commands;
  private final StateCodec<S> states;

  /**
   * Finds the codecs of a type.
   *
   * @throws IllegalArgumentException if one cannot be derived; the message explains what to change
   */
  @SuppressWarnings("unchecked") // withCommands took it for this command type
  public TypeCodecs(EntityType<C, ?, S> type) {
    EventCodec<C> declared = (EventCodec<C>) Revision.of(type.factory()).behavior().commands();
    StateCodec<S> stored = type.states();
    commands = declared != null ? declared : derivedCommands(type);
    states = stored != null ? stored : derivedStates(type);
  }

  private static <C> EventCodec<C> derivedCommands(EntityType<C, ?, ?> type) {
    try {
      JavaType commands = argument(type, COMMANDS);
      new TypeGraph(Cbor.MAPPER, commands).requireReadable("They");
      return Cbor.events(commands);
    } catch (IllegalArgumentException e) {
      throw cannotTravel(type, "commands", "withCommands", e);
    }
  }

  private static <S> StateCodec<S> derivedStates(EntityType<?, ?, S> type) {
    try {
      JavaType states = argument(type, STATES);
      new TypeGraph(CborStates.MAPPER, states)
          .requireReadable("They")
          .requireNoComputedProperties("They");
      return CborStates.of(states);
    } catch (IllegalArgumentException e) {
      throw cannotTravel(type, "states", "withStates", e);
    }
  }

  private static JavaType argument(EntityType<?, ?, ?> type, int index) {
    Class<?> entity = type.factory().apply("example").getClass();
    JavaType argument =
        TypeFactory.defaultInstance()
            .constructType(entity)
            .findSuperType(ReplicatedEntity.class)
            .containedTypeOrUnknown(index);
    if (hasUnknownClass(argument)) {
      throw new IllegalArgumentException(
          entity.getName() + " does not specify their class, but only " + argument.toCanonical());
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

  public EventCodec<C> commands() {
    return commands;
  }

  /** Returns the codec that reads the output of {@link #encode}. */
  public StateCodec<S> states() {
    return states;
  }

  /** Encodes a state so that its maps and sets keep their iteration order. */
  public byte[] encode(S state) {
    return RevisedStates.plain(states) instanceof CborStates<S> cbor
        ? cbor.encodeInOrder(state)
        : states.encode(state);
  }
}
