package dev.converge.pekko;

import java.util.List;

/**
 * The result of repairing an entity.
 *
 * @param type the entity's type
 * @param id the entity's id
 * @param checked the number of rows that were checked
 * @param repaired a description of each repaired row, with the peer that supplied the copy
 * @param lost a description of each damaged row for which no copy was found. If this list is not
 *     empty, nothing was changed
 */
public record RepairReport(
    String type, String id, long checked, List<String> repaired, List<String> lost) {
  public RepairReport {
    repaired = List.copyOf(repaired);
    lost = List.copyOf(lost);
  }

  /** Returns whether the entity is intact. */
  public boolean isWhole() {
    return lost.isEmpty();
  }
}
