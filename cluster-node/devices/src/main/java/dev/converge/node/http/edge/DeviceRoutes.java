package dev.converge.node.http.edge;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.converge.edge.protocol.WriteName;
import dev.converge.node.http.Access;
import dev.converge.node.http.Call;
import dev.converge.node.http.HostedTypes;
import dev.converge.node.http.Problem;
import dev.converge.node.http.ProblemType;
import dev.converge.node.http.Responses;
import dev.converge.node.http.Router;
import dev.converge.node.http.auth.AccessGuard;
import dev.converge.node.http.auth.ScopeCheck;
import dev.converge.node.http.message.HttpResponse;
import dev.converge.node.json.Fields;
import dev.converge.node.json.Json;
import dev.converge.node.security.access.Principal;
import dev.converge.node.security.access.Role;
import dev.converge.node.security.access.Scopes;
import dev.converge.node.security.access.Token;
import dev.converge.node.sync.DeviceServices;
import dev.converge.node.sync.gateway.DeviceDirectory;
import dev.converge.node.sync.registry.DeviceRegistry;
import dev.converge.pekko.CommandRefusedException;
import dev.converge.replica.threads.Failures;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/** {@code /v1/devices}: lists, enrols and revokes devices; see {@code docs/fleets.md}. */
final class DeviceRoutes {
  private static final String PATH = "/v1/devices";
  private static final int MAX_SCOPES = 100;
  private static final Instant LAST_DAY = Instant.parse("9999-12-31T23:59:59Z");

  private final DeviceRegistry registry;
  private final DeviceDirectory directory;
  private final HostedTypes types;
  private final List<String> enrollers;
  private final AccessGuard access;

  DeviceRoutes(DeviceServices edge, HostedTypes types, List<String> enrollers, AccessGuard access) {
    this.access = access;
    this.registry = edge.registry();
    this.directory = edge.directory();
    this.types = types;
    this.enrollers = enrollers;
  }

  void addTo(Router router) {
    router.add("GET", PATH, Access.READ, this::list);
    router.add("POST", PATH, Access.WRITE, this::enrol);
    router.add("GET", PATH + "/{device}", Access.READ, this::show);
    router.add("DELETE", PATH + "/{device}", Access.OPERATE, this::revoke);
  }

  private CompletionStage<HttpResponse> list(Call call) {
    call.onlyQuery("online", "prefix", "after", "limit", "user");
    ScopeCheck.all(call.who(), "reading the device list");
    String online = call.query("online", "false");
    if (!List.of("", "true", "false").contains(online)) {
      throw Problem.badParameter(
          "online", "query parameter 'online' must be true or false, not '" + online + "'");
    }
    return directory
        .list(
            call.query("prefix", ""),
            call.query("after", ""),
            !online.equals("false"),
            call.number("limit", 100, 1, DeviceDirectory.MAX_PAGE),
            Optional.ofNullable(call.query().get("user")))
        .thenApply(Responses::json);
  }

  private CompletionStage<HttpResponse> show(Call call) {
    call.onlyQuery();
    ScopeCheck.all(call.who(), "reading the device list");
    String device = name(call.key("device"));
    return directory
        .list(device, "", false, 1)
        .thenApply(page -> {
          JsonNode first = page.path("devices").path(0);
          if (!first.path("device").asText().equals(device)) {
            throw Problem.notFound(
                "device '"
                    + device
                    + "' not found: it is not enrolled and has not synced recently");
          }
          return Responses.json(first);
        });
  }

  private CompletionStage<HttpResponse> enrol(Call call) {
    call.onlyQuery();
    Principal who = call.who();
    // A device's token outlives the one that made it, so not every writer may make one.
    boolean isOperator = who.role() == Role.OPERATE && who.scopes().isAll();
    if (!isOperator && !enrollers.contains(who.name())) {
      throw new Problem(
          ProblemType.FORBIDDEN,
          "enrolling a device requires the role operate without scope restrictions,"
              + " or a token listed in converge.edge.enrollers");
    }
    Fields fields = call.fields();
    String device = name(fields.text("device"));
    List<String> reads = scopes(fields, "types", who.scopes().types(), "your token");
    List<String> writes = scopes(fields, "writes", reads, "'types'");
    Optional<Instant> until = until(fields, access.deviceExpiry(call.request(), who));
    fields.end();
    return registry
        .enrol(device, reads, writes, who, isOperator, until)
        .handle((token, error) -> {
          if (error != null) {
            throw Failures.cause(error) instanceof CommandRefusedException taken
                ? Problem.conflict(String.valueOf(taken.getMessage()))
                : Problem.of(error);
          }
          ObjectNode body = Json.object().put("device", device).put("token", token);
          until.ifPresent(end -> body.put("until", end.toString()));
          return Responses.json(body).withStatus(201);
        });
  }

  /** Reads the expiry of a device's token; {@code latest} if the field is absent. */
  private static Optional<Instant> until(Fields fields, Optional<Instant> latest) {
    if (!fields.has("until")) {
      return latest;
    }
    Instant until;
    try {
      until = Token.until(fields.text("until"));
    } catch (IllegalArgumentException e) {
      throw Problem.badRequest(String.valueOf(e.getMessage()));
    }
    if (!until.isAfter(Instant.now()) || until.isAfter(LAST_DAY)) {
      throw Problem.badRequest("'until' must be in the future and before the year 10000");
    }
    if (latest.isPresent() && until.isAfter(latest.get())) {
      throw new Problem(
          ProblemType.FORBIDDEN,
          "'until' must not be later than " + latest.get() + " for your token");
    }
    return Optional.of(until.truncatedTo(ChronoUnit.MILLIS));
  }

  /** Reads scopes that lie within {@code outer}; those themselves if the field is absent. */
  private List<String> scopes(Fields fields, String field, List<String> outer, String outerName) {
    if (!fields.has(field)) {
      return outer;
    }
    List<String> scopes = fields.texts(field);
    if (scopes.size() > MAX_SCOPES) {
      throw Problem.badRequest("'" + field + "' must have at most " + MAX_SCOPES + " entries");
    }
    for (String scope : scopes) {
      String[] parts = Call.checkKey(field, scope).split(":", 2);
      if (types.find(parts[0]).isEmpty()) {
        throw Problem.badRequest(
            "'"
                + field
                + "' must contain scopes such as note or note:north/; entity type '"
                + parts[0]
                + "' not found");
      }
      if (!new Scopes(List.of(), outer).hasEntity(parts[0], parts.length == 1 ? "" : parts[1])) {
        throw new Problem(
            ProblemType.FORBIDDEN, "scope '" + scope + "' exceeds what " + outerName + " allows");
      }
    }
    return scopes;
  }

  private CompletionStage<HttpResponse> revoke(Call call) {
    call.onlyQuery();
    return registry
        .revoke(name(call.key("device")), call.who())
        .thenApply(_ -> Responses.noContent());
  }

  private static String name(String device) {
    try {
      return WriteName.checkDevice(device);
    } catch (IllegalArgumentException e) {
      throw Problem.badParameter("device", String.valueOf(e.getMessage()));
    }
  }
}
