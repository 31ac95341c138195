package dev.converge.edge.client;

import com.fasterxml.jackson.databind.JsonNode;
import dev.converge.edge.client.crypto.Unreadable;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * An entity as this device sees it: the newest confirmed state that it has, with its own writes on
 * top.
 *
 * @param value as HTTP shows it; a JSON null if the entity is denied or erased
 * @param pending how many of the device's writes are not in the confirmed state
 * @param isKnown whether the cluster has been asked for it
 * @param isFinal whether nothing can change it any more but events to come: own writes are in it,
 *     and no other can turn up that is ordered before what is there
 * @param age how long ago the device was in step with the cluster; null if it never was
 * @param problems why some of the pending writes will probably be refused, or the {@linkplain
 *     EdgeEntity#error error} of the entity
 * @param unreadable the encrypted fields that are left out of the value, each with the reason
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

  /** Creates a view of which everything is readable. */
  public View(
      JsonNode value,
      int pending,
      boolean isKnown,
      boolean isFinal,
      @Nullable Duration age,
      List<String> problems) {
    this(value, pending, isKnown, isFinal, age, problems, Map.of());
  }
}
