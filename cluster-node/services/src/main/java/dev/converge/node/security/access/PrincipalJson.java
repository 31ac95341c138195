package dev.converge.node.security.access;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.json.JsonWriteFeature;
import com.fasterxml.jackson.core.type.TypeReference;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.converge.node.json.Json;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** The format in which an authenticated caller travels between the workers of a region. */
public final class PrincipalJson {
  /** Escapes other characters, because UTF-8 could not carry an unpaired surrogate. */
  private static final ObjectMapper MAPPER =
      JsonMapper.builder().enable(JsonWriteFeature.ESCAPE_NON_ASCII).build();

  private PrincipalJson() {}

  public static JsonNode write(Principal who) {
    ObjectNode node = Json.object().put("name", who.name()).put("role", who.role().name());
    node.set("keys", array(who.scopes().keys()));
    node.set("types", array(who.scopes().types()));
    who.until().ifPresent(until -> node.put("until", until.toString()));
    who.device().ifPresent(device -> node.put("device", device));
    who.user().ifPresent(user -> node.put("user", user.id()).set("groups", array(user.groups())));
    who.user()
        .filter(user -> !user.claims().isEmpty())
        .ifPresent(user -> node.put("claims", writeClaims(user.claims())));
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
        text(node, "user")
            .map(id ->
                new User(
                    id,
                    Set.copyOf(strings(node, "groups")),
                    text(node, "claims").map(PrincipalJson::readClaims).orElse(Map.of()))),
        node.path("subject").asBoolean());
  }

  /** Returns a user's claims as a JSON object. */
  public static String writeClaims(Map<String, Object> claims) {
    try {
      return MAPPER.writeValueAsString(claims);
    } catch (JsonProcessingException e) {
      throw new IllegalArgumentException(e.getOriginalMessage(), e);
    }
  }

  /**
   * Parses the output of {@link #writeClaims}. A second round trip gives equal values.
   *
   * @throws IllegalArgumentException if it is not a JSON object
   */
  public static Map<String, Object> readClaims(String json) {
    try {
      return MAPPER.readValue(json, new TypeReference<Map<String, Object>>() {});
    } catch (JsonProcessingException e) {
      throw new IllegalArgumentException(e.getOriginalMessage(), e);
    }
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
