package dev.converge.pekko;

import dev.converge.engine.event.ReplicatedEvent;
import dev.converge.engine.fold.FoldException;
import dev.converge.engine.fold.Folded;
import dev.converge.engine.internal.fold.NaiveFold;
import dev.converge.entity.internal.KitChecks;
import dev.converge.entity.internal.StoredStates;
import dev.converge.entity.internal.codec.FixtureFile;
import dev.converge.entity.internal.codec.FixtureFile.Step;
import dev.converge.entity.internal.types.WireException;
import dev.converge.entity.internal.value.Differences;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Checks a new version of an entity type against data that an old version stored. Record a file
 * with each version that you deploy, commit it, and verify all files in every build:
 *
 * <pre>{@code
 * TypeFixture.record(Path.of("ledger-1.json"), Ledger.TYPE, kit.at("a").history());
 * TypeFixture.verify(Path.of("ledger-1.json"), Ledger.TYPE);
 * }</pre>
 *
 * <p>Every prefix of the history is folded, so keep it to some dozens of events.
 */
public final class TypeFixture {
  private static final String ID = "example";

  /**
   * The states that the new version produces from the whole recorded history. If the two differ,
   * nodes that compacted at different positions will diverge until they are repaired.
   *
   * @param refolded the state on a node that has all events
   * @param migrated the state on a node that compacted all events; empty if the recorded version
   *     was never compacted
   */
  public record Outcome<S>(S refolded, Optional<S> migrated) {}

  private TypeFixture() {}

  /**
   * Writes the events of a history, and the state after each, as a node would store them.
   *
   * @param history all events of one replica of an {@link EntityTestKit}
   * @throws AssertionError if an event or state is not equal to the original after it is encoded
   *     and decoded
   */
  public static <E, S> void record(Path file, EntityType<?, E, S> type, List<Folded<E>> history) {
    if (history.isEmpty()) {
      throw new IllegalArgumentException("a fixture needs at least one event");
    }
    ReplicatedEntity<?, E, S> entity = type.factory().apply(ID);
    KitChecks checks = new KitChecks(type);
    List<ReplicatedEvent<E>> events = new ArrayList<>();
    List<Step> steps = new ArrayList<>();
    for (Folded<E> folded : history) {
      E event = folded.event().payload();
      events.add(folded.event());
      steps.add(
          Step.of(
              folded.event(),
              SessionToken.of(folded.event().context().vector()).text(),
              Math.max(entity.schemaVersion(), type.events().versionOf(event)),
              stored(checks, type, event),
              stored(type.states(), NaiveFold.fold(entity.model(), events).state())));
    }
    new FixtureFile(FixtureFile.FORMAT, type.name(), type.revision(), type.keepsHistory(), steps)
        .write(file);
  }

  /**
   * Checks that {@code type} can be deployed on the recorded data: it must read and fold every
   * event, read or migrate every state, and declare a new revision if it produces different states.
   *
   * @throws AssertionError with the first event or state that fails, and the remedy
   */
  public static <E, S> Outcome<S> verify(Path file, EntityType<?, E, S> type) {
    FixtureFile old = FixtureFile.read(file);
    if (!old.type().equals(type.name())) {
      throw new AssertionError(
          file + " contains data of type '" + old.type() + "'; the name of a type must not change");
    }
    ReplicatedEntity<?, E, S> entity = type.factory().apply(ID);
    KitChecks checks = new KitChecks(type);
    List<ReplicatedEvent<E>> events = new ArrayList<>();
    Outcome<S> outcome = new Outcome<>(entity.emptyState(), Optional.empty());
    for (Step step : old.steps()) {
      try {
        E event = read(type, entity.schemaVersion(), step);
        stored(checks, type, event);
        events.add(step.event(SessionToken.parse(step.seen()).positions(), event));
        S refolded = NaiveFold.fold(entity.model(), events).state();
        stored(type.states(), refolded);
        outcome = new Outcome<>(refolded, migrated(type, entity, old, step.state(), refolded));
      } catch (WireException | FoldException | AssertionError e) {
        throw new AssertionError(
            file + ", event " + step.dot() + " " + step.shown() + ": " + e.getMessage(), e);
      }
    }
    return outcome;
  }

  private static <E> E read(EntityType<?, E, ?> type, int schemaVersion, Step step) {
    if (step.schemaVersion() > Math.max(schemaVersion, type.events().newestVersion())) {
      throw new AssertionError(
          "it has a newer schema version than the type supports, and would be parked");
    }
    byte[] payload = step.payload();
    for (int from = step.schemaVersion(); from < schemaVersion; from++) {
      Upcaster upcaster = type.upcasters().get(from);
      payload = upcaster == null ? payload : upcaster.upcast(payload);
    }
    List<String> skipped = new ArrayList<>();
    E event = type.events().decode(payload, skipped::add);
    if (!skipped.isEmpty()) {
      throw new AssertionError(
          "its property "
              + skipped.get(0)
              + " is no longer read. Convert it with an upcaster, or list it in"
              + " @JsonIgnoreProperties");
    }
    return event;
  }

  private static <E, S> Optional<S> migrated(
      EntityType<?, E, S> type,
      ReplicatedEntity<?, E, S> entity,
      FixtureFile old,
      byte @Nullable [] state,
      S refolded) {
    StateCodec<S> codec = type.states();
    if (state == null) {
      return Optional.empty();
    }
    if (codec != null
        && old.revision() == type.revision()
        && StoredStates.contradicts(codec, state, refolded)) {
      throw new AssertionError(
          "the state after this event is now "
              + refolded
              + ", which differs from the recorded state. Declare revision("
              + (old.revision() + 1)
              + ")");
    }
    if (old.keepsHistory()) {
      return Optional.empty();
    }
    if (codec == null) {
      throw new AssertionError("the type needs withStates() to read its compacted entities");
    }
    try {
      return Optional.of(
          StoredStates.converting(codec, entity::emptyState).decode(state, old.revision()));
    } catch (WireException e) {
      throw new AssertionError(
          "the snapshot after this event cannot be read, so a compacted entity would"
              + " be unavailable: "
              + e.getMessage(),
          e);
    }
  }

  private static <E> byte[] stored(KitChecks checks, EntityType<?, E, ?> type, E event) {
    byte[] bytes = type.events().encode(event);
    if (!type.options().acceptsLosses()) {
      requireEqual(event, type.events().decode(bytes));
    }
    var unused = checks.readBack(type, event);
    return bytes;
  }

  private static <S> byte @Nullable [] stored(@Nullable StateCodec<S> codec, S state) {
    if (codec == null) {
      return null;
    }
    byte[] bytes = StoredStates.current(codec).encode(state);
    requireEqual(state, StoredStates.current(codec).decode(bytes));
    return bytes;
  }

  private static void requireEqual(Object written, Object read) {
    if (!written.equals(read)
        && Differences.find(Differences.Mode.REPEATED, written, read, true) != null) {
      throw new AssertionError(
          written
              + " is decoded as "
              + read
              + ", which is not equal to it. Implement equals() by value in its classes,"
              + " and declare precise component types");
    }
  }
}
