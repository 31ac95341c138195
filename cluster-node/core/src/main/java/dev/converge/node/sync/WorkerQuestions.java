package dev.converge.node.sync;

import dev.converge.pekko.PeerQuestions;
import dev.converge.pekko.region.Region;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;

/** Requests between the gateways of one region, addressed by worker name. Thread-safe. */
final class WorkerQuestions implements PeerQuestions {
  private final Region region;

  WorkerQuestions(Region region) {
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
  public CompletionStage<byte[]> ask(String peer, String topic, byte[] question, Duration limit) {
    return region.callWorker(peer, service(topic), question, limit);
  }

  @Override
  public void answer(String topic, Answerer answerer) {
    region.serve(service(topic), request -> answerer.answer(request.bytes()));
  }

  private static String service(String topic) {
    return "gateway-" + topic + "/1";
  }
}
