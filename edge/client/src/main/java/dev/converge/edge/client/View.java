package dev.converge.edge.client;

import com.fasterxml.jackson.databind.JsonNode;
import dev.converge.edge.client.crypto.Unreadable;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The local view of an entity: the latest confirmed state on the device, with the device's pending
 * writes applied to it.
 *
 * @param value the state in the JSON format of the HTTP API; JSON null if access is denied or the
 *     entity was erased
 * @param pending the number of this device's writes that the confirmed state does not include yet
 * @param isKnown whether the entity has been loaded from the cluster, even if it has no state there
 * @param isFinal whether the state is final: it includes all of this device's writes, and no event
 *     can still arrive that is ordered before the events that it includes
 * @param age the time since the last successful sync, or null if there has been none
 * @param problems the reasons why pending writes are likely to be refused, and the entity's
 *     {@linkplain EdgeEntity#error error}, if any
 * @param unreadable the encrypted fields that are omitted from the value, each with the reason
 */
public record View(
    JsonNode value,
    int pending,
    boolean isKnown,
    boolean isFinal,
    @Nullable Duration age,
    List<String> problems,
    Map<String, Unreadable> unreadable) {
  public View {
    problems = List.copyOf(problems);
    unreadable = Map.copyOf(unreadable);
  }
}
