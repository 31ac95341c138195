package dev.converge.node.http;

import dev.converge.node.http.message.HttpHeader;
import dev.converge.node.http.message.HttpResponse;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;

/**
 * The routing table, which maps a method and a path pattern to a handler. A pattern's {@code
 * {name}} stands for one decoded segment, which may contain slashes. It is a table so that the
 * routes can be listed and compared with their documentation.
 */
public final class Router {
  /** Responds to a call; may also throw what {@link Problem#of} understands. */
  public interface Handler {
    CompletionStage<HttpResponse> handle(Call call);
  }

  /** Decides where routes run. */
  public interface Placement {
    /** Returns a handler that runs that of a route here, or at the host that {@code at} selects. */
    Handler placed(Route route, HostedAt at);
  }

  /**
   * One route.
   *
   * @param method GET, POST or DELETE
   * @param pattern such as {@code /v1/data/{key}}
   * @param access the callers that are allowed
   * @param handler produces the response
   * @param showsValues whether the client may request numbers as strings
   */
  public record Route(
      String method,
      String pattern,
      Access access,
      Handler handler,
      boolean showsValues,
      Workload workload) {
    public Route(
        String method, String pattern, Access access, Handler handler, boolean showsValues) {
      this(method, pattern, access, handler, showsValues, Workload.of(method, pattern, access));
    }
  }

  /**
   * A route with its parsed pattern.
   *
   * @param parts the segments of its pattern
   */
  private record ParsedRoute(Route route, List<String> parts) {
    ParsedRoute(Route route) {
      this(
          route,
          route.pattern().equals("/")
              ? List.of()
              : List.of(route.pattern().substring(1).split("/", -1)));
    }

    private boolean matches(List<String> segments) {
      if (parts.size() != segments.size()) {
        return false;
      }
      for (int i = 0; i < parts.size(); i++) {
        if (!isPlaceholder(parts.get(i)) && !parts.get(i).equals(segments.get(i))) {
          return false;
        }
      }
      return true;
    }

    private Map<String, String> values(List<String> segments) {
      Map<String, String> values = new HashMap<>();
      for (int i = 0; i < parts.size(); i++) {
        String part = parts.get(i);
        if (isPlaceholder(part)) {
          values.put(part.substring(1, part.length() - 1), segments.get(i));
        }
      }
      return values;
    }

    private static boolean isPlaceholder(String part) {
      return part.startsWith("{");
    }
  }

  /**
   * A route that matches a request.
   *
   * @param route the route
   * @param path the values of its placeholders
   */
  public record Match(Route route, Map<String, String> path) {
    public Handler handler() {
      Handler shown =
          route.showsValues()
              ? call -> NumbersAsText.serve(call, route.handler())
              : route.handler();
      return call -> Preconditions.guard(call, route, shown);
    }
  }

  private final List<ParsedRoute> routes = new ArrayList<>();
  private final Map<Workload, Predicate<Match>> quick = new EnumMap<>(Workload.class);
  private final Placement placement;

  /** Creates a table whose routes all run on this node. */
  public Router() {
    this((route, _) -> route.handler());
  }

  public Router(Placement placement) {
    this.placement = placement;
  }

  /**
   * Adds a route. In its pattern, {@code {key}} is a store key, and {@code {type}} with {@code
   * {id}} is an entity; a caller without that scope is rejected before the handler is called. A
   * handler that takes them from elsewhere, or lists them, must call {@code ScopeCheck} itself.
   */
  public Router add(String method, String pattern, Access access, Handler handler) {
    return add(method, pattern, access, _ -> HostedAt.HERE, handler);
  }

  /**
   * Adds a route whose handler runs at the host of a partition. Its responses must end, because
   * they do not follow a partition that moves.
   */
  public Router add(String method, String pattern, Access access, HostedAt at, Handler handler) {
    boolean showsValues =
        ApiSpec.operation(method, pattern)
            .filter(operation -> operation.query().contains(NumbersAsText.PARAMETER))
            .isPresent();
    Handler placed = placement.placed(new Route(method, pattern, access, handler, showsValues), at);
    routes.add(new ParsedRoute(new Route(method, pattern, access, placed, showsValues)));
    return this;
  }

  /** Restricts {@link #isQuick} for a workload to the requests that meet a condition. */
  public Router quickOnlyIf(Workload workload, Predicate<Match> condition) {
    quick.put(workload, condition);
    return this;
  }

  /** Returns whether a connection's thread may serve the request, if it is small. */
  public boolean isQuick(Match match) {
    Workload workload = match.route().workload();
    Predicate<Match> condition = quick.get(workload);
    return workload.isQuick() && (condition == null || condition.test(match));
  }

  /** Returns a route's access rule; empty if there is no such route. */
  public Optional<Access> access(String method, String pattern) {
    return routes().stream()
        .filter(route -> route.method().equals(method) && route.pattern().equals(pattern))
        .map(Route::access)
        .findFirst();
  }

  public List<Route> routes() {
    return routes.stream().map(ParsedRoute::route).toList();
  }

  /**
   * Returns the first matching route; for OPTIONS, one that lists the allowed methods.
   *
   * @throws Problem 404 if no pattern matches, 405 if one matches only for another method
   */
  public Match find(String method, List<String> segments) {
    Set<String> others = new TreeSet<>();
    String pattern = "";
    for (ParsedRoute parsed : routes) {
      if (parsed.matches(segments)) {
        Route route = parsed.route();
        if (route.method().equals(method)) {
          return new Match(route, parsed.values(segments));
        }
        others.add(route.method());
        pattern = route.pattern();
      }
    }
    if (others.isEmpty()) {
      throw Problem.notFound("no route matches /" + String.join("/", segments));
    }
    if (method.equals("OPTIONS")) {
      HttpResponse response = Responses.noContent().addHeader(allow(others));
      Handler handler = _ -> CompletableFuture.completedFuture(response);
      return new Match(new Route(method, pattern, Access.OPEN, handler, false), Map.of());
    }
    throw new Problem(
            ProblemType.METHOD_NOT_ALLOWED,
            method + " is not allowed for this path; allowed methods: " + others)
        .withHeader(allow(others));
  }

  private static HttpHeader allow(Set<String> methods) {
    Set<String> all = new TreeSet<>(methods);
    if (methods.contains("GET")) {
      all.add("HEAD");
    }
    return new HttpHeader("Allow", String.join(", ", all));
  }
}
