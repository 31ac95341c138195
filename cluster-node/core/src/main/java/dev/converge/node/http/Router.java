package dev.converge.node.http;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.http.javadsl.model.HttpHeader;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.model.headers.RawHeader;

/**
 * The table of routes: method and path pattern to handler. A pattern's {@code {name}} stands for
 * one decoded segment, which may contain slashes. A table, so that the routes can be listed and
 * compared with their documentation.
 */
public final class Router {
  /** Answers a call; may also throw what {@link Problem#of} understands. */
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
   * @param access who may ask
   * @param handler what answers
   * @param showsValues whether the client may say how numbers are shown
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
   * A route, taken apart once.
   *
   * @param parts the segments of its pattern
   */
  private record Parted(Route route, List<String> parts) {
    Parted(Route route) {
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
   * A route that fits.
   *
   * @param route the route
   * @param path the values of its placeholders
   */
  public record Match(Route route, Map<String, String> path) {
    public Handler handler() {
      Handler shown =
          route.showsValues()
              ? call -> NumbersAsText.answer(call, route.handler())
              : route.handler();
      return call -> Preconditions.guard(call, route, shown);
    }
  }

  private final List<Parted> routes = new ArrayList<>();
  private final Placement placement;

  /** Creates a table whose routes all run on this node. */
  public Router() {
    this((route, at) -> route.handler());
  }

  public Router(Placement placement) {
    this.placement = placement;
  }

  /**
   * Adds a route. What its pattern calls {@code {key}} is a key of the store, and {@code {type}}
   * with {@code {id}} an entity: whoever may not see it is kept off before the handler is called.
   * One that has them from elsewhere, or lists some, asks {@code ScopeCheck} itself.
   */
  public Router add(String method, String pattern, Access access, Handler handler) {
    return add(method, pattern, access, call -> HostedAt.HERE, handler);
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
    routes.add(new Parted(new Route(method, pattern, access, placed, showsValues)));
    return this;
  }

  /** Returns a route's access rule; empty if there is no such route. */
  public Optional<Access> access(String method, String pattern) {
    return routes().stream()
        .filter(route -> route.method().equals(method) && route.pattern().equals(pattern))
        .map(Route::access)
        .findFirst();
  }

  public List<Route> routes() {
    return routes.stream().map(Parted::route).toList();
  }

  /**
   * Returns the first route that fits; for OPTIONS one that says which methods do.
   *
   * @throws Problem 404 if no pattern does, 405 if one does for another method
   */
  public Match find(String method, List<String> segments) {
    Set<String> others = new TreeSet<>();
    String pattern = "";
    for (Parted parted : routes) {
      if (parted.matches(segments)) {
        Route route = parted.route();
        if (route.method().equals(method)) {
          return new Match(route, parted.values(segments));
        }
        others.add(route.method());
        pattern = route.pattern();
      }
    }
    if (others.isEmpty()) {
      throw Problem.notFound("no route matches /" + String.join("/", segments));
    }
    if (method.equals("OPTIONS")) {
      HttpResponse answer = Responses.noContent().addHeader(allow(others));
      Handler handler = call -> CompletableFuture.completedFuture(answer);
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
    return RawHeader.create("Allow", String.join(", ", all));
  }
}
