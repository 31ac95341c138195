package dev.converge.node.http.auth;

import dev.converge.node.config.AccessConfig;
import dev.converge.node.config.NodeConfig;
import dev.converge.node.config.internal.PublicLinkSettings;
import dev.converge.node.config.internal.RateConfig;
import dev.converge.node.http.Access;
import dev.converge.node.http.ClientContext;
import dev.converge.node.http.Problem;
import dev.converge.node.http.ProblemType;
import dev.converge.node.http.RoutePaths;
import dev.converge.node.http.Router;
import dev.converge.node.http.Subprotocols;
import dev.converge.node.http.message.HttpHeader;
import dev.converge.node.http.message.HttpRequest;
import dev.converge.node.security.NodeTls;
import dev.converge.node.security.access.Credentials;
import dev.converge.node.security.access.Credentials.RefusedException;
import dev.converge.node.security.access.Principal;
import dev.converge.node.security.access.Role;
import dev.converge.node.security.access.Scopes;
import dev.converge.node.sync.registry.DeviceRegistry;
import dev.converge.replica.threads.Failures;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Supplier;
import javax.net.ssl.SSLEngine;
import org.jspecify.annotations.Nullable;

/**
 * Provides TLS for connections, authenticates callers, and authorizes them for a route: by its
 * role, and by their scopes if the path names a key or an entity. Routes that name them elsewhere
 * call {@link ScopeCheck}. Thread-safe.
 */
public final class AccessGuard {
  /** Allows everything to every caller, as on a node without tokens. */
  public static final AccessGuard NONE =
      new AccessGuard(
          Optional.empty(),
          Optional.empty(),
          Optional.of(Role.OPERATE),
          new RequestRates(RateConfig.DEFAULT),
          new BrowserSessions(0));

  private static final HttpHeader EXPIRED =
      new HttpHeader(
          "WWW-Authenticate",
          "Bearer error=\"invalid_token\", error_description=\"The access token expired\"");

  private static final String BEARER = "Bearer ";

  private static final Principal NODE = Principal.anybody(Role.OPERATE);

  /** The principal for open routes, which has access to no data. */
  private static final CompletableFuture<Principal> NO_ACCESS =
      CompletableFuture.completedFuture(
          new Principal("", Role.READ, new Scopes(List.of(), List.of()), Optional.empty()));

  private final Optional<NodeTls> tls;
  private final Optional<ConfiguredCallers> callers;
  private final Optional<Credentials> credentials;
  private final Optional<CompletableFuture<Principal>> anybody;
  private final Optional<Credentials> devices;
  private final RequestRates rates;
  private final BrowserSessions sessions;
  private final PublicLinks links;
  private final NamedUsers namedUsers;

  /**
   * Creates a guard.
   *
   * @param credentials the known callers; empty if authentication is off
   * @param withoutToken the role of anonymous callers; empty if they may do nothing
   */
  AccessGuard(
      Optional<NodeTls> tls,
      Optional<Credentials> credentials,
      Optional<Role> withoutToken,
      RequestRates rates,
      BrowserSessions sessions) {
    this(
        tls,
        Optional.empty(),
        credentials,
        Optional.empty(),
        withoutToken,
        rates,
        sessions,
        PublicLinkSettings.OFF,
        Set.of());
  }

  private AccessGuard(
      Optional<NodeTls> tls,
      Optional<ConfiguredCallers> callers,
      Optional<Credentials> credentials,
      Optional<Credentials> devices,
      Optional<Role> withoutToken,
      RequestRates rates,
      BrowserSessions sessions,
      PublicLinkSettings links,
      Set<String> onBehalfOf) {
    this.namedUsers = new NamedUsers(onBehalfOf);
    this.links = new PublicLinks(links, System::nanoTime);
    this.callers = callers;
    this.devices = devices;
    this.rates = rates;
    this.sessions = sessions;
    this.tls = tls;
    this.credentials = credentials;
    this.anybody =
        withoutToken.map(role -> CompletableFuture.completedFuture(Principal.anybody(role)));
  }

  /**
   * Creates the guard of a node.
   *
   * @param devices authenticates enrolled devices, even if the node requires no other tokens
   * @throws IllegalStateException if the tokens file is invalid
   */
  public static AccessGuard of(NodeConfig node, Optional<Credentials> devices) {
    AccessConfig config = node.access();
    ConfiguredCallers callers = new ConfiguredCallers(node);
    return new AccessGuard(
        node.tls().map(NodeTls::of),
        Optional.of(callers),
        callers.credentials(),
        devices,
        withoutToken(config),
        new RequestRates(node.httpAccess().rates()),
        new BrowserSessions(node.http().port()),
        node.rules().links(),
        config.onBehalfOf());
  }

  /** Returns the role of callers without credentials; empty if they may do nothing. */
  private static Optional<Role> withoutToken(AccessConfig config) {
    return switch (config.withoutToken()) {
      case NONE -> Optional.empty();
      case READ -> Optional.of(Role.READ);
      case WRITE -> Optional.of(Role.WRITE);
      case OPERATE -> Optional.of(Role.OPERATE);
    };
  }

  public Optional<Supplier<SSLEngine>> tlsEngines() {
    return tls.map(it -> it::serverForAll);
  }

  public boolean isEncrypted() {
    return tls.isPresent();
  }

  /** Returns whether credentials are configured, so that a caller's access can be revoked. */
  boolean hasCredentials() {
    return credentials.isPresent();
  }

  /**
   * Authenticates and authorizes a request.
   *
   * @param known receives the authenticated caller, even if authorization then fails
   * @return fails with a {@link Problem}: 401 if the caller is unknown, and 403 if access is denied
   */
  public CompletionStage<Principal> admit(
      HttpRequest request, Router.Match match, Consumer<Principal> known) {
    Router.Route route = match.route();
    if (route.access() == Access.OPEN) {
      // The response to OPTIONS is the same for all ids, and its match names no type.
      String type = route.pattern().startsWith(RoutePaths.PUBLIC) ? match.path().get("type") : null;
      if (type == null) {
        return NO_ACCESS;
      }
      Principal reader = links.admit(RequestRates.address(request), type);
      known.accept(reader);
      return CompletableFuture.completedFuture(reader);
    }
    if (route.access() == Access.NODE) {
      checkNode(request);
      return CompletableFuture.completedFuture(NODE);
    }
    return who(request)
        .handle((who, error) -> {
          if (error != null) {
            throw token(request).isPresent() ? invalidToken(request, error) : Problem.of(error);
          }
          known.accept(who);
          check(who, route);
          UserRoutes.check(who, route);
          checkScopes(who, match);
          rates.count(request, who);
          return who;
        });
  }

  public NamedUsers namedUsers() {
    return namedUsers;
  }

  /** Returns the types that public links can show. Without any, a node has no such routes. */
  public Set<String> publicTypes() {
    return links.types();
  }

  /** Returns the root of the Yjs documents whose text public links show, or an empty string. */
  public String publicRichText() {
    return links.richText();
  }

  /** Counts a public link that has led nowhere, which may be a guess. */
  public void completed(HttpRequest request, @Nullable Principal who, int status) {
    if (status == 404 && who != null && who.hasPublicLink()) {
      links.missed(RequestRates.address(request));
    }
  }

  private Problem invalidToken(HttpRequest request, Throwable error) {
    Problem problem = Problem.of(error);
    // An expired token is no guess, and its client renews it on a 401.
    return problem.is(ProblemType.UNAUTHORIZED) && !problem.hasHeader(EXPIRED)
        ? rates.wrongToken(request, problem)
        : problem;
  }

  /** Returns the node's configuration warnings. */
  public List<String> warnings() {
    return callers.map(ConfiguredCallers::warnings).orElse(List.of());
  }

  /**
   * Returns when the token of a device expires that this request enrols; empty for never. A JWT
   * lasts minutes, so its devices can be given a lifetime of their own.
   */
  public Optional<Instant> deviceExpiry(HttpRequest request, Principal who) {
    return callers
        .flatMap(known -> token(request).flatMap(known::deviceLifetime))
        .map(lifetime -> Instant.now().truncatedTo(ChronoUnit.SECONDS).plus(lifetime))
        .or(who::until);
  }

  public BrowserSessions sessions() {
    return sessions;
  }

  /** Returns the principal of a token presented for sign-in. Fails as {@link #admit}. */
  public CompletionStage<Principal> principalOf(HttpRequest request, String token) {
    if (credentials.isEmpty()) {
      throw Problem.badRequest("cannot sign in: token authentication is not enabled on this node");
    }
    return principalOf(credentials.get(), token)
        .handle((who, error) -> {
          if (error != null) {
            throw invalidToken(request, error);
          }
          return who;
        });
  }

  private static CompletionStage<Principal> principalOf(Credentials known, String token) {
    return found(
        known.principalOf(token),
        () -> {
          throw unknown("unknown token; create one with ./converge token create");
        });
  }

  private void checkNode(HttpRequest request) {
    if (tls.isPresent() && request.tls().filter(session -> tls.get().isNode(session)).isEmpty()) {
      throw new Problem(
          ProblemType.NODES_ONLY,
          "this route is for cluster nodes and requires a node certificate");
    }
  }

  private static void check(Principal who, Router.Route route) {
    if (who.device().isPresent() && !route.pattern().equals(RoutePaths.SYNC)) {
      throw new Problem(
          ProblemType.FORBIDDEN, "a device token is valid only for " + RoutePaths.SYNC);
    }
    route
        .access()
        .role()
        .filter(role -> !who.role().includes(role))
        .ifPresent(role -> {
          String what = route.method() + " " + route.pattern() + " requires the role " + role;
          throw who.isAnybody()
              ? unknown("anonymous callers have the role " + who.role() + "; " + what, "")
              : new Problem(
                  ProblemType.FORBIDDEN,
                  "'" + who.name() + "' has the role " + who.role() + "; " + what);
        });
  }

  /**
   * Checks the caller's scopes against the path's parameters, which are named alike on all routes
   * so that none can omit the check. An operator action that names no data, such as a backup,
   * concerns all data.
   */
  private static void checkScopes(Principal who, Router.Match match) {
    if (who.scopes().isAll()) {
      return;
    }
    Map<String, String> path = match.path();
    String key = path.get("key");
    String type = path.get("type");
    String id = path.get("id");
    if (key != null) {
      ScopeCheck.key(who, key);
    } else if (type != null && id != null) {
      if (!mayBeMerge(who, match.route(), type, id)) {
        ScopeCheck.entity(who, type, id);
      }
    } else if (match.route().access() == Access.OPERATE) {
      ScopeCheck.all(who, match.route().method() + " " + match.route().pattern());
    }
  }

  /** Access rules narrow a user's scopes, which must not stop sessions; the route checks itself. */
  private static boolean mayBeMerge(Principal who, Router.Route route, String type, String id) {
    return who.user().isPresent()
        && ClientContext.isMergeTarget(type, id)
        && route.method().equals("GET")
        && route.pattern().equals("/v1/entities/{type}/{id}");
  }

  /**
   * Authenticates the caller, regardless of the route. Fails with a 401 {@link Problem} if the
   * credentials are unknown or no longer valid.
   */
  CompletionStage<Principal> who(HttpRequest request) {
    return sessions.isShared() && bearer(request).isEmpty()
        ? sessions.refresh(request).thenCompose(_ -> identified(request))
        : identified(request);
  }

  private CompletionStage<Principal> identified(HttpRequest request) {
    Optional<String> token = token(request);
    if (token.isPresent() || credentials.isEmpty()) {
      return who(token);
    }
    Credentials known = credentials.get();
    Optional<String> program =
        tls.flatMap(it -> request.tls().flatMap(session -> it.program(session)));
    return program.isEmpty()
        ? nobody()
        : found(
            known.principalNamed(program.get()),
            () ->
                anybody.isPresent()
                    ? nobody()
                    : CompletableFuture.failedFuture(
                        unknown(
                            "unknown client certificate name '"
                                + program.get()
                                + "'; register it with ./converge token create")));
  }

  /** Authenticates a caller by a token alone. Fails as {@link #who(HttpRequest)}. */
  public CompletionStage<Principal> who(Optional<String> token) {
    if (devices.isPresent() && token.isPresent() && DeviceRegistry.isDeviceToken(token.get())) {
      return principalOf(devices.get(), token.get());
    }
    return token.isPresent() && credentials.isPresent()
        ? principalOf(credentials.get(), token.get())
        : nobody();
  }

  /** Returns the token of a request, from a header or by its cookie. */
  public Optional<String> token(HttpRequest request) {
    return sentToken(request).or(() -> sessions.token(request));
  }

  static Optional<String> sentToken(HttpRequest request) {
    return bearer(request).or(() -> Subprotocols.token(request));
  }

  private static Optional<String> bearer(HttpRequest request) {
    return request
        .getHeader("Authorization")
        .map(HttpHeader::value)
        .filter(value -> value.regionMatches(true, 0, BEARER, 0, BEARER.length()))
        .map(value -> value.substring(BEARER.length()).strip());
  }

  private static CompletionStage<Principal> found(
      CompletionStage<Optional<Principal>> lookup, Supplier<CompletionStage<Principal>> ifNot) {
    return lookup
        .exceptionally(error -> {
          Throwable cause = Failures.cause(error);
          throw cause instanceof RefusedException refusal ? refused(refusal) : Problem.of(cause);
        })
        .thenCompose(who ->
            who.<CompletionStage<Principal>>map(CompletableFuture::completedFuture)
                .orElseGet(ifNot));
  }

  private CompletionStage<Principal> nobody() {
    return anybody
        .<CompletionStage<Principal>>map(it -> it)
        .orElseGet(() ->
            CompletableFuture.failedFuture(
                unknown(
                    credentials.isPresent()
                        ? "authentication required: send 'authorization: Bearer TOKEN'; create a"
                            + " token with ./converge token create"
                        : "authentication required, but this node has no tokens; run ./converge"
                            + " token create and set converge.security.tokens-file, or on"
                            + " loopback set converge.security.without-token = operate",
                    "")));
  }

  private static Problem refused(RefusedException refusal) {
    String detail = String.valueOf(refusal.getMessage());
    return refusal.isExpired()
        ? new Problem(ProblemType.UNAUTHORIZED, detail).withHeader(EXPIRED)
        : unknown(detail);
  }

  private static Problem unknown(String detail) {
    return unknown(detail, " error=\"invalid_token\"");
  }

  /** Builds a 401 problem with the challenge of RFC 6750. */
  private static Problem unknown(String detail, String error) {
    return new Problem(ProblemType.UNAUTHORIZED, detail)
        .withHeader(new HttpHeader("WWW-Authenticate", "Bearer" + error));
  }
}
