package dev.converge.node.sync.rooms;

import dev.converge.edge.protocol.Frame;
import dev.converge.entity.internal.types.Keys;
import dev.converge.node.sync.rooms.HostedRooms.Source;
import dev.converge.node.sync.rooms.RoomReports.Report;
import dev.converge.replica.PeerQuestions;
import dev.converge.replica.partition.PartitionLayout;
import dev.converge.replica.remote.Empty;
import dev.converge.replica.remote.Region;
import dev.converge.replica.remote.Region.Delivery;
import dev.converge.replica.remote.Service;
import dev.converge.replica.remote.Wire;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;

/**
 * Rooms across the workers of a region. A worker reports its members to the host of the room's
 * entity, which tells the workers that have members too, and the other regions. Reports are
 * repeated, so a new host needs nothing from the former one. Thread-safe.
 */
public final class RegionRooms {
  private static final Service<byte[], Empty> FROM_WORKER = reports("rooms-of-worker/1");
  private static final Service<byte[], Empty> FROM_REGION = reports("rooms-of-region/1");
  private static final Service<byte[], Empty> FROM_HOST = reports("rooms-of-host/1");
  private static final byte[] RECEIVED = new byte[0];

  private final Region region;
  private final PartitionLayout layout;
  private final Rooms rooms;
  private final PeerQuestions links;
  private final LongSupplier now;
  private final HostedRooms hosted = new HostedRooms();
  private final RoomReports<Integer> toHosts;
  private final RoomReports<String> toWorkers;
  private final RoomReports<String> toRegions;

  /**
   * Connects the rooms of this worker's gateway.
   *
   * @param links reaches other regions through the partitions on this worker
   */
  public RegionRooms(
      Region region,
      PartitionLayout layout,
      Rooms rooms,
      PeerQuestions links,
      LongSupplier now,
      Executor executor) {
    this.region = region;
    this.layout = layout;
    this.rooms = rooms;
    this.links = links;
    this.now = now;
    this.toHosts =
        new RoomReports<>(
            region.worker(),
            (_, room) -> rooms.localMembers(room),
            (partition, report) -> FROM_WORKER.call(region, partition, report),
            executor);
    // Under one name, so that the reports of a new host replace those of the former one.
    this.toWorkers =
        new RoomReports<>(
            region.name(),
            (worker, room) -> hosted.members(room, from -> !from.equals(new Source(worker, true))),
            (worker, report) -> FROM_HOST.callWorker(region, worker, report),
            executor);
    this.toRegions =
        new RoomReports<>(
            region.name(),
            (_, room) -> hosted.members(room, Source::isWorker),
            (other, report) -> links.ask(other, RoomRelay.TOPIC, report, RoomRelay.LIMIT),
            executor);
    rooms.onLocalChange(this::report);
    serve(FROM_WORKER, report -> host(report, true));
    serve(FROM_REGION, report -> host(report, false));
    serve(
        FROM_HOST,
        report ->
            report.rooms().forEach(room -> rooms.reported(report.from(), room, now.getAsLong())));
    links.answer(
        RoomRelay.TOPIC,
        bytes ->
            CompletableFuture.supplyAsync(() -> Report.decode(bytes), executor)
                .thenCompose(this::distribute));
  }

  /** A request is an encoded {@link Report}, because its sender fills it up to a size. */
  private static Service<byte[], Empty> reports(String name) {
    return Service.of(name, Delivery.ONCE, Wire.REST, Wire.EMPTY).withTimeout(RoomRelay.LIMIT);
  }

  private void serve(Service<byte[], Empty> service, Consumer<Report> receiver) {
    service.serve(
        region,
        (_, report) -> {
          receiver.accept(Report.decode(report));
          return CompletableFuture.completedFuture(Empty.VALUE);
        });
  }

  /** Reports all rooms again, before they expire at their hosts. */
  public void refresh() {
    hosted.expire(now.getAsLong());
    rooms.localRooms().forEach(this::report);
  }

  private void report(String room) {
    toHosts.add(layout.partitionOf(Keys.idOf(room)), List.of(room));
  }

  /** Passes another region's report on, since it can arrive over the link of any partition. */
  private CompletionStage<byte[]> distribute(Report report) {
    List<CompletableFuture<Empty>> calls = new ArrayList<>();
    report.rooms().stream()
        .collect(Collectors.groupingBy(room -> layout.partitionOf(room.id())))
        .forEach((partition, own) -> {
          byte[] part = new Report(report.from(), own).encode();
          calls.add(FROM_REGION.call(region, partition, part).toCompletableFuture());
        });
    return CompletableFuture.allOf(calls.toArray(CompletableFuture[]::new))
        .handle((_, _) -> RECEIVED);
  }

  private void host(Report report, boolean isWorker) {
    Source source = new Source(report.from(), isWorker);
    for (Frame.Peers members : report.rooms()) {
      String room = Keys.key(members.type(), members.id());
      if (hosted.put(room, source, members.peers(), now.getAsLong())) {
        hosted.workers(room).forEach(worker -> toWorkers.add(worker, List.of(room)));
      }
      if (isWorker) {
        // Even without a change, as the others' members expire there.
        toWorkers.add(source.name(), List.of(room));
        links.peers().forEach(other -> toRegions.add(other, List.of(room)));
      }
    }
  }
}
