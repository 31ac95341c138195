package dev.converge.pekko;

import java.util.List;
import java.util.Map;

/**
 * The status of a node's entities. Entities are identified as {@code type/id}.
 *
 * @param live the number of entities in memory
 * @param maxLive the maximum number of entities in memory
 * @param notSettled the number of entities in memory with events that are not final or not known to
 *     be on all replicas
 * @param damaged the entities that are unavailable until they are repaired, each with its error
 * @param parked the entities in memory that have events of a newer schema version than this node
 *     supports, each with the number of such events
 * @param differing the entities whose state differs from a peer's at equal versions, or may differ
 *     because of their type's code, each with the evidence; any entry needs an operator's attention
 * @param cameTooLate the entities in memory that received events ordered before events that were
 *     already final, each with those events; this means that a replica violated its watermark
 * @param hooksWaiting the number of local events that are waiting for finality or for their hook
 * @param hookFailures the events whose last hook call failed, each with its error, and the entities
 *     whose reactions have long waited for earlier ones
 */
public record EntitiesStatus(
    int live,
    int maxLive,
    int notSettled,
    Map<String, String> damaged,
    Map<String, Long> parked,
    Map<String, String> differing,
    Map<String, List<String>> cameTooLate,
    long hooksWaiting,
    Map<String, String> hookFailures) {
  public EntitiesStatus {
    damaged = Map.copyOf(damaged);
    parked = Map.copyOf(parked);
    differing = Map.copyOf(differing);
    cameTooLate = Map.copyOf(cameTooLate);
    hookFailures = Map.copyOf(hookFailures);
  }
}
