package dev.converge.node.index;

import dev.converge.crdt.binary.BinaryReader;
import dev.converge.crdt.binary.BinaryWriter;
import dev.converge.node.index.Found.Present;
import dev.converge.node.index.KeyRange.Position;
import dev.converge.pekko.EntityUnavailableException;
import dev.converge.pekko.PartitionUnavailableException;
import dev.converge.pekko.region.Region;
import dev.converge.pekko.threads.Failures;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Runs the queries of any worker in the partitions that this one hosts. Thread-safe. */
final class IndexServer {
  private final HostedIndexes hosted;
  private final Executor queries;

  /** A request; {@code in} is at the arguments of its service. */
  private record Request(
      PartitionIndexes indexes, IndexDefinition index, IndexQuery query, BinaryReader in) {
    IndexSearch search(IndexView view) {
      return new IndexSearch(List.of(view), query, query.range(index.paths()));
    }
  }

  private interface Handler {
    CompletionStage<BinaryWriter> handle(Request request);
  }

  IndexServer(HostedIndexes hosted, Executor queries) {
    this.hosted = hosted;
    this.queries = queries;
  }

  void serve(Region region) {
    Map.<String, Handler>of(
            IndexWire.PAGE, this::page,
            IndexWire.COUNT, this::count,
            IndexWire.ENTRIES, this::entries,
            IndexWire.STATES, this::states)
        .forEach((service, handler) -> region.serve(service, call -> respond(call, handler)));
  }

  private CompletionStage<byte[]> respond(Region.Request call, Handler handler) {
    return CompletableFuture.completedFuture(call)
        .thenApply(this::read)
        .thenCompose(
            request ->
                handler
                    .handle(request)
                    .handle((result, error) -> ifStillHosted(request, result, error)))
        .exceptionally(error -> encode(Failures.cause(error)))
        .thenApply(BinaryWriter::toByteArray);
  }

  /** Discards the outcome if the partition has closed meanwhile, which makes states look absent. */
  private BinaryWriter ifStillHosted(
      Request request, @Nullable BinaryWriter result, @Nullable Throwable error) {
    hosted.requireOpen(request.indexes());
    if (error != null) {
      throw new CompletionException(Failures.cause(error));
    }
    return Objects.requireNonNull(result);
  }

  /** Encodes a failure, unless the call should be sent again to the next host. */
  private static BinaryWriter encode(Throwable failure) {
    if (failure instanceof PartitionUnavailableException moved) {
      throw moved;
    }
    return IndexWire.response(failure);
  }

  private Request read(Region.Request call) {
    BinaryReader in = IndexWire.reader(call.bytes());
    String type = in.readString();
    List<String> paths = IndexWire.readStrings(in);
    IndexQuery query = IndexQuery.read(in);
    for (IndexDefinition index : hosted.declared()) {
      if (index.type().name().equals(type)
          && index.name().equals(query.index())
          && index.paths().equals(paths)) {
        return new Request(hosted.of(call.partition()), index, query, in);
      }
    }
    throw new EntityUnavailableException(
        ("index '%s' of entity type '%s' is missing or has other columns at the host of partition"
                + " %d; give all workers the same converge.indexes")
            .formatted(query.index(), type, call.partition()),
        null);
  }

  private CompletionStage<BinaryWriter> withView(
      Request request, boolean mustBeCurrent, Function<IndexView, BinaryWriter> work) {
    return hosted
        .view(request.indexes(), request.index(), request.query(), mustBeCurrent)
        .thenApplyAsync(work, queries);
  }

  private CompletionStage<BinaryWriter> page(Request request) {
    long maxBytes = request.in().readNatural();
    return withView(
        request,
        false,
        view ->
            IndexWire.writeSlice(IndexWire.response(), request.search(view).slice(true, maxBytes)));
  }

  private CompletionStage<BinaryWriter> count(Request request) {
    return withView(
        request,
        true,
        view -> {
          IndexCount count = request.search(view).count(request.query().timeout());
          return IndexWire.response().writeVarint(count.count()).writeVarint(count.unreadable());
        });
  }

  private CompletionStage<BinaryWriter> entries(Request request) {
    boolean mustBeCurrent = request.in().readBoolean();
    List<String> ids = IndexWire.readStrings(request.in());
    return withView(
        request,
        mustBeCurrent,
        view ->
            IndexWire.writeList(
                IndexWire.response(), view.entriesOf(ids), IndexWire::writePosition));
  }

  private CompletionStage<BinaryWriter> states(Request request) {
    long maxBytes = request.in().readNatural();
    List<Position> entries = IndexWire.readList(request.in(), IndexWire::readPosition);
    return CompletableFuture.supplyAsync(
        () -> {
          BinaryWriter out = IndexWire.response();
          for (int i = 0; i < entries.size() && out.size() < maxBytes; i++) {
            Optional<Present> present =
                Found.present(request.indexes().partition(), request.index(), entries.get(i));
            out.writeBoolean(present.isPresent());
            present.ifPresent(it -> out.writeBytes(request.index().encode(it.state())));
          }
          return out;
        },
        queries);
  }
}
