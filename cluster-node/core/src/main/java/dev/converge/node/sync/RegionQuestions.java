package dev.converge.node.sync;

import dev.converge.crdt.binary.BinaryReader;
import dev.converge.crdt.binary.BinaryWriter;
import dev.converge.crdt.binary.DecodingLimits;
import dev.converge.pekko.PeerQuestions;
import dev.converge.pekko.region.Region;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletionStage;

/**
 * Requests to other regions. They travel through the host of the first partition, because a worker
 * without partitions has no link. Thread-safe.
 */
final class RegionQuestions implements PeerQuestions {
  private static final String SERVICE = "gateway-ask-region/1";

  private final Region region;
  private final Set<String> others;
  private final PeerQuestions links;

  /**
   * Creates the requests.
   *
   * @param others the names of the other regions, reachable or not
   * @param links those of the partitions on this worker
   */
  RegionQuestions(Region region, Set<String> others, PeerQuestions links) {
    this.region = region;
    this.others = others;
    this.links = links;
    region.serve(
        SERVICE,
        request -> {
          BinaryReader in = new BinaryReader(request.bytes(), DecodingLimits.INPUT_SIZE);
          return links.ask(in.readString(), in.readString(), in.readBytes(), request.timeout());
        });
  }

  @Override
  public Set<String> peers() {
    return others;
  }

  @Override
  public CompletionStage<byte[]> ask(String peer, String topic, byte[] question, Duration limit) {
    BinaryWriter out = new BinaryWriter().writeString(peer).writeString(topic).writeBytes(question);
    return region.call(0, SERVICE, out.toByteArray(), Region.Delivery.POLL, limit);
  }

  @Override
  public void answer(String topic, Answerer answerer) {
    links.answer(topic, answerer);
  }
}
