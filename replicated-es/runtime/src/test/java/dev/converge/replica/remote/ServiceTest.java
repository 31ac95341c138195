package dev.converge.replica.remote;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.converge.pekko.PartitionUnavailableException;
import dev.converge.replica.connection.MemoryRegion;
import dev.converge.replica.remote.Region.Delivery;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class ServiceTest {
  private record Find(String prefix, int limit) {}

  private static final Service<Find, List<String>> FIND =
      Service.of("find/1", Delivery.REPEATABLE, Wire.of(Find.class), Wire.STRING.list());

  private static final Service<Find, List<String>> MAPPED =
      FIND.withErrors(
          ErrorMapping.flagged(
              (out, error) -> out.writeString(String.valueOf(error.getMessage())),
              in -> new ArithmeticException(in.readString()),
              (service, partition, cause) -> new IllegalStateException(service.name() + " lost")));

  private final MemoryRegion region = new MemoryRegion("eu");
  private final Region caller = region.join();
  private final Region host = region.hostOf(0);

  private CompletableFuture<List<String>> call(Service<Find, List<String>> service, int partition) {
    return service.call(caller, partition, new Find("cart/", 2)).toCompletableFuture();
  }

  @Test
  void a_call_takes_one_declaration_and_one_handler() {
    FIND.serve(
        host,
        (call, find) ->
            completedFuture(
                Stream.of("a", "b", "c").map(find.prefix()::concat).limit(find.limit()).toList()));

    assertThat(call(FIND, 0)).isCompletedWithValue(List.of("cart/a", "cart/b"));
  }

  @Test
  void a_handlers_exception_arrives_as_its_mapping_reads_it() {
    MAPPED.serve(
        host,
        (call, find) -> {
          throw new IllegalArgumentException("too many");
        });

    assertThatThrownBy(call(MAPPED, 0)::join).hasCause(new ArithmeticException("too many"));
  }

  @Test
  void a_closed_partition_fails_the_call_itself_so_that_the_region_can_send_it_again() {
    MAPPED.serve(host, (call, find) -> failedFuture(new PartitionUnavailableException(0, "moved")));

    assertThatThrownBy(call(MAPPED, 0)::join).hasRootCauseMessage("find/1 lost");
  }

  @Test
  void a_result_that_cannot_be_encoded_fails_the_call_itself_because_the_handler_has_run() {
    MAPPED.serve(host, (call, find) -> completedFuture(Collections.singletonList(null)));

    assertThatThrownBy(call(MAPPED, 0)::join).hasRootCauseMessage("find/1 lost");
  }

  @Test
  void a_call_without_a_response_fails_as_its_mapping_says() {
    CompletableFuture<List<String>> lost = call(MAPPED, 1);
    region.pending.get(0).completeExceptionally(new TimeoutException());

    assertThatThrownBy(lost::join).hasRootCauseMessage("find/1 lost");
  }

  @Test
  void a_handler_with_an_executor_runs_there() {
    Queue<Runnable> executor = new ArrayDeque<>();
    List<String> handled = new ArrayList<>();
    FIND.serve(
        host,
        executor::add,
        (call, find) -> {
          handled.add(find.prefix());
          return completedFuture(handled);
        });

    CompletableFuture<List<String>> found = call(FIND, 0);
    assertThat(handled).isEmpty();
    executor.remove().run();
    assertThat(found).isNotDone();
    executor.remove().run();
    assertThat(found).isCompletedWithValue(List.of("cart/"));
  }

  private record Page(long from, long count, Optional<String> next, @Nullable String note) {}

  @Test
  void a_records_format_is_its_components_in_order() {
    Wire<Page> wire = Wire.of(Page.class, Wire.NATURAL.at("count"), Wire.STRING.nullableAt("note"));
    Page page = new Page(3, 3, Optional.of("a"), null);

    assertThat(HexFormat.of().formatHex(wire.encode(page))).isEqualTo("060301016100");
    assertThat(wire.decode(wire.encode(page))).isEqualTo(page);
  }

  @Test
  void a_nullable_or_unknown_component_is_an_error_in_the_declaration() {
    assertThatThrownBy(() -> Wire.of(Page.class)).hasMessageContaining("component 'note'");
    assertThatThrownBy(() -> Wire.of(Find.class, Wire.COUNT.at("limits")))
        .hasMessageContaining("has no component [limits]");
  }
}
