package dev.converge.node.http.listener;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.apache.pekko.Done;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.model.StatusCodes;
import org.apache.pekko.http.javadsl.model.headers.Connection;
import org.apache.pekko.stream.Attributes;
import org.apache.pekko.stream.FlowShape;
import org.apache.pekko.stream.Inlet;
import org.apache.pekko.stream.Outlet;
import org.apache.pekko.stream.stage.AsyncCallback;
import org.apache.pekko.stream.stage.GraphStage;
import org.apache.pekko.stream.stage.GraphStageLogic;
import org.apache.pekko.stream.stage.InHandler;
import org.apache.pekko.stream.stage.OutHandler;
import org.apache.pekko.stream.stage.TimerGraphStageLogic;

/** Serves the requests of one connection in order, and closes it between two of them. Runs once. */
final class ExchangeStage extends GraphStage<FlowShape<HttpRequest, HttpResponse>> {
  /** Lets a flood of unused connections displace its own, and not those that clients work with. */
  private static final long UNUSED_HEAD_START = Duration.ofMinutes(1).toNanos();

  private final Inlet<HttpRequest> in = Inlet.create("Exchange.in");
  private final Outlet<HttpResponse> out = Outlet.create("Exchange.out");
  private final FlowShape<HttpRequest, HttpResponse> shape = FlowShape.of(in, out);
  private final Function<HttpRequest, CompletionStage<HttpResponse>> handler;
  private final CompletableFuture<Duration> closing = new CompletableFuture<>();
  private final CompletableFuture<Done> ended = new CompletableFuture<>();
  private volatile long idleSince = System.nanoTime() - UNUSED_HEAD_START;

  ExchangeStage(Function<HttpRequest, CompletionStage<HttpResponse>> handler) {
    this.handler = handler;
  }

  /** Closes after the running request, which gets a 503 if it takes longer than {@code limit}. */
  CompletableFuture<Done> close(Duration limit) {
    closing.complete(limit);
    return ended;
  }

  /** Returns the nano time of the last response; the maximum if in use, streaming or closing. */
  long idleSince() {
    return closing.isDone() ? Long.MAX_VALUE : idleSince;
  }

  /** Completes when the connection is closed or has become a WebSocket; never fails. */
  CompletionStage<Done> ended() {
    return ended;
  }

  @Override
  public FlowShape<HttpRequest, HttpResponse> shape() {
    return shape;
  }

  @Override
  public GraphStageLogic createLogic(Attributes attributes) {
    return new Logic();
  }

  private final class Logic extends TimerGraphStageLogic implements InHandler, OutHandler {
    private final AsyncCallback<CompletableFuture<HttpResponse>> responded =
        createAsyncCallback(pending -> respond(pending.join()));
    private boolean isHandling;

    Logic() {
      super(shape);
      setHandlers(in, out, this);
    }

    @Override
    public void preStart() {
      var unused = closing.thenAccept(createAsyncCallback(this::closeWithin)::invoke);
    }

    @Override
    public void onPull() {
      pull(in);
    }

    @Override
    public void onPush() {
      isHandling = true;
      idleSince = Long.MAX_VALUE;
      CompletableFuture<HttpResponse> pending = handler.apply(grab(in)).toCompletableFuture();
      if (pending.isDone()) {
        respond(pending.join());
      } else {
        var unused = pending.whenComplete((response, error) -> responded.invoke(pending));
      }
    }

    @Override
    public void onUpstreamFinish() {
      if (!isHandling) {
        completeStage();
      }
    }

    @Override
    public void onTimer(Object deadline) {
      respond(HttpResponse.create().withStatus(StatusCodes.SERVICE_UNAVAILABLE));
    }

    @Override
    public void postStop() {
      ended.complete(Done.done());
    }

    private void closeWithin(Duration limit) {
      if (isHandling) {
        scheduleOnce("deadline", limit);
      } else {
        completeStage();
      }
    }

    private void respond(HttpResponse response) {
      isHandling = false;
      boolean isStream = response.entity().isChunked() || response.status().intValue() < 200;
      idleSince = isStream ? Long.MAX_VALUE : System.nanoTime();
      if (closing.isDone() || isClosed(in)) {
        push(out, response.removeHeader("Connection").addHeader(Connection.create("close")));
        completeStage();
      } else {
        push(out, response);
      }
    }
  }
}
