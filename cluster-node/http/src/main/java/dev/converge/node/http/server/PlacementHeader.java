package dev.converge.node.http.server;

import dev.converge.node.http.message.HttpHeader;
import dev.converge.node.http.message.HttpResponse;
import dev.converge.replica.Partition;
import dev.converge.replica.Partitions;
import dev.converge.replica.partition.PartitionLayout;
import java.util.HashSet;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;

/**
 * Marks a worker's responses with the partitions that it hosts, so that a client can send requests
 * to their hosts. It names no address, because only the client knows which ones it can reach and
 * trust. The value is a dictionary of RFC 8941. Thread-safe.
 */
final class PlacementHeader implements UnaryOperator<HttpResponse> {
  private static final String NAME = "Converge-Placement";

  private final String region;
  private final PartitionLayout layout;

  /** Guarded by this. */
  private final Set<Partition> hosted = new HashSet<>();

  private volatile HttpHeader header;

  PlacementHeader(String region, Partitions partitions) {
    this.region = region;
    this.layout = partitions.layout();
    this.header = render();
    partitions.onOpen(partition -> {
      change(() -> hosted.add(partition));
      partition.onClose(() -> change(() -> hosted.remove(partition)));
    });
  }

  private synchronized void change(Runnable change) {
    change.run();
    header = render();
  }

  private HttpHeader render() {
    String numbers =
        hosted.stream()
            .map(partition -> partition.id().number())
            .sorted()
            .map(String::valueOf)
            .collect(Collectors.joining(" "));
    return new HttpHeader(
        NAME,
        "region=\"%s\", partitions=%s, key-segments=%s, hosted=(%s)"
            .formatted(region, layout.count(), layout.keySegments(), numbers));
  }

  @Override
  public HttpResponse apply(HttpResponse response) {
    return response.addHeader(header);
  }
}
