package dev.converge.engine.support;

import dev.converge.crdt.clock.Dot;
import dev.converge.crdt.clock.HybridTimestamp;
import dev.converge.engine.conflict.Resolvers;
import dev.converge.engine.event.EventFields;
import dev.converge.engine.event.EventFields.Ruling;
import dev.converge.engine.event.ReplicatedEvent;
import dev.converge.engine.testkit.Author;
import dev.converge.engine.testkit.internal.RandomHistories;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Random histories of notes: few keys, so that they collide, and decisions on conflicts. */
public final class RandomHistory {
  private static final String[] KEYS = {"a", "b", "c"};

  private RandomHistory() {}

  /** Generates {@code size} events in the order of writing, which extends causality. */
  public static List<ReplicatedEvent<Note>> of(Random random, int size) {
    List<Dot> written = new ArrayList<>();
    return RandomHistories.of(
            Models.append(Resolvers.none()), (author, r) -> note(author, r, written), random, size)
        .stream()
        .map(RandomHistory::maybeRecovered)
        .collect(Collectors.toList());
  }

  /**
   * Works like {@link #of} with commands of one to four events. Some are manual decisions on an
   * earlier command, as if it had been set aside.
   */
  public static List<ReplicatedEvent<Note>> ofCommands(Random random, int commands) {
    List<Dot> written = new ArrayList<>();
    List<ReplicatedEvent<Note>> events =
        RandomHistories.ofCommands(
            Models.append(Resolvers.none()),
            (author, r) ->
                Stream.generate(() -> note(author, r, written)).limit(1 + r.nextInt(4)).toList(),
            random,
            commands);
    Ruling ruling = null;
    for (int i = 0; i < events.size(); i++) {
      ReplicatedEvent<Note> event = events.get(i);
      if (event.fields().eventsBefore() == 0) {
        Dot earlier = written.get(random.nextInt(written.size()));
        boolean decides = random.nextInt(3) == 0 && event.context().contains(earlier);
        ruling = decides ? new Ruling(earlier, random.nextBoolean()) : null;
      }
      events.set(i, ruling == null ? event : with(event, event.fields().withRuling(ruling)));
    }
    return events;
  }

  /** Works like {@link #of}, but none, some or all of the events are linearizable. */
  public static List<ReplicatedEvent<Note>> withExecutions(Random random, int size) {
    int share = random.nextInt(4);
    List<ReplicatedEvent<Note>> events = of(random, size);
    events.replaceAll(event -> {
      EventFields fields = event.fields();
      return random.nextInt(3) >= share
          ? event
          : with(event, random.nextInt(20) == 0 ? fields.voided() : fields.linearizable());
    });
    return events;
  }

  /** Marks a quarter of the events, by their hashes, so that a seed keeps its history. */
  private static ReplicatedEvent<Note> maybeRecovered(ReplicatedEvent<Note> event) {
    byte[] hash = event.hash().bytes();
    return (hash[0] & 3) == 0
        ? recovered(event, Math.max(0, event.time().millis() - (hash[1] & 63)))
        : event;
  }

  /** Returns an event as if it had first been written at an earlier time. */
  public static <E> ReplicatedEvent<E> recovered(ReplicatedEvent<E> event, long millis) {
    return with(event, event.fields().withOriginalTime(new HybridTimestamp(millis, 0)));
  }

  /** Returns an event with other fields, and the same hash. */
  public static <E> ReplicatedEvent<E> with(ReplicatedEvent<E> event, EventFields fields) {
    return new ReplicatedEvent<>(
        event.dot(),
        event.time(),
        event.context(),
        event.schemaVersion(),
        event.originId(),
        fields,
        event.hash(),
        event.payload());
  }

  private static Note note(Author<?> author, Random random, List<Dot> written) {
    Set<String> keys = new HashSet<>();
    for (int k = random.nextInt(3); k > 0; k--) {
      keys.add(KEYS[random.nextInt(KEYS.length)]);
    }
    List<Dot> held = written.stream().filter(author.context()::contains).toList();
    written.add(author.dot());
    if (random.nextInt(7) > 0 || held.isEmpty()) {
      return new Note(keys, author.dot().toString());
    }
    // A person's decision about something seen, and perhaps about something not seen.
    List<Dot> sides = new ArrayList<>();
    for (int i = random.nextInt(8); i > 0; i--) {
      sides.add(held.get(random.nextInt(held.size())));
    }
    List<Dot> known = random.nextInt(6) == 0 ? written : held;
    return Note.decision(keys, known.get(random.nextInt(known.size())), sides);
  }
}
