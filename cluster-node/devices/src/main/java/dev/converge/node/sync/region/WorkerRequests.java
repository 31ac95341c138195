package dev.converge.node.sync.region;

import dev.converge.replica.PeerQuestions;
import dev.converge.replica.remote.Region;
import dev.converge.replica.remote.Region.Delivery;
import dev.converge.replica.remote.Service;
import dev.converge.replica.remote.Wire;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;

/** Requests between the gateways of one region, addressed by worker name. Thread-safe. */
public final class WorkerRequests implements PeerQuestions {
  private final Region region;

  public WorkerRequests(Region region) {
    this.region = region;
  }

  @Override
  public Set<String> peers() {
    return region.workers().stream()
        .filter(worker -> worker.isReachable() && !worker.name().equals(region.worker()))
        .map(Region.WorkerState::name)
        .collect(Collectors.toSet());
  }

  @Override
  public CompletionStage<byte[]> ask(String peer, String topic, byte[] payload, Duration limit) {
    return service(topic).withTimeout(limit).callWorker(region, peer, payload);
  }

  @Override
  public void answer(String topic, Answerer answerer) {
    service(topic).serve(region, (_, payload) -> answerer.answer(payload));
  }

  private static Service<byte[], byte[]> service(String topic) {
    return Service.of("gateway-" + topic + "/1", Delivery.ONCE, Wire.REST, Wire.REST);
  }
}
