package dev.converge.replica.remote;

import static dev.converge.replica.remote.Wire.BYTES;
import static dev.converge.replica.remote.Wire.DOT;
import static dev.converge.replica.remote.Wire.STRING;

import dev.converge.crdt.binary.BinaryReader;
import dev.converge.crdt.binary.BinaryWriter;
import dev.converge.crdt.clock.Dot;
import dev.converge.engine.conflict.Decision;
import dev.converge.engine.conflict.Escalation;
import dev.converge.engine.event.ReplicatedEvent;
import dev.converge.engine.fold.Folded;
import dev.converge.engine.fold.HistoryPage;
import dev.converge.engine.fold.Judged;
import dev.converge.entity.internal.TypeCodecs;
import dev.converge.entity.internal.types.EventRecord;
import dev.converge.entity.internal.types.WireException;
import dev.converge.pekko.Choice;
import dev.converge.pekko.EntityAnswer;
import dev.converge.pekko.EntityType;
import dev.converge.pekko.OpenConflict;
import dev.converge.replica.wire.EventRecordCodec;
import java.util.Collections;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * The formats of one entity type's values between workers. Creating one inspects the type's
 * classes, so keep it. The components of {@link EntityAnswer}, {@link HistoryPage}, {@link
 * OpenConflict} and {@link Escalation} define message formats. Thread-safe.
 */
public final class TypeWire<C, E, S> {
  private static final Wire<SortedSet<Dot>> DOTS =
      DOT.list().as(dots -> Collections.unmodifiableSortedSet(new TreeSet<>(dots)), List::copyOf);

  private static final Wire<Escalation> ESCALATION =
      Wire.of(Escalation.class, DOTS.at("sides"), DOTS.at("open"));

  private final EntityType<C, E, S> type;
  private final TypeCodecs<C, S> codecs;
  private final Wire<E> payloads;
  private final Wire<EntityAnswer<S>> answers;
  private final ReplyRelay<C> relay;

  private TypeWire(EntityType<C, E, S> type) {
    this.type = type;
    this.codecs = new TypeCodecs<>(type);
    this.payloads = BYTES.as(type.events()::decode, type.events()::encode);
    this.answers =
        generic(
            EntityAnswer.class,
            states().at("state"),
            Wire.NATURAL.at("parked"),
            STRING.nullableAt("lost"));
    this.relay = new ReplyRelay<>(type.name(), codecs, this::refuseUnknown);
  }

  /** Like {@link Wire#of}, for a record with type parameters. */
  @SuppressWarnings("unchecked") // a class literal has no type arguments
  public static <R extends Record> Wire<R> generic(Class<? super R> type, Wire.Component... given) {
    return Wire.of((Class<R>) type, given);
  }

  /**
   * Returns the formats of a type.
   *
   * @throws IllegalArgumentException if its commands, replies or states cannot travel
   */
  public static <C, E, S> TypeWire<C, E, S> of(EntityType<C, E, S> type) {
    return new TypeWire<>(type);
  }

  public EntityType<C, E, S> type() {
    return type;
  }

  /** Encodes a state with its revision, which can differ during a rolling upgrade. */
  public byte[] state(S state) {
    return states().encode(state);
  }

  public S readState(byte[] bytes) {
    return states().decode(bytes);
  }

  public Wire<S> states() {
    return new Wire<>(
        (out, state) -> out.writeVarint(codecs.states().version()).writeBytes(codecs.encode(state)),
        in -> {
          int version = in.readInt(Integer.MAX_VALUE);
          return version == codecs.states().version()
              ? codecs.states().decode(in.readBytes())
              : codecs.states().decode(in.readBytes(), version);
        });
  }

  public Wire<C> commands() {
    return BYTES.as(
        bytes -> codecs.commands().decode(bytes, this::refuseUnknown), codecs.commands()::encode);
  }

  /** A command without one of its properties would do something that its sender did not ask for. */
  private void refuseUnknown(String property) {
    throw new WireException(
        "a command of entity type '%s' has the property %s, which its host does not know; upgrade all workers"
            .formatted(type.name(), property),
        null);
  }

  public ReplyRelay<C> relay() {
    return relay;
  }

  public Wire<Choice<C>> choices() {
    return new Wire<>(
        (out, choice) -> {
          DOT.writeNullable(out, choice instanceof Choice.Side<C> one ? one.side() : null);
          commands()
              .writeNullable(out, choice instanceof Choice.Instead<C> one ? one.command() : null);
        },
        in -> {
          Dot side = DOT.readNullable(in);
          C command = commands().readNullable(in);
          if (side != null) {
            return new Choice.Side<>(side);
          }
          return command == null ? new Choice.AsItIs<>() : new Choice.Instead<>(command);
        });
  }

  public Wire<EntityAnswer<S>> answers() {
    return answers;
  }

  public Wire<Folded<E>> outcomes() {
    return new Wire<>(
        (out, it) -> {
          writeJudged(out, new Judged<>(it.event(), it.decision(), it.duplicateOf()));
          DOT.list().write(out, it.concurrentWith()).writeBoolean(it.isFinal());
        },
        in -> {
          Judged<E> it = readJudged(in);
          return new Folded<>(
              it.event(), it.decision(), DOT.list().read(in), it.duplicateOf(), in.readBoolean());
        });
  }

  /** Derives the format, so keep the result. */
  public Wire<HistoryPage<E>> histories() {
    return generic(HistoryPage.class, outcomes().list().at("events"));
  }

  /** Derives the format, so keep the result. */
  public Wire<OpenConflict<E>> conflicts() {
    return generic(
        OpenConflict.class,
        Wire.constant(type.name()).at("type"),
        ESCALATION.at("escalation"),
        new Wire<Judged<E>>(this::writeJudged, this::readJudged).list().at("sides"));
  }

  private void writeJudged(BinaryWriter out, Judged<E> it) {
    // The payload follows separately: after an upcast, it is not the one that the hash covers.
    out.writeBytes(EventRecordCodec.encode(EventRecord.of(it.event(), new byte[0])));
    payloads.write(out, it.event().payload());
    Decision<E> decision = it.decision();
    STRING.writeNullable(out, decision.why().orElse(null));
    payloads.writeNullable(out, decision instanceof Decision.Replace<E> one ? one.event() : null);
    out.writeBoolean(decision instanceof Decision.Escalate<E>);
    out.writeBoolean(decision.effectOf(it.event().payload()).isPresent());
    DOT.writeNullable(out, it.duplicateOf());
  }

  private Judged<E> readJudged(BinaryReader in) {
    ReplicatedEvent<E> event = EventRecordCodec.decode(in.readBytes()).event(payloads.read(in));
    return new Judged<>(event, readDecision(in), DOT.readNullable(in));
  }

  private Decision<E> readDecision(BinaryReader in) {
    String reason = STRING.readNullable(in);
    E replacement = payloads.readNullable(in);
    boolean isEscalated = in.readBoolean();
    boolean hasEffect = in.readBoolean();
    if (reason == null) {
      return Decision.apply();
    }
    if (replacement != null) {
      return Decision.replace(replacement, reason);
    }
    if (isEscalated) {
      return new Decision.Escalate<>(reason, hasEffect);
    }
    return hasEffect ? Decision.apply(reason) : Decision.discard(reason);
  }
}
