package dev.converge.node.testing;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.net.URLEncoder;
import java.util.List;
import java.util.function.Function;

/** Lists with states. Even a short one has several pages if the node stalls for a second. */
public final class ListPages {
  private ListPages() {}

  /** Returns all pages of a list as one; {@code path} must have a query. */
  public static JsonNode joined(String path, Function<String, JsonNode> get) {
    ObjectNode all = get.apply(path).deepCopy();
    while (all.path("next").isTextual()) {
      JsonNode page =
          get.apply(path + "&after=" + URLEncoder.encode(all.path("next").asText(), UTF_8));
      for (String field : List.of("ids", "entities", "problems")) {
        page.path(field).forEach(entry -> all.withArrayProperty(field).add(entry));
      }
      all.set("next", page.required("next"));
    }
    return all;
  }
}
