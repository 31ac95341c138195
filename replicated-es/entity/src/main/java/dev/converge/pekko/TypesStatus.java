package dev.converge.pekko;

import java.util.List;
import java.util.Map;

/**
 * The compatibility of a node's entity types with its peers' types and with its stored data.
 *
 * @param differences the differences found in the last exchange with peers, which runs every few
 *     seconds. Types in this list are not compacted
 * @param incompatible the requested entities, as {@code type/id}, that the deployed code cannot
 *     rebuild, each with the reason
 */
public record TypesStatus(List<Difference> differences, Map<String, String> incompatible) {
  /** A status without differences or incompatible entities. */
  public static final TypesStatus NONE = new TypesStatus(List.of(), Map.of());

  /**
   * A type that another member defines differently.
   *
   * @param type the type's name; {@value #ALL} if the member's types are unknown
   * @param node the member's name
   * @param here a description of the definition on this node
   * @param there a description of the definition on the member
   */
  public record Difference(String type, String node, String here, String there) {
    /** The wildcard for all types. */
    public static final String ALL = "*";
  }

  public TypesStatus {
    differences = List.copyOf(differences);
    incompatible = Map.copyOf(incompatible);
  }
}
