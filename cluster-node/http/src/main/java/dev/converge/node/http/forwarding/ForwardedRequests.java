package dev.converge.node.http.forwarding;

import dev.converge.node.http.Call;
import dev.converge.node.http.NumbersAsText;
import dev.converge.node.http.Problem;
import dev.converge.node.http.Router;
import dev.converge.node.http.WriteOutcomes;
import dev.converge.node.http.admission.AdmissionControl;
import dev.converge.node.http.admission.AdmissionTicket;
import dev.converge.node.http.message.HttpRequest;
import dev.converge.node.http.message.HttpResponse;
import dev.converge.pekko.PartitionUnavailableException;
import dev.converge.replica.remote.Region;
import dev.converge.replica.remote.Region.Delivery;
import dev.converge.replica.remote.Service;
import dev.converge.replica.threads.Failures;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Serves the requests that other workers forward to this host. The receiving worker has applied the
 * caller's limits, but only this one knows its own backlog, so admission control runs again.
 * Thread-safe.
 */
public final class ForwardedRequests implements Service.Handler<RequestEnvelope, ResponseEnvelope> {
  /** Each call sets its own delivery and timeout. */
  static final Service<RequestEnvelope, ResponseEnvelope> SERVICE =
      Service.of("http/1", Delivery.ONCE, RequestEnvelope.WIRE, ResponseEnvelope.WIRE);

  private final Forwarding.Worker worker;
  private final Map<String, Router.Route> routes;
  private final AdmissionControl admission;

  private ForwardedRequests(
      Forwarding.Worker worker, Map<String, Router.Route> routes, AdmissionControl admission) {
    this.worker = worker;
    this.routes = routes;
    this.admission = admission;
  }

  /** Begins to serve these routes, by method and pattern, to the other workers. */
  public static void serve(
      Forwarding.Worker worker, Map<String, Router.Route> routes, AdmissionControl admission) {
    SERVICE.serve(worker.region(), new ForwardedRequests(worker, routes, admission));
  }

  @Override
  public CompletionStage<ResponseEnvelope> handle(
      Region.Request request, RequestEnvelope envelope) {
    int partition = request.partition();
    return CompletableFuture.completedFuture(envelope)
        .thenCompose(it -> admitted(it, partition))
        .thenCompose(response -> worker.bodies().begin(response, envelope.caller()))
        .exceptionallyCompose(
            error -> worker.bodies().begin(problem(error, envelope, partition), envelope.caller()));
  }

  private HttpResponse problem(Throwable error, RequestEnvelope envelope, int partition) {
    if (Failures.cause(error) instanceof PartitionUnavailableException closed
        && closed.partition() == partition) {
      throw closed; // nothing was executed, so the request follows the partition
    }
    return WriteOutcomes.of(
            error, routes.get(envelope.method() + " " + envelope.pattern()), envelope.request())
        .response();
  }

  private CompletionStage<HttpResponse> admitted(RequestEnvelope envelope, int partition) {
    String name = envelope.method() + " " + envelope.pattern();
    Router.Route route = routes.get(name);
    if (route == null) {
      throw Problem.unavailable(
          "the host of partition %s does not serve %s; upgrade all workers"
              .formatted(partition, name));
    }
    HttpRequest request = envelope.request();
    AdmissionTicket ticket = admission.openForwarded();
    try {
      Call call =
          new Call(
                  request,
                  envelope.path(),
                  envelope.query(),
                  envelope.body(),
                  envelope.who(),
                  ticket.identify(route, envelope.caller()),
                  route.showsValues() ? Set.of(NumbersAsText.PARAMETER) : Set.of())
              .at(partition);
      ticket.admit(request, envelope.path(), envelope.query());
      return ticket
          .run(
              call,
              () -> worker.spans().within(envelope.trace(), () -> route.handler().handle(call)))
          .whenComplete((_, _) -> ticket.close());
    } catch (RuntimeException e) {
      ticket.close();
      throw e;
    }
  }
}
