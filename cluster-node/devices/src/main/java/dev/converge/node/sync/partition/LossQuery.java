package dev.converge.node.sync.partition;

import dev.converge.crdt.clock.VersionVector;
import dev.converge.edge.protocol.WriteName;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A search for the lost writes of a device in one partition. Its components, and those of the
 * records in it, define a message format.
 *
 * @param author the user whose writes alone count, because anybody may use the name of an
 *     unenrolled device; null without access rules
 */
public record LossQuery(String device, @Nullable String author, List<Suspect> entities) {
  /**
   * An entity to search.
   *
   * @param since the positions up to which it was searched before
   * @param isSent whether the device gets its state, so that no ancestor is deleted
   * @param reported the writes that the device reports as lost
   */
  public record Suspect(
      String type, String id, VersionVector since, boolean isSent, List<WriteName> reported) {}
}
