package dev.converge.node.http.edge;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.converge.entity.internal.types.WireException;
import dev.converge.node.http.Access;
import dev.converge.node.http.Call;
import dev.converge.node.http.HostedAt;
import dev.converge.node.http.Problem;
import dev.converge.node.http.Router;
import dev.converge.node.http.auth.ScopeCheck;
import dev.converge.node.http.message.Body;
import dev.converge.node.http.message.HttpResponse;
import dev.converge.node.http.message.MediaTypes;
import dev.converge.node.json.Json;
import dev.converge.node.telemetry.ReadingCursor;
import dev.converge.node.telemetry.TelemetryQuery;
import dev.converge.node.telemetry.TelemetryService;
import dev.converge.telemetry.TelemetryType;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.DateTimeException;
import java.time.OffsetDateTime;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.apache.pekko.NotUsed;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.util.ByteString;

/**
 * {@code GET /v1/telemetry/{device}}: readings as JSON lines or CSV, streamed as fast as the client
 * takes them.
 */
final class TelemetryRoutes {
  private static final int MAX_FIELDS = 200;

  private final TelemetryService telemetry;
  private final Executor blocking;

  private record Format(String media, String header, Function<JsonNode, String> line) {
    ByteString page(List<ObjectNode> readings) {
      return ByteString.fromString(readings.stream().map(line).collect(Collectors.joining()));
    }
  }

  TelemetryRoutes(TelemetryService telemetry, Executor blocking) {
    this.telemetry = telemetry;
    this.blocking = blocking;
  }

  void addTo(Router router) {
    HostedAt host = call -> telemetry.partitionOf(call.key("device"));
    router.add("GET", "/v1/telemetry/{device}", Access.READ, host, this::readings);
  }

  private CompletionStage<HttpResponse> readings(Call call) {
    String device = call.key("device");

    call.onlyQuery("from", "to", "type", "limit", "format", "fields", "bom");
    ScopeCheck.entity(call.who(), TelemetryType.NAME, device);
    if (!TelemetryType.isDevice(device)) {
      throw Problem.badRequest(TelemetryType.DEVICE_RULE);
    }
    long limit =
        call.query().containsKey("limit")
            ? call.number("limit", 1, 1, Integer.MAX_VALUE)
            : Long.MAX_VALUE;
    TelemetryQuery query =
        new TelemetryQuery(
            device,
            time(call, "from", Long.MIN_VALUE),
            time(call, "to", Long.MAX_VALUE),
            call.query("type", ""),
            limit);
    if (query.from() > query.to()) {
      throw Problem.badParameter("to", "'to' must not be before 'from'");
    }
    Format format = format(call);
    return CompletableFuture.supplyAsync(() -> respond(query, format), blocking);
  }

  private HttpResponse respond(TelemetryQuery query, Format format) {
    // A trial, while a failure can still be a status. The stream opens its own cursor, as it may
    // never be run.
    try (ReadingCursor trial = telemetry.open(query)) {
      trial.next();
    } catch (IOException | WireException e) {
      throw Problem.unavailable(
          "this node cannot read the telemetry (try another node): " + e.getMessage());
    }
    Source<ByteString, NotUsed> pages =
        Source.unfoldResource(
            () -> telemetry.open(query),
            cursor -> cursor.next().map(format::page),
            ReadingCursor::close);
    return HttpResponse.create()
        .withBody(
            Body.chunked(
                format.media(),
                Source.single(ByteString.fromString(format.header()))
                    .concat(pages)
                    .filter(ByteString::nonEmpty)));
  }

  private static Format format(Call call) {
    String name = call.query("format", call.prefers("text/csv") ? "csv" : "jsonl");
    String fields = call.query("fields", "");
    if (name.equals("csv")) {
      ReadingsCsv csv =
          new ReadingsCsv(fields.isEmpty() ? List.of() : List.of(fields.split(",", -1)));
      if (csv.fields().size() > MAX_FIELDS
          || Set.copyOf(csv.fields()).size() < csv.fields().size()) {
        throw Problem.badParameter(
            "fields", "'fields' must have at most " + MAX_FIELDS + " names, without duplicates");
      }
      String mark = call.query("bom", "false").equals("true") ? "\uFEFF" : "";
      return new Format("text/csv; charset=UTF-8", mark + csv.header(), csv::row);
    }
    if (!name.equals("jsonl")) {
      throw Problem.badParameter("format", "'format' must be jsonl or csv");
    }
    if (!fields.isEmpty()) {
      throw Problem.badParameter("fields", "'fields' requires format=csv");
    }
    return new Format(
        MediaTypes.NDJSON,
        "",
        reading -> new String(Json.show(reading), StandardCharsets.UTF_8) + "\n");
  }

  private static long time(Call call, String name, long ifAbsent) {
    String text = call.query().get(name);
    if (text == null) {
      return ifAbsent;
    }
    try {
      return text.matches("\\d{1,18}")
          ? Long.parseLong(text)
          : OffsetDateTime.parse(text.contains("T") ? text : text + "T00:00Z")
              .toInstant()
              .toEpochMilli();
    } catch (DateTimeException | ArithmeticException e) {
      throw Problem.badParameter(
          name,
          "'"
              + name
              + "' must be a timestamp such as 2026-05-04T12:00:00Z, a date, or Unix time"
              + " in milliseconds");
    }
  }
}
