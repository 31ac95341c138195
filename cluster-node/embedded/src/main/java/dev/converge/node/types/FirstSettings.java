package dev.converge.node.types;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.converge.entity.internal.builtin.DocumentPolicy;
import dev.converge.entity.internal.builtin.DocumentPolicy.Resolver;
import dev.converge.node.json.BadInputException;
import dev.converge.node.json.Json;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * What a node remembers of its document types' settings.
 *
 * @param isSettled false while a node that started empty may still learn them from its cluster
 * @param first by type, the {@linkplain DocumentPolicy#code code} of the settings that judge events
 *     which name none
 * @param manual the types that have had the resolver {@code manual}, whose events may escalate
 */
record FirstSettings(boolean isSettled, Map<String, Integer> first, Set<String> manual) {
  private static final int VERSION = 1;

  /** Adds the types that are configured for the first time. */
  FirstSettings with(Map<String, DocumentPolicy> configured) {
    Map<String, Integer> codes = new HashMap<>(first);
    Set<String> escalating = new TreeSet<>(manual);
    configured.forEach((type, policy) -> {
      codes.putIfAbsent(type, policy.code());
      if (policy.resolver() == Resolver.MANUAL) {
        escalating.add(type);
      }
    });
    return new FirstSettings(isSettled, codes, escalating);
  }

  /** Takes over the settings of a peer, and keeps those of types that it does not know. */
  FirstSettings adopting(FirstSettings peer) {
    Map<String, Integer> codes = new HashMap<>(first);
    codes.putAll(peer.first);
    Set<String> escalating = new TreeSet<>(manual);
    escalating.addAll(peer.manual);
    return new FirstSettings(true, codes, escalating);
  }

  /** Adds the settings of another partition. Settled ones win, otherwise these. */
  FirstSettings including(FirstSettings other) {
    if (other.isSettled && !isSettled) {
      return adopting(other);
    }
    FirstSettings both = other.adopting(this);
    return new FirstSettings(isSettled, both.first, both.manual);
  }

  byte[] encode() {
    ObjectNode json = Json.object().put("version", VERSION).put("settled", isSettled);
    new TreeMap<>(first).forEach(json.putObject("first")::put);
    new TreeSet<>(manual).forEach(json.putArray("manual")::add);
    return Json.write(json);
  }

  /**
   * Reads what {@link #encode} wrote.
   *
   * @throws BadInputException if it is damaged or of a newer version
   */
  static FirstSettings decode(byte[] bytes) {
    JsonNode json = Json.read(bytes);
    if (json.path("version").asInt() != VERSION) {
      throw new BadInputException(
          "the stored document settings have an unknown format version; run a newer version");
    }
    Map<String, Integer> first = new HashMap<>();
    json.path("first").forEachEntry((type, code) -> first.put(type, code.asInt()));
    Set<String> manual = new TreeSet<>();
    json.path("manual").forEach(type -> manual.add(type.asText()));
    return new FirstSettings(json.path("settled").asBoolean(), first, manual);
  }
}
