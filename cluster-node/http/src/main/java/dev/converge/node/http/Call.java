package dev.converge.node.http;

import com.fasterxml.jackson.databind.JsonNode;
import dev.converge.entity.internal.json.Numbers;
import dev.converge.node.http.message.HttpHeader;
import dev.converge.node.http.message.HttpRequest;
import dev.converge.node.json.Fields;
import dev.converge.node.json.Json;
import dev.converge.node.security.access.Principal;
import dev.converge.node.store.Key;
import dev.converge.node.store.StoreLimitException;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;

/**
 * One request with its complete body, as a route sees it. Its getters throw a {@link Problem} that
 * names the invalid input.
 *
 * @param request the request
 * @param path the decoded values of the route's placeholders
 * @param query the query parameters
 * @param body the body; empty for none
 * @param who the caller
 * @param share the caller's share of the node
 * @param known query parameters that are accepted although the route does not read them
 * @param partition the partition for which a worker runs this request as the host, if it does
 * @param route set for a handler that may send parts of its request to other workers
 */
@SuppressWarnings("ArrayRecordComponent") // lives for one request and is never compared
public record Call(
    HttpRequest request,
    Map<String, String> path,
    Map<String, String> query,
    byte[] body,
    Principal who,
    CallerShare share,
    Set<String> known,
    OptionalInt partition,
    Optional<Router.Route> route) {
  public Call(
      HttpRequest request,
      Map<String, String> path,
      Map<String, String> query,
      byte[] body,
      Principal who,
      CallerShare share,
      Set<String> known) {
    this(request, path, query, body, who, share, known, OptionalInt.empty(), Optional.empty());
  }

  /** Returns a copy that accepts a query parameter which is read elsewhere. */
  Call knowing(String parameter) {
    return new Call(request, path, query, body, who, share, Set.of(parameter), partition, route);
  }

  /** Returns a copy that runs at the host of a partition. */
  public Call at(int host) {
    return new Call(request, path, query, body, who, share, known, OptionalInt.of(host), route);
  }

  /** Returns a copy that knows its route. */
  public Call of(Router.Route own) {
    return new Call(request, path, query, body, who, share, known, partition, Optional.of(own));
  }

  /** Returns a key or id in the path: 1 to 512 bytes of UTF-8. */
  public String key(String name) {
    return checkKey(name, path.getOrDefault(name, ""));
  }

  /** Validates a key or id: 1 to 512 bytes of UTF-8. */
  public static String checkKey(String name, String key) {
    return check(name, key, Key::check);
  }

  /** Validates a key or id that may be newly created. */
  public static String checkNewKey(String name, String key) {
    return check(name, key, Key::checkNew);
  }

  private static String check(String name, String key, Consumer<String> rule) {
    try {
      rule.accept(key);
      return key;
    } catch (StoreLimitException e) {
      throw Problem.badParameter(name, "'" + name + "': " + e.getMessage());
    }
  }

  /** Returns the body as the fields of a JSON object. */
  public Fields fields() {
    return Fields.of("the body", json());
  }

  /** Returns the body as JSON. */
  public JsonNode json() {
    JsonNode json = Json.read(body);
    Numbers.check(json);
    return json;
  }

  /** Rejects query parameters that the route does not support. */
  public void onlyQuery(String... ofRoute) {
    if (query.isEmpty()) {
      return;
    }
    Set<String> all = new TreeSet<>(known);
    all.addAll(List.of(ofRoute));
    Set<String> unknown = new TreeSet<>(query.keySet());
    unknown.removeAll(all);
    if (!unknown.isEmpty()) {
      throw Problem.badParameter(
          unknown.iterator().next(),
          "unknown query parameter " + unknown + "; supported parameters: " + all);
    }
  }

  /** Returns a query parameter, or {@code ifAbsent}. */
  public String query(String name, String ifAbsent) {
    return query.getOrDefault(name, ifAbsent);
  }

  /**
   * Returns an integer in the query between {@code least} and {@code most}, or {@code ifAbsent}.
   */
  public int number(String name, int ifAbsent, int least, int most) {
    String text = query.get(name);
    if (text == null) {
      return ifAbsent;
    }
    try {
      int value = Integer.parseInt(text);
      if (value >= least && value <= most) {
        return value;
      }
    } catch (NumberFormatException e) {
      // Reported below.
    }
    throw Problem.badParameter(
        name,
        "query parameter '"
            + name
            + "' must be an integer from "
            + least
            + " to "
            + most
            + ", not '"
            + text
            + "'");
  }

  /** Returns a duration in the query, or {@code ifAbsent}; see {@link #duration(String)}. */
  public Duration duration(String name, Duration ifAbsent) {
    return duration(name).orElse(ifAbsent);
  }

  /** Returns a duration in the query, such as {@code 2s} or {@code 500ms}, up to a minute. */
  public Optional<Duration> duration(String name) {
    String text = query.get(name);
    if (text == null) {
      return Optional.empty();
    }
    String lower = text.toLowerCase(Locale.ROOT);
    try {
      Duration value =
          lower.endsWith("ms")
              ? Duration.ofMillis(Long.parseLong(lower.substring(0, lower.length() - 2)))
              : lower.endsWith("s")
                  ? Duration.ofSeconds(Long.parseLong(lower.substring(0, lower.length() - 1)))
                  : Duration.ZERO;
      if (value.compareTo(Duration.ZERO) > 0 && value.compareTo(Duration.ofMinutes(1)) <= 0) {
        return Optional.of(value);
      }
    } catch (NumberFormatException | ArithmeticException e) {
      // Reported below.
    }
    throw Problem.badParameter(
        name,
        "query parameter '"
            + name
            + "' must be a duration of at most 60s, such as 2s or 500ms, not '"
            + text
            + "'");
  }

  /** Returns a header's value; several lines are joined into one list (RFC 9110). */
  public Optional<String> header(String name) {
    String all = null;
    for (HttpHeader header : request.headers()) {
      if (header.is(name)) {
        all = all == null ? header.value() : all + ", " + header.value();
      }
    }
    return Optional.ofNullable(all);
  }

  /** Returns whether the client prefers {@code media} to JSON. */
  public boolean prefers(String media) {
    return Accept.prefers(header("Accept").orElse(""), media);
  }

  /** Returns whether the client wants no body back. */
  public boolean wantsMinimal() {
    return header("Prefer")
        .map(value -> value.replace(" ", "").contains("return=minimal"))
        .orElse(false);
  }
}
