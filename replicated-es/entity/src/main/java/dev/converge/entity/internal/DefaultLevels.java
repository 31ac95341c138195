package dev.converge.entity.internal;

import dev.converge.pekko.EntityType;
import dev.converge.pekko.ReadLevel;
import dev.converge.pekko.WriteLevel;
import org.jspecify.annotations.Nullable;

/**
 * The consistency levels that keep a type's promise of exclusion. A caller gives it up only by
 * asking for the local level. Pure.
 */
public final class DefaultLevels {
  /** The state codec of a type whose responses mean nothing until they are final. */
  public interface FinalCommands {}

  /**
   * The state codec of a type whose events all conflict with each other. A linearizable attempt
   * then loses to every write that it has missed, also to one that is not linearizable.
   */
  public interface AllConflicting {}

  private DefaultLevels() {}

  /** Returns the level of a command for which its caller has asked for this one. */
  public static WriteLevel write(EntityType<?, ?, ?> type, WriteLevel asked) {
    return type.states() instanceof FinalCommands && !(asked instanceof WriteLevel.Local)
        ? WriteLevel.finality()
        : asked;
  }

  /** Returns the level of a read that names none. */
  public static ReadLevel read(EntityType<?, ?, ?> type) {
    return type.isLinearizable() ? ReadLevel.linearizable() : ReadLevel.local();
  }

  /** Returns whether a conditional command at this level is to be checked across all nodes. */
  public static boolean ordersCondition(EntityType<?, ?, ?> type, WriteLevel asked) {
    return type.isLinearizable() || !(asked instanceof WriteLevel.Local);
  }

  /** Returns why a conditional command cannot run at this level; null if it can. */
  public static @Nullable String conditionRefusal(
      EntityType<?, ?, ?> type, WriteLevel asked, boolean isInBatch) {
    String remedy = ", or ask for the write level local to check it at this node alone";
    if (type.isLinearizable() || asked instanceof WriteLevel.Local) {
      return null;
    } else if (isInBatch) {
      return "a condition in a batch cannot be checked across nodes; send the command on its own"
          + remedy;
    }
    return type.states() instanceof AllConflicting
        ? null
        : ("a condition on entity type '" + type.name() + "' cannot be checked across nodes;")
            + (" use a document or a linearizable type" + remedy);
  }
}
