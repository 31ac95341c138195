package dev.converge.node.config.internal;

import dev.converge.node.config.NodeConfig.DocumentTypeConfig;
import dev.converge.node.config.NodeConfig.Resolver;
import java.util.List;
import java.util.Map;

/**
 * Finds addresses, secrets and conflict rules that are valid, but unsafe or probably unintended.
 */
final class ConfigWarnings {
  private ConfigWarnings() {}

  static void find(Section converge, Map<String, DocumentTypeConfig> declared) {
    checkHost(converge.section("remote"));
    converge.sections("peers").forEach(peer -> checkHost(peer.section("remote")));
    checkActorsPort(converge);
    checkPreviousSecret(converge.section("link"));
    Section documents = converge.section("documents");
    for (String type : documents.names()) {
      DocumentTypeConfig policy = declared.get(type);
      if (policy != null) {
        checkConflictRules(documents.section(type), policy.resolver());
      }
    }
  }

  private static void checkHost(Section remote) {
    if (remote.unchecked("host").contains("_")) {
      remote.warning(
          "host",
          "contains an underscore, which Pekko Cluster rejects; use an alias or an IP address");
    }
  }

  /** Not an error: the packages set this port, and released settings may use it otherwise. */
  private static void checkActorsPort(Section converge) {
    Section actors = converge.section("actors");
    String port = actors.unchecked("port");
    if (!port.equals("0")
        && (port.equals(converge.section("http").unchecked("port"))
            || port.equals(converge.section("remote").unchecked("port")))) {
      actors.warning("port", "is also the HTTP or remote port, so a free port is used");
    }
  }

  private static void checkPreviousSecret(Section link) {
    String previous = link.unchecked("previous-secret");
    if (!previous.isEmpty()) {
      link.warning(
          "previous-secret",
          "is set, so nodes %s are accepted too; remove it once all nodes have the new secret"
              .formatted(previous.equals("none") ? "without a secret" : "with the old secret"));
    }
  }

  private static void checkConflictRules(Section document, Resolver resolver) {
    if (document.has("on-delete-update") && resolver == Resolver.LAST_EDIT_WINS) {
      document.warning(
          "on-delete-update",
          "has no effect with last-edit-wins, where the later of a deletion and an edit wins;"
              + " remove it, or set resolver = field-merge");
    }
    for (String key : List.of("on-delete-update", "on-create-create")) {
      if (document.has(key) && resolver == Resolver.LINEARIZABLE) {
        document.warning(key, "has no effect with linearizable, where no writes are concurrent");
      }
    }
  }
}
