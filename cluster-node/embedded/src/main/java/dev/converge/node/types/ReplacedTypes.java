package dev.converge.node.types;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.converge.entity.internal.types.WireException;
import dev.converge.node.entity.HostedType;
import dev.converge.node.entity.ReadyMadeTypes;
import dev.converge.pekko.EntityType;
import dev.converge.pekko.EventCodec;
import dev.converge.pekko.IncompatibleDataException;
import dev.converge.pekko.StateCodec;
import dev.converge.replica.journal.DamagedRowException;
import dev.converge.replica.journal.JournalDatabase;
import dev.converge.replica.logging.Loggers;
import dev.converge.replica.wire.LogEntry;
import dev.converge.replica.wire.LoggedEvent;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.slf4j.Logger;

/**
 * Detects that a custom type would read the events of the built-in type of its name, or the
 * reverse. A journal records which names a custom type has had. A journal without that record may
 * still hold the custom type's events, from a backup, a migration or a peer, so there the events
 * decide. Compacted entities need no check, because the other type rejects their snapshots.
 */
public final class ReplacedTypes {
  private static final Logger LOG = Loggers.of(ReplacedTypes.class);
  private static final byte[] CUSTOM = "custom".getBytes(UTF_8);
  private static final byte[] BUILT_IN = "built-in".getBytes(UTF_8);

  /** The number of entities to inspect. Until a type is replaced, it has written all of them. */
  private static final int SAMPLE = 100;

  private static final List<HostedType<?, ?, ?>> REPLACEABLE =
      Stream.concat(ReadyMadeTypes.BUILT_IN.stream(), CrdtTypes.all().stream()).toList();

  private ReplacedTypes() {}

  /**
   * Checks a partition's journal before its entities start. Blocks on the database.
   *
   * @throws IncompatibleDataException if {@code counter} or {@code cart} has the other's events
   */
  public static void check(JournalDatabase journal, List<EntityType<?, ?, ?>> types) {
    for (HostedType<?, ?, ?> builtIn : REPLACEABLE) {
      for (EntityType<?, ?, ?> type : types) {
        if (type.name().equals(builtIn.type().name())) {
          check(journal, type, builtIn);
        }
      }
    }
  }

  private static void check(
      JournalDatabase journal, EntityType<?, ?, ?> type, HostedType<?, ?, ?> builtIn) {
    String state = "replaced-type/" + type.name();
    boolean wasCustom = Arrays.equals(journal.state(state).orElse(BUILT_IN), CUSTOM);
    boolean isCustom = !hasStatesOf(type, builtIn.type());
    if (isCustom == wasCustom) {
      return;
    }
    List<String> keys = journal.persistenceIds(type.key(""), "", SAMPLE);
    if (isCustom
        ? keys.stream().noneMatch(key -> isWrittenBy(builtIn.type(), type, journal, key))
        : keys.isEmpty()) {
      journal.putState(state, isCustom ? CUSTOM : BUILT_IN).toCompletableFuture().join();
      return;
    }
    String problem =
        ("the stored entities of type '" + type.name() + "' were written by ")
            + (isCustom
                ? "the built-in type, which a custom type now replaces. Rename the custom type"
                : "a custom type that this node now lacks, so the built-in type would read them."
                    + " Deploy the custom type again")
            + ", or delete the data directory if its data is disposable";
    if (ReadyMadeTypes.BUILT_IN.contains(builtIn)) {
      throw new IncompatibleDataException(problem, null);
    }
    // Released versions start in this situation, so an upgrade must start too.
    LOG.error(problem);
  }

  /** Each built-in type has a private state codec, which identifies all its instances. */
  private static boolean hasStatesOf(EntityType<?, ?, ?> type, EntityType<?, ?, ?> builtIn) {
    StateCodec<?> states = builtIn.states();
    return states != null && states.getClass().isInstance(type.states());
  }

  private static boolean isWrittenBy(
      EntityType<?, ?, ?> type, EntityType<?, ?, ?> other, JournalDatabase journal, String key) {
    try {
      for (var row : journal.entityRows(key, 0, 1)) {
        if (row.entry() instanceof LogEntry.Event event) {
          byte[] payload = LoggedEvent.of(row, event).record().payload();
          return reproduces(type.events(), payload) && !reproduces(other.events(), payload);
        }
      }
      return false;
    } catch (DamagedRowException | WireException e) {
      return false; // reported when the entity is loaded
    }
  }

  /** Decoding alone proves little, because it ignores unknown fields and converts numbers. */
  private static <E> boolean reproduces(EventCodec<E> codec, byte[] payload) {
    try {
      return Arrays.equals(payload, codec.encode(codec.decode(payload)));
    } catch (RuntimeException e) {
      return false;
    }
  }
}
