package dev.converge.pekko;

import java.util.List;
import java.util.Map;

/**
 * How a node's entity types fit its peers' types and its stored data.
 *
 * @param differences as of the last exchange, which is every few seconds. A type that is named here
 *     is not compacted
 * @param incompatible the entities, as {@code type/id}, that were requested and that the deployed
 *     code cannot rebuild, with the reason
 */
public record TypesStatus(List<Difference> differences, Map<String, String> incompatible) {
  /** Nothing to report. */
  public static final TypesStatus NONE = new TypesStatus(List.of(), Map.of());

  /**
   * A type that another member defines differently.
   *
   * @param type its name; {@value #ALL} if the member's types are unknown
   * @param node the member
   * @param here the definition at this node, in words
   * @param there the definition at the member, in words
   */
  public record Difference(String type, String node, String here, String there) {
    /** Stands for every type. */
    public static final String ALL = "*";
  }

  public TypesStatus {
    differences = List.copyOf(differences);
    incompatible = Map.copyOf(incompatible);
  }
}
