package dev.converge.node.sync.registry;

import dev.converge.engine.fold.EventContext;
import dev.converge.entity.internal.BuiltInTypes;
import dev.converge.pekko.Effect;
import dev.converge.pekko.EntityType;
import dev.converge.pekko.ReplicatedEntity;
import org.jspecify.annotations.Nullable;

/**
 * Enrolment and revocation of one device, replicated like any entity but not served as one. A
 * revocation wins over every enrolment that had not seen it; of two first enrolments the earlier
 * counts.
 */
public final class DeviceEntity
    extends ReplicatedEntity<DeviceEntity.Change, DeviceEntity.Change, DeviceRecord> {
  public static final EntityType<Change, Change, DeviceRecord> TYPE =
      BuiltInTypes.of(
          EntityType.<Change, Change, DeviceRecord>of(
                  "converge.device", Change.class, _ -> new DeviceEntity())
              .withStates(DeviceRecord.class));

  /**
   * Command and event.
   *
   * @param enrolled the new entry, with the revocations that its node had seen; null to revoke
   * @param replaces whether the entry may take the place of another
   */
  public record Change(@Nullable DeviceRecord enrolled, boolean replaces) {
    static final Change REVOKE = new Change(null, false);
  }

  @Override
  public DeviceRecord emptyState() {
    return DeviceRecord.UNKNOWN;
  }

  @Override
  public Effect<Change> onCommand(DeviceRecord state, Change command) {
    DeviceRecord enrolled = command.enrolled();
    if (enrolled == null) {
      return Effect.persist(command);
    }
    return mayEnrol(state, command)
        ? Effect.persist(new Change(enrolled.with(false, state.revocations()), command.replaces()))
        : Effect.refuse(
            "a device with this name is already enrolled or was revoked; an operator can"
                + " enroll it again");
  }

  @Override
  public DeviceRecord onEvent(DeviceRecord state, Change event, EventContext context) {
    DeviceRecord enrolled = event.enrolled();
    if (enrolled == null) {
      return state.with(true, state.revocations() + 1);
    }
    if (!context.originalTime().equals(context.time()) && context.concurrent()) {
      return state; // a recovered enrollment must not replace a newer credential
    }
    return mayEnrol(state, event) && enrolled.revocations() == state.revocations()
        ? enrolled
        : state;
  }

  private static boolean mayEnrol(DeviceRecord state, Change change) {
    return change.replaces() || state.equals(DeviceRecord.UNKNOWN);
  }
}
