package dev.converge.node.sync.region;

import dev.converge.replica.PeerQuestions;
import dev.converge.replica.remote.Region;
import dev.converge.replica.remote.Region.Delivery;
import dev.converge.replica.remote.Service;
import dev.converge.replica.remote.Wire;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletionStage;

/**
 * Requests to other regions. They travel through the host of the first partition, because a worker
 * without partitions has no link. Thread-safe.
 */
public final class RegionRequests implements PeerQuestions {
  @SuppressWarnings("ArrayRecordComponent")
  private record PeerRequest(String peer, String topic, byte[] payload) {}

  private static final Service<PeerRequest, byte[]> ASK =
      Service.of("gateway-ask-region/1", Delivery.POLL, Wire.of(PeerRequest.class), Wire.REST);

  private final Region region;
  private final Set<String> others;
  private final PeerQuestions links;

  /**
   * Creates the requests.
   *
   * @param others the names of the other regions, reachable or not
   * @param links those of the partitions on this worker
   */
  public RegionRequests(Region region, Set<String> others, PeerQuestions links) {
    this.region = region;
    this.others = others;
    this.links = links;
    ASK.serve(region, (call, it) -> links.ask(it.peer(), it.topic(), it.payload(), call.timeout()));
  }

  @Override
  public Set<String> peers() {
    return others;
  }

  @Override
  public CompletionStage<byte[]> ask(String peer, String topic, byte[] payload, Duration limit) {
    return ASK.withTimeout(limit).call(region, 0, new PeerRequest(peer, topic, payload));
  }

  @Override
  public void answer(String topic, Answerer answerer) {
    links.answer(topic, answerer);
  }
}
