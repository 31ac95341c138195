package dev.converge.node.index;

import dev.converge.crdt.binary.BinaryReader;
import dev.converge.crdt.binary.BinaryWriter;
import dev.converge.pekko.region.CallException;
import dev.converge.pekko.region.Region;
import dev.converge.pekko.threads.Failures;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;

/**
 * The execution of one query at the hosts of the partitions that it needs, in parallel. It fails
 * unless all of them respond. Thread-safe; nothing blocks.
 */
final class RegionSearch {
  /** Lets a host report its own timeout, which names the cause. */
  private static final Duration MARGIN = Duration.ofSeconds(1);

  private final Region region;
  private final List<Integer> partitions;
  private final IndexDefinition index;
  private final IndexQuery query;

  RegionSearch(Region region, List<Integer> partitions, IndexDefinition index, IndexQuery query) {
    this.region = region;
    this.partitions = partitions;
    this.index = index;
    this.query = query;
  }

  /** Returns the page; see {@link IndexService#findForResponse} for {@code isRaw}. */
  CompletionStage<IndexPage> page(boolean isRaw, Executor parsing) {
    return fromAll(IndexWire.PAGE, request().writeVarint(bytesOfEach()))
        .thenApplyAsync(
            responses -> {
              List<Slice> slices =
                  responses.stream().map(in -> IndexWire.readSlice(in, isRaw)).toList();
              return Slice.merge(slices, query).page();
            },
            parsing);
  }

  CompletionStage<IndexCount> count() {
    return fromAll(IndexWire.COUNT, request())
        .thenApply(
            responses -> {
              long count = 0;
              long unreadable = 0;
              for (BinaryReader in : responses) {
                count += in.readNatural();
                unreadable += in.readNatural();
              }
              return new IndexCount(count, unreadable);
            });
  }

  /** Returns the size of the states that one partition may send at a time. */
  long bytesOfEach() {
    return Slice.bytesOfOneIn(Math.max(1, partitions.size()));
  }

  /** Begins a request, to which a service adds its arguments. */
  BinaryWriter request() {
    return IndexWire.request(index, query);
  }

  private CompletionStage<List<BinaryReader>> fromAll(String service, BinaryWriter request) {
    byte[] bytes = request.toByteArray();
    List<CompletableFuture<BinaryReader>> calls =
        partitions.stream().map(partition -> call(partition, service, bytes)).toList();
    return CompletableFuture.allOf(calls.toArray(new CompletableFuture<?>[0]))
        .thenApply(done -> calls.stream().map(CompletableFuture::join).toList());
  }

  /** Calls the host of a partition, and returns the content of its response. */
  CompletableFuture<BinaryReader> call(int partition, String service, byte[] request) {
    return region
        .call(partition, service, request, Region.Delivery.REPEATABLE, query.timeout().plus(MARGIN))
        .exceptionallyCompose(error -> CompletableFuture.failedFuture(explain(partition, error)))
        .thenApply(response -> IndexWire.content(response, index))
        .toCompletableFuture();
  }

  private Throwable explain(int partition, Throwable error) {
    return Failures.cause(error) instanceof CallException failed
        ? IndexView.unavailable(
            index, "cannot be read in partition " + partition + ": " + failed.getMessage())
        : error;
  }
}
