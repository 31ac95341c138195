package dev.converge.node.http.forwarding;

import dev.converge.node.http.Call;
import dev.converge.node.http.Router;
import dev.converge.node.http.message.HttpHeader;
import dev.converge.node.http.message.HttpRequest;
import dev.converge.node.json.Json;
import dev.converge.node.security.access.Principal;
import dev.converge.node.security.access.PrincipalJson;
import dev.converge.replica.remote.Wire;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;

/**
 * An authorized request on its way to the host of its partition. The deadline travels with the call
 * between the workers.
 *
 * @param pattern with {@code method}, identifies the route
 * @param caller the name under which the caller's limits are kept
 * @param headers without credentials; a repeated header is one list
 * @param trace the context of the receiving worker's span
 * @param body already decompressed
 */
@SuppressWarnings("ArrayRecordComponent") // lives for one request and is never compared
record RequestEnvelope(
    String method,
    String pattern,
    String uri,
    Map<String, String> path,
    Map<String, String> query,
    Map<String, String> headers,
    String contentType,
    Principal who,
    String caller,
    Map<String, String> trace,
    byte[] body) {
  private static final Wire<Principal> WHO =
      Wire.BYTES.as(
          bytes -> PrincipalJson.read(Json.read(bytes)),
          principal -> Json.write(PrincipalJson.write(principal)));

  static final Wire<RequestEnvelope> WIRE = Wire.of(RequestEnvelope.class, WHO.at("who"));

  /** Credentials, and what describes the connection or the body as it arrived. */
  private static final Set<String> OMITTED =
      Set.of(
          "authorization",
          "proxy-authorization",
          "cookie",
          "sec-websocket-protocol",
          "content-encoding",
          "content-type",
          "content-length",
          "transfer-encoding");

  static RequestEnvelope of(Call call, Router.Route route, Map<String, String> trace, byte[] body) {
    Map<String, String> headers = new HashMap<>();
    for (HttpHeader header : call.request().headers()) {
      String name = header.name().toLowerCase(Locale.ROOT);
      if (!OMITTED.contains(name)) {
        headers.merge(name, header.value(), (one, two) -> one + ", " + two);
      }
    }
    return new RequestEnvelope(
        route.method(),
        route.pattern(),
        call.request().target().text(),
        call.path(),
        call.query(),
        headers,
        call.request().mediaType(),
        call.who(),
        call.share().caller(),
        trace,
        body);
  }

  HttpRequest request() {
    List<HttpHeader> all = new ArrayList<>();
    headers.forEach((name, value) -> all.add(new HttpHeader(name, value)));
    all.add(new HttpHeader("Content-Type", contentType));
    return HttpRequest.of(method, uri).addHeaders(all).withContent(body);
  }
}
