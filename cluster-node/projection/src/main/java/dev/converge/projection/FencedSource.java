package dev.converge.projection;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.apache.pekko.NotUsed;
import org.apache.pekko.projection.javadsl.SourceProvider;
import org.apache.pekko.stream.javadsl.Source;

/** A source that claims the {@link Fence} at each start, and emits one batch per transaction. */
final class FencedSource<E, S> extends SourceProvider<String, FencedSource.Batch<E, S>> {
  /**
   * The changes of one transaction; at least one.
   *
   * @param token that of the stream which read them, so that a transaction which outlives its
   *     stream is fenced like one of another runner
   */
  record Batch<E, S>(String token, List<Change<E, S>> changes) {}

  private final ConvergeSource<E, S> source;
  private final Fence fence;
  private final Executor blocking;
  private final ProjectionWatch<E, S> watch;

  FencedSource(
      ConvergeSource<E, S> source, Fence fence, Executor blocking, ProjectionWatch<E, S> watch) {
    this.watch = watch;
    this.source = source;
    this.fence = fence;
    this.blocking = blocking;
  }

  @Override
  public CompletionStage<Source<Batch<E, S>, NotUsed>> source(
      Supplier<CompletionStage<Optional<String>>> offset) {
    return CompletableFuture.supplyAsync(fence::claim, blocking)
        .thenCompose(token -> offset.get().thenApply(stored -> batches(token, stored)));
  }

  private Source<Batch<E, S>, NotUsed> batches(String token, Optional<String> offset) {
    watch.restarted();
    return source
        .pages(offset)
        .<Batch<E, S>>mapConcat(page -> {
          watch.read(page);
          return page.changes().isEmpty()
              ? List.<Batch<E, S>>of()
              : List.of(new Batch<E, S>(token, page.changes()));
        });
  }

  @Override
  public String extractOffset(Batch<E, S> batch) {
    return batch.changes().getLast().offset();
  }

  @Override
  public long extractCreationTime(Batch<E, S> batch) {
    return source.extractCreationTime(batch.changes().get(0));
  }
}
