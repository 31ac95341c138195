package dev.converge.node.http;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.converge.node.http.ApiSpec.Operation;
import dev.converge.node.http.message.Body;
import dev.converge.node.http.message.HttpHeader;
import dev.converge.node.http.message.HttpRequest;
import dev.converge.node.http.message.HttpResponse;
import dev.converge.node.json.Fields;
import dev.converge.node.json.Json;
import dev.converge.node.json.Schemas;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The headers {@code If-Match} and {@code If-None-Match} of a request (RFC 9110, section 13.1).
 * Every route evaluates them or refuses the request: a caller whose precondition was ignored would
 * overwrite data without noticing.
 *
 * @param ifMatch the tags of the header, or {@code *} alone; empty if it is absent
 * @param ifNoneMatch likewise
 */
public record Preconditions(List<String> ifMatch, List<String> ifNoneMatch) {
  private static final String IF_MATCH = "If-Match";
  private static final String IF_NONE_MATCH = "If-None-Match";
  private static final String IF_UNMODIFIED_SINCE = "If-Unmodified-Since";
  private static final List<String> ANY = List.of("*");
  private static final Pattern TAG =
      Pattern.compile("[\\s,]*+((?:W/)?\"[^\"\\s]*+\")\\s*+(?:,[\\s,]*+|$)");

  /**
   * Parses the headers.
   *
   * @throws Problem 400 if one is malformed
   */
  public static Preconditions of(Call call) {
    return new Preconditions(tags(call, IF_MATCH), tags(call, IF_NONE_MATCH));
  }

  /** Parses the fields {@code ifMatch} and {@code ifNoneMatch}, which have the headers' values. */
  public static Preconditions of(Fields fields) {
    return new Preconditions(tags(fields, "ifMatch"), tags(fields, "ifNoneMatch"));
  }

  private static List<String> tags(Fields fields, String name) {
    return fields.offers(name, Schemas::text)
        ? tags(fields.text(name), "the field '" + name + "'")
        : List.of();
  }

  private static List<String> tags(Call call, String header) {
    Optional<String> given = call.header(header);
    return given.isEmpty() ? List.of() : tags(given.get(), "the header '" + header + "'");
  }

  private static List<String> tags(String text, String what) {
    String value = text.strip();
    if (value.equals("*")) {
      return ANY;
    }
    List<String> tags = new ArrayList<>();
    Matcher next = TAG.matcher(value);
    do {
      if (!next.lookingAt()) {
        throw Problem.badRequest(what + " must be * or a list of ETags in double quotes");
      }
      tags.add(next.group(1));
      next.region(next.end(), value.length());
    } while (next.regionStart() < value.length());
    return tags;
  }

  /** Returns whether a request has one of the headers, which need not be valid. */
  public static boolean areIn(HttpRequest request) {
    return request.getHeader(IF_MATCH).isPresent() || request.getHeader(IF_NONE_MATCH).isPresent();
  }

  public boolean isEmpty() {
    return ifMatch.isEmpty() && ifNoneMatch.isEmpty();
  }

  /**
   * Returns whether both conditions hold for an entity.
   *
   * @param entity its JSON, which this method changes
   * @param exists whether it has any event
   */
  public boolean holdFor(ObjectNode entity, boolean exists) {
    List<String> current = new ArrayList<>();
    // An entity becomes final without a write, and that must not invalidate the caller's tag.
    for (boolean isFinal : new boolean[] {false, true}) {
      entity.put("final", isFinal);
      byte[] shown = Json.show(entity);
      current.add(tagOf(shown));
      current.add(tagOf(NumbersAsText.converted(shown)));
    }
    return holdFor(current, exists);
  }

  /** Works like {@link #holdFor(ObjectNode, boolean)} for the {@linkplain #tagOfState state}. */
  public boolean holdForState(ObjectNode entity, boolean exists) {
    String tentative = tagOfState(entity.put("final", false)).value();
    return holdFor(List.of(tentative, tagOfState(entity.put("final", true)).value()), exists);
  }

  private boolean holdFor(List<String> current, boolean exists) {
    boolean isExcluded =
        ifNoneMatch.equals(ANY)
            ? exists
            : ifNoneMatch.stream().anyMatch(tag -> current.contains(tag.replaceFirst("^W/", "")));
    return matches(ifMatch, current, exists) && !isExcluded;
  }

  /** Compares strongly: a weak tag never matches. */
  private static boolean matches(List<String> wanted, List<String> current, boolean exists) {
    return wanted.isEmpty()
        || (wanted.equals(ANY) ? exists : wanted.stream().anyMatch(current::contains));
  }

  private static String tagOf(byte[] document) {
    return Caching.tag(DocumentId.of(document)).value();
  }

  /**
   * Returns the tag of a linearizable entity. It omits the version, which also grows with
   * executions that have lost, which must not fail the next compare-and-set.
   */
  public static HttpHeader tagOfState(ObjectNode entity) {
    JsonNode covered = Json.array().add(entity.path("state")).add(entity.path("final"));
    return Caching.tag(DocumentId.of(Json.show(covered)));
  }

  /** Adds the tag of the entity in a command's response, for the caller's next precondition. */
  public static HttpResponse tagged(HttpResponse response) {
    return response.body() instanceof Body.Strict body && body.length() > 0
        ? response.addHeader(Caching.tag(DocumentId.of(body.data())))
        : response;
  }

  /**
   * Runs a route's handler under the request's preconditions. A write evaluates them itself if
   * {@link ApiSpec} lists the headers for it. {@link Caching} evaluates {@code If-None-Match} of a
   * read.
   *
   * @throws Problem 400 if the route cannot evaluate them
   */
  static CompletionStage<HttpResponse> guard(
      Call call, Router.Route route, Router.Handler handler) {
    if (route.method().equals("GET")) {
      return read(call, route, handler);
    }
    if (!route.method().equals("OPTIONS")) {
      for (String header : List.of(IF_MATCH, IF_NONE_MATCH, IF_UNMODIFIED_SINCE)) {
        if (call.header(header).isPresent()
            && operation(route).filter(it -> it.headers().contains(header)).isEmpty()) {
          throw unsupported(header, route);
        }
      }
    }
    return handler.handle(call);
  }

  private static CompletionStage<HttpResponse> read(
      Call call, Router.Route route, Router.Handler handler) {
    List<String> wanted = tags(call, IF_MATCH);
    boolean excludesAll = call.header(IF_NONE_MATCH).filter("*"::equals).isPresent();
    // A stream has no tag, and its handler acquires resources before it returns.
    if ((excludesAll || !wanted.isEmpty())
        && operation(route).filter(it -> streams(call, it)).isPresent()) {
      throw unsupported(wanted.isEmpty() ? IF_NONE_MATCH : IF_MATCH, route);
    }
    CompletionStage<HttpResponse> response = handler.handle(call);
    return wanted.isEmpty() ? response : response.thenApply(it -> requireMatch(wanted, it));
  }

  private static HttpResponse requireMatch(List<String> wanted, HttpResponse response) {
    int status = response.status();
    HttpResponse tagged = response.getHeader("ETag").isPresent() ? response : tagged(response);
    List<String> current = tagged.getHeader("ETag").map(HttpHeader::value).stream().toList();
    if ((status == 200 || status == 304) && !matches(wanted, current, true)) {
      throw new Problem(
          ProblemType.PRECONDITION_FAILED,
          "the current ETag does not match 'If-Match'; omit the header to read the"
              + " current version");
    }
    return response;
  }

  private static boolean streams(Call call, Operation operation) {
    List<String> types = operation.mediaTypes();
    return operation.statuses().contains("101")
        || types.contains("application/x-ndjson")
        || types.contains("application/octet-stream")
        || (types.contains("text/event-stream")
            && (types.size() == 1 || EventStream.isWanted(call)));
  }

  private static Optional<Operation> operation(Router.Route route) {
    return ApiSpec.operation(route.method(), route.pattern());
  }

  private static Problem unsupported(String header, Router.Route route) {
    return Problem.badRequest(
        route.method()
            + " "
            + route.pattern()
            + " does not support the header '"
            + header
            + "', so the request was not executed; remove the header, or use If-Match"
            + " with a single entity command");
  }
}
