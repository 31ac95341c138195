package dev.converge.node.http;

import dev.converge.node.http.message.HttpHeader;
import dev.converge.node.http.message.HttpRequest;
import dev.converge.node.http.message.HttpResponse;
import io.opentelemetry.api.OpenTelemetry;
import io.opentelemetry.api.common.AttributeKey;
import io.opentelemetry.api.trace.Span;
import io.opentelemetry.api.trace.SpanKind;
import io.opentelemetry.api.trace.StatusCode;
import io.opentelemetry.api.trace.Tracer;
import io.opentelemetry.context.Context;
import io.opentelemetry.context.propagation.TextMapGetter;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Creates a span for each request, as a child of the client's if it sends a {@code traceparent}.
 * The span is current while the handler is called, so it is the parent of the handler's spans.
 * Thread-safe.
 */
public final class RequestSpans {
  private static final AttributeKey<String> METHOD = AttributeKey.stringKey("http.request.method");
  private static final AttributeKey<String> ROUTE = AttributeKey.stringKey("http.route");
  private static final AttributeKey<String> PATH = AttributeKey.stringKey("url.path");
  private static final AttributeKey<Long> STATUS =
      AttributeKey.longKey("http.response.status_code");

  private static final TextMapGetter<HttpRequest> HEADERS =
      new TextMapGetter<>() {
        @Override
        public @Nullable String get(@Nullable HttpRequest request, String name) {
          return request == null
              ? null
              : request.getHeader(name).map(HttpHeader::value).orElse(null);
        }
      };

  private static final TextMapGetter<Map<String, String>> FIELDS =
      new TextMapGetter<>() {
        @Override
        public @Nullable String get(@Nullable Map<String, String> fields, String name) {
          return fields == null ? null : fields.get(name);
        }
      };

  private final OpenTelemetry telemetry;
  private final Tracer tracer;
  private final boolean showsIds;

  /** Creates spans with {@code telemetry}. */
  public RequestSpans(OpenTelemetry telemetry, boolean showsIds) {
    this.telemetry = telemetry;
    this.tracer = telemetry.getTracer("dev.converge.http");
    this.showsIds = showsIds;
  }

  /** Returns the current trace context, for {@link #within} on another worker. */
  public Map<String, String> current() {
    Map<String, String> fields = new HashMap<>();
    telemetry
        .getPropagators()
        .getTextMapPropagator()
        .inject(Context.current(), fields, (_, name, value) -> fields.put(name, value));
    return fields;
  }

  /** Runs a task in the trace context of another worker. */
  public <T> T within(Map<String, String> trace, Supplier<T> task) {
    return telemetry
        .getPropagators()
        .getTextMapPropagator()
        .extract(Context.root(), trace, FIELDS)
        .wrapSupplier(task)
        .get();
  }

  /** Runs {@code handler} within a span. */
  public CompletionStage<HttpResponse> around(
      HttpRequest request, Router.Route route, Supplier<CompletionStage<HttpResponse>> handler) {
    if (telemetry == OpenTelemetry.noop()) {
      return handler.get();
    }
    Context client =
        telemetry.getPropagators().getTextMapPropagator().extract(Context.root(), request, HEADERS);
    Span span =
        tracer
            .spanBuilder(route.method() + " " + route.pattern())
            .setSpanKind(SpanKind.SERVER)
            .setParent(client)
            .setAttribute(METHOD, route.method())
            .setAttribute(ROUTE, route.pattern())
            .startSpan();
    if (showsIds) {
      span.setAttribute(PATH, request.target().path());
    }
    CompletionStage<HttpResponse> pending;
    try {
      pending = client.with(span).wrapSupplier(handler).get();
    } catch (RuntimeException e) {
      end(span, Problem.of(e).response());
      throw e;
    }
    return pending.whenComplete(
        (response, error) -> end(span, error == null ? response : Problem.of(error).response()));
  }

  private static void end(Span span, HttpResponse response) {
    int status = response.status();
    span.setAttribute(STATUS, status);
    if (status >= 500) {
      span.setStatus(StatusCode.ERROR);
    }
    span.end();
  }
}
