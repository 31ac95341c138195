package dev.converge.node.config.internal;

import dev.converge.node.config.AccessConfig;
import dev.converge.node.config.NodeConfig.DocumentTypeConfig;
import dev.converge.replica.partition.PartitionLayout;
import java.util.Map;
import java.util.Set;

/**
 * A node's rules and schemas, with the other settings that compiling them needs.
 *
 * @param cascading the document types with {@code on-parent-deleted = delete}
 * @param layout decides which entities can be parent and child
 * @param jwt turns the claims of a token into a user
 */
public record RuleSettings(
    AccessSettings access,
    Set<String> cascading,
    PartitionLayout layout,
    JwtSettings jwt,
    PublicLinkSettings links) {
  static RuleSettings read(
      Section converge,
      Map<String, DocumentTypeConfig> declared,
      AccessConfig callers,
      PartitionLayout layout) {
    Section documents = converge.section("documents");
    Section security = converge.section("security");
    AccessSettings access = AccessSettings.read(converge.section("access"), documents, declared);
    if (!access.rules().isEmpty()) {
      AccessSettings.checkCallers(security, callers);
    }
    return new RuleSettings(
        access,
        Set.copyOf(access.cascading(documents, declared.keySet())),
        layout,
        JwtSettings.read(security.section("jwt")),
        PublicLinkSettings.read(
            security.section("public-links"),
            access.rules().keySet(),
            access.rules().getOrDefault("ydoc", Map.of()).containsKey(AccessSettings.LIKE)));
  }
}
