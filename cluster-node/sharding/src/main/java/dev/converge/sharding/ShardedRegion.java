package dev.converge.sharding;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigValueFactory;
import dev.converge.node.config.internal.PekkoManifests;
import dev.converge.node.lifecycle.StartupException;
import dev.converge.node.region.RegionMember;
import dev.converge.node.region.RegionProvider;
import dev.converge.replica.logging.Loggers;
import dev.converge.replica.remote.Region.Delivery;
import dev.converge.replica.remote.Region.Handler;
import dev.converge.replica.remote.Region.Hold;
import dev.converge.replica.remote.Region.Request;
import dev.converge.replica.remote.Region.WorkerState;
import dev.converge.replica.remote.WorkerProbes;
import dev.converge.replica.threads.ThreadScheduler;
import dev.converge.sharding.Message.Outcome;
import dev.converge.sharding.Services.Result;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.apache.pekko.actor.BootstrapSetup;
import org.apache.pekko.actor.setup.ActorSystemSetup;
import org.apache.pekko.actor.typed.ActorSystem;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/** A worker's view of its region, assembled from the parts of this package. Thread-safe. */
final class ShardedRegion implements RegionMember {
  private static final Logger LOG = Loggers.of(ShardedRegion.class);
  private static final Duration TICK = Duration.ofMillis(250);
  private static final int TICKS_PER_SECOND = 4;

  private final RegionProvider.Parts parts;
  private final Services services;
  private final Exchange.Ends ends;
  private final Calls calls;
  private final ThreadScheduler timer;
  private final Map<String, Supplier<String>> suppliers = new ConcurrentHashMap<>();
  private volatile @Nullable RegionJoiner joiner;

  // Confined to the timer.
  private final Map<String, String> facts = new HashMap<>();
  private int ticks;

  ShardedRegion(RegionProvider.Parts parts) {
    this.parts = parts;
    String worker = parts.settings().worker();
    services = new Services(parts.hosting());
    ends =
        new Exchange.Ends(
            worker,
            parts.layout().count(),
            services,
            parts.scheduler(),
            new LongAdder(),
            new LongAdder());
    calls =
        new Calls(
            worker,
            services,
            () -> workerSystem().filter(_ -> !lacksDatabase()).map(it -> it.exchange),
            parts.scheduler(),
            Runtime.getRuntime().maxMemory() / 8);
    suppliers.put(RegionJoiner.SERVERS, () -> String.join(" ", parts.otherServers().get()));
    timer = new ThreadScheduler("converge-region-reports", 1, parts.ended());
  }

  @Override
  public void join(Config settings, ClassLoader loader, Consumer<ActorSystem<Void>> program)
      throws StartupException {
    Config config = ClusterSettings.of(settings, loader, parts.time());
    List<String> roles = new ArrayList<>(config.getStringList("pekko.cluster.roles"));
    roles.add(Directory.ROLE + worker());
    roles.add(WorkerProbes.PROTOCOL_ROLE);
    roles.add(WorkerProbes.FORMAT_ROLE);
    ActorSystemSetup setup =
        BootstrapSetup.create(
                config.withValue("pekko.cluster.roles", ConfigValueFactory.fromIterable(roles)))
            .withClassloader(PekkoManifests.only(loader))
            .and(new DatabaseLease.Source(parts.leases()));
    // The name keeps a worker out of another region's cluster.
    String system = "converge-" + name().replace('.', '_');
    try {
      joiner =
          new RegionJoiner(
              parts, services::hasUnserved, () -> WorkerSystem.start(system, setup, ends, program));
    } catch (StartupException e) {
      throw e;
    } catch (Exception e) { // Scala throws checked exceptions without declaring them
      throw new StartupException(
          worker()
              + " cannot start: "
              + e.getMessage()
              + "; check converge.actors.host and converge.actors.port",
          e);
    }
    timer.repeat(Duration.ZERO, parts.time().interval(TICK), this::tick);
  }

  /** Returns the present actor system if it is a member of the cluster. */
  private Optional<WorkerSystem> workerSystem() {
    return Optional.ofNullable(joiner)
        .map(RegionJoiner::workerSystem)
        .filter(WorkerSystem::isMember);
  }

  private void tick() {
    WorkerSystem workerSystem = workerSystem().orElse(null);
    if (workerSystem == null) {
      return;
    }
    // Once a second even with shorter ticks, because reports cost processor time in every worker.
    boolean isDue = ticks++ % (TICKS_PER_SECOND * parts.time().intervals()) == 0;
    if (isDue || IntStream.range(0, ends.partitions()).anyMatch(this::isMissing)) {
      workerSystem.exchange.locateAll();
    }
    if (isDue) {
      suppliers.forEach(this::collect);
    }
    workerSystem.directory.publish(
        new Directory.Report(
            services.served(), Map.copyOf(facts), Objects.requireNonNull(joiner).hasDatabase()),
        isDue);
  }

  private boolean isMissing(int partition) {
    return !services.isServing(partition) && !isServedElsewhere(partition);
  }

  private void collect(String fact, Supplier<String> value) {
    try {
      facts.put(fact, value.get());
    } catch (RuntimeException e) {
      LOG.debug("cannot collect {}; publishing its last value", fact, e);
    }
  }

  @Override
  public String name() {
    return parts.settings().name();
  }

  @Override
  public String worker() {
    return parts.settings().worker();
  }

  @Override
  public Path sharedDir() {
    return parts.settings().sharedDir();
  }

  @Override
  public CompletionStage<byte[]> call(
      int partition, String service, byte[] request, Delivery delivery, Duration timeout) {
    Objects.checkIndex(partition, ends.partitions());
    return calls.call(partition, service, request, delivery, timeout);
  }

  @Override
  public CompletionStage<byte[]> callWorker(
      String worker, String service, byte[] request, Duration timeout) {
    CompletableFuture<byte[]> response = new CompletableFuture<>();
    CompletableFuture.completedFuture(worker)
        .thenComposeAsync(callee -> send(callee, service, request, timeout), parts.scheduler())
        .exceptionally(error -> Result.of(Outcome.UNKNOWN, error.toString()))
        .thenAcceptAsync(
            result -> Calls.complete(response, result, "the worker " + worker), parts.scheduler());
    return response;
  }

  private CompletionStage<Result> send(
      String worker, String service, byte[] request, Duration timeout) {
    if (worker.equals(worker())) {
      return services.run(service, new Request(-1, worker, timeout, request), false);
    }
    return workerSystem()
        .flatMap(workerSystem ->
            workerSystem
                .directory
                .addressOf(worker)
                .map(it -> workerSystem.exchange.call(it, service, request, timeout)))
        .orElseGet(() ->
            CompletableFuture.completedFuture(
                Result.of(Outcome.UNKNOWN, "it is not a reachable member of the region")));
  }

  @Override
  public void serve(String service, Handler handler) {
    services.serve(service, handler);
  }

  @Override
  public Optional<Hold> hold(int partition) {
    return services.hold(partition);
  }

  @Override
  public List<WorkerState> workers() {
    return workerSystem().map(it -> it.directory.workers()).orElse(List.of());
  }

  @Override
  public void publish(String fact, Supplier<String> value) {
    suppliers.put(fact, value);
  }

  @Override
  public Optional<Absence> absence() {
    if (lacksDatabase()) {
      return Optional.of(Absence.DATABASE);
    }
    return workerSystem().isPresent() ? Optional.empty() : Optional.of(Absence.CLUSTER);
  }

  private boolean lacksDatabase() {
    RegionJoiner joined = joiner;
    // With several servers, the partitions on the others outlast the first.
    return joined != null
        && !joined.hasDatabase()
        && IntStream.range(0, ends.partitions()).noneMatch(services::isServing);
  }

  @Override
  public boolean isServedElsewhere(int partition) {
    return workerSystem().filter(it -> it.exchange.isServedElsewhere(partition)).isPresent();
  }

  @Override
  public CallCounts counts() {
    return new CallCounts(ends.sent().sum(), ends.unanswered().sum());
  }

  @Override
  public void handOver() {
    Optional.ofNullable(joiner).ifPresent(RegionJoiner::handOver);
  }

  @Override
  public void close() {
    calls.close();
    timer.shutdown();
    Optional.ofNullable(joiner).ifPresent(RegionJoiner::close);
  }
}
