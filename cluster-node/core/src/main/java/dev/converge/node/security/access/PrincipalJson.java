package dev.converge.node.security.access;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.converge.node.json.Json;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * The format in which an authenticated caller travels between the workers of a region.
 *
 * <p>For Converge's own modules; not part of the API.
 */
public final class PrincipalJson {
  private PrincipalJson() {}

  public static JsonNode write(Principal who) {
    ObjectNode node = Json.object().put("name", who.name()).put("role", who.role().name());
    node.set("keys", array(who.scopes().keys()));
    node.set("types", array(who.scopes().types()));
    who.until().ifPresent(until -> node.put("until", until.toString()));
    who.device().ifPresent(device -> node.put("device", device));
    who.user().ifPresent(user -> node.put("user", user.id()).set("groups", array(user.groups())));
    return who.isSubject() ? node.put("subject", true) : node;
  }

  /**
   * Parses the output of {@link #write}.
   *
   * @throws IllegalArgumentException if a field is missing
   */
  public static Principal read(JsonNode node) {
    return new Principal(
        node.required("name").asText(),
        Role.valueOf(node.required("role").asText()),
        new Scopes(strings(node, "keys"), strings(node, "types")),
        text(node, "until").map(Instant::parse),
        text(node, "device"),
        text(node, "user").map(id -> new User(id, Set.copyOf(strings(node, "groups")))),
        node.path("subject").asBoolean());
  }

  private static ArrayNode array(Collection<String> strings) {
    ArrayNode array = Json.array();
    strings.forEach(array::add);
    return array;
  }

  private static List<String> strings(JsonNode node, String field) {
    List<String> strings = new ArrayList<>();
    node.required(field).forEach(each -> strings.add(each.asText()));
    return strings;
  }

  private static Optional<String> text(JsonNode node, String field) {
    return Optional.ofNullable(node.get(field)).map(JsonNode::asText);
  }
}
