package dev.converge.node.http.auth;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.converge.node.config.AccessConfig.AuditLevel;
import dev.converge.node.http.RoutePaths;
import dev.converge.node.http.Router;
import dev.converge.node.http.message.HttpRequest;
import dev.converge.node.json.Json;
import dev.converge.node.load.RateLimit;
import dev.converge.node.security.access.Principal;
import dev.converge.node.security.access.Role;
import dev.converge.replica.logging.Loggers;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Writes the audit log: a line of JSON for each request that requires at least the configured role,
 * and for each that is denied. It never logs a body, a query or a token. Thread-safe.
 */
public final class Audit {
  /** The name of the logger, by which its lines can be routed to a separate file. */
  static final String LOGGER = "dev.converge.audit";

  private static final Set<Integer> REFUSALS = Set.of(401, 403);
  private static final int MOST_REFUSALS = 100;

  private final Optional<Role> least;
  private final boolean isOn;
  private final Consumer<String> log;

  /** A per-caller limit on logged refusals, so that an unknown caller cannot flood the log. */
  private final RateLimit refusals = new RateLimit(Duration.ofSeconds(1), MOST_REFUSALS);

  public Audit(AuditLevel level) {
    this(level, Loggers.of(LOGGER)::info);
  }

  Audit(AuditLevel level, Consumer<String> log) {
    this.isOn = level != AuditLevel.NONE;
    this.least =
        switch (level) {
          case NONE -> Optional.empty();
          case READ -> Optional.of(Role.READ);
          case WRITE -> Optional.of(Role.WRITE);
          case OPERATE -> Optional.of(Role.OPERATE);
        };
    this.log = log;
  }

  /**
   * Logs a completed request, if it is to be audited.
   *
   * @param match null if the request was not routed, or has no route
   * @param who null if the caller is unknown
   */
  public void completed(
      HttpRequest request, Router.@Nullable Match match, @Nullable Principal who, int status) {
    boolean isRefusal = isOn && REFUSALS.contains(status);
    if (isRefusal
        ? refusals.take(RequestRates.caller(request, who), System.nanoTime()).isZero()
        : match != null && counts(match.route())) {
      log.accept(line(request, match, who, status));
    }
  }

  private boolean counts(Router.Route route) {
    // Readers may sync too, but a device's message can carry writes.
    boolean mayWrite = route.method().equals("POST") && route.pattern().equals(RoutePaths.SYNC);
    Optional<Role> role = mayWrite ? Optional.of(Role.WRITE) : route.access().role();
    return least.isPresent() && role.filter(one -> one.includes(least.get())).isPresent();
  }

  private static String line(
      HttpRequest request, Router.@Nullable Match match, @Nullable Principal who, int status) {
    ObjectNode line = Json.object().put("time", Instant.now().toString());
    if (who != null && !who.isAnybody()) {
      line.put("name", who.name());
    }
    if (who != null) {
      line.put("role", who.role().toString());
    }
    line.put("address", RequestRates.address(request)).put("method", request.method());
    if (match != null) {
      line.put("route", match.route().pattern());
      for (String name : List.of("key", "type", "id")) {
        String value = match.path().get(name);
        if (value != null) {
          line.put(name, value);
        }
      }
    }
    return new String(Json.write(line.put("status", status)), StandardCharsets.UTF_8);
  }
}
