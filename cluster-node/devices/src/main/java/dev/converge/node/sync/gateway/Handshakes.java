package dev.converge.node.sync.gateway;

import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.converge.edge.protocol.Frame;
import dev.converge.edge.protocol.internal.Capabilities;
import dev.converge.edge.protocol.internal.Limits;
import dev.converge.node.config.internal.LowestClients;
import dev.converge.node.metrics.SyncMetrics;
import dev.converge.node.security.access.Principal;
import dev.converge.node.sync.partition.DeviceTypes;
import dev.converge.node.sync.partition.GatewayNode;
import dev.converge.node.sync.partition.HistoryCheck;
import dev.converge.node.sync.registry.DeviceRecord;
import dev.converge.node.sync.session.GatewaySession;
import dev.converge.node.sync.session.OpenSession;
import dev.converge.node.sync.session.ScopedFilters;
import dev.converge.node.sync.session.SessionStatistics;
import dev.converge.pekko.PartitionUnavailableException;
import dev.converge.replica.threads.Failures;
import java.util.Collections;
import java.util.HashSet;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Handles {@code hello}: decides whether a device gets a session, and for which entities.
 * Thread-safe.
 */
final class Handshakes {
  private static final long SOON = 1_000;

  private static final Set<String> CAN =
      Set.of(
          Capabilities.BATCHES,
          Capabilities.CRC,
          Capabilities.DELTA,
          Capabilities.GZIP,
          Capabilities.HISTORY,
          Capabilities.LOST,
          Capabilities.PARTS,
          Capabilities.PATCH,
          Capabilities.PRESENCE,
          Capabilities.RUNS,
          Capabilities.WEBSOCKET,
          Capabilities.WHERE);

  /** A client that announces one of these stores states, and must be a complete device. */
  private static final Set<String> ONLY_FOR_DEVICES =
      Set.of(
          Capabilities.BATCHES,
          Capabilities.HELD,
          Capabilities.HISTORY,
          Capabilities.PATCH,
          Capabilities.PROBLEMS);

  private final GatewayNode node;
  private final Sessions sessions;
  private final HistoryVerifier historyVerifier;
  private final DeviceTypes types;
  private final Limits limits;
  private final LowestClients lowestClients;
  private final SyncMetrics metrics;

  Handshakes(
      GatewayNode node,
      Sessions sessions,
      HistoryVerifier historyVerifier,
      DeviceTypes types,
      Limits limits,
      LowestClients lowestClients,
      SyncMetrics metrics) {
    this.node = node;
    this.sessions = sessions;
    this.historyVerifier = historyVerifier;
    this.types = types;
    this.limits = limits;
    this.lowestClients = lowestClients;
    this.metrics = metrics;
  }

  CompletionStage<Frame> respond(Exchange exchange, Frame.Hello hello) {
    if (exchange.onlyDevice != null && !exchange.onlyDevice.equals(hello.device())) {
      return completedFuture(
          Frame.Problem.of(
              Frame.Problem.NOT_ALLOWED,
              "this connection is restricted to the device '" + exchange.onlyDevice + "'"));
    }
    exchange.device = hello.device();
    return recordOf(hello.device(), exchange.who)
        .thenCompose(record ->
            refusal(exchange.who, hello, record)
                .<CompletionStage<Frame>>map(refusal -> completedFuture(refusal))
                .orElseGet(() ->
                    historyVerifier
                        .check(hello)
                        .thenApply(history -> admit(exchange, hello, record, history))));
  }

  /** Returns the entry that binds a caller. A reader has none, and needs no registry. */
  private CompletionStage<DeviceRecord> recordOf(String device, Principal who) {
    return node.device(device)
        .thenApply(record -> record.appliedTo(device, who))
        .exceptionallyCompose(error ->
            DeviceRecord.isReader(device, who)
                ? completedFuture(DeviceRecord.UNKNOWN)
                : CompletableFuture.failedFuture(error));
  }

  private Optional<Frame.Problem> refusal(Principal who, Frame.Hello hello, DeviceRecord record) {
    Optional<Frame.Problem> refusal =
        Stream.of(
                GatewaySession.refusal(hello),
                record.refusal(hello.device(), who),
                GatewaySession.outdated(hello, lowestClients),
                incompleteDevice(hello),
                cannotRemove(who, hello))
            .filter(Objects::nonNull)
            .findFirst();
    refusal.ifPresent(why -> {
      SyncLog.rejected(hello, why);
      if (record.isOwner(hello.device(), who)) {
        sessions.remember(SessionStatistics.rejected(who, hello, why, node.now()));
      }
    });
    return refusal;
  }

  private static Frame.@Nullable Problem incompleteDevice(Frame.Hello hello) {
    String missing = Capabilities.missing(Capabilities.DEVICE, hello.can());
    return missing.isEmpty() || Collections.disjoint(hello.can(), ONLY_FOR_DEVICES)
        ? null
        : new Frame.Problem(
            Frame.Problem.UPGRADE_REQUIRED,
            "This application is too old for its servers: it does not support "
                + missing
                + ". Install the latest version; your changes are kept.",
            "can",
            0,
            Frame.PROTOCOL);
  }

  /** A client that cannot remove states must get none. A reader of a stream stores none. */
  private static Frame.@Nullable Problem cannotRemove(Principal who, Frame.Hello hello) {
    return who.user().isEmpty()
            || hello.can().contains(Capabilities.GROUPS)
            || DeviceRecord.isReader(hello.device(), who)
        ? null
        : new Frame.Problem(
            Frame.Problem.UPGRADE_REQUIRED,
            "This application does not support the access rules of its servers. Install the latest"
                + " version; your changes are kept.",
            "can",
            0,
            Frame.PROTOCOL);
  }

  private Set<String> capabilities(Principal who) {
    Set<String> can = new HashSet<>(CAN);
    if (who.user().isPresent()) {
      can.add(Capabilities.GROUPS);
      can.add(Capabilities.GRANTS);
      node.rules().grantingTypes().forEach(type -> can.add(Capabilities.grants(type)));
      // A parent permits writes as a grant does, so devices must keep the same order.
      node.rules().types().stream()
          .flatMap(type -> node.rules().parent(type).stream())
          .filter(parent -> !parent.isLike())
          .flatMap(parent -> parent.types().stream())
          .forEach(type -> can.add(Capabilities.grants(type)));
    }
    if (!who.isAnybody()) {
      can.add(Capabilities.SUBJECTS);
    }
    if (node.hasFiles()) {
      can.add(Capabilities.FILES);
    }
    return can;
  }

  private Frame admit(
      Exchange exchange, Frame.Hello asked, DeviceRecord record, HistoryCheck history) {
    OpenSession open = exchange.session;
    boolean isRepeat = open != null && open.device().equals(asked.device());
    if (history.isLost()) {
      Frame.Reset reset = historyVerifier.reset(asked.device(), history);
      if (open != null && isRepeat) {
        open.history().reset(reset);
      }
      return reset;
    }
    long now = node.now();
    Principal who = exchange.who;
    ScopedFilters scoped = ScopedFilters.of(who.scopes(), asked.want());
    Frame.Hello hello = asked.withWant(scoped.granted());
    if (!sessions.makeRoom(isRepeat ? open : null, who, hello, now)) {
      metrics.deferred("sessions", 1);
      return Sessions.FULL;
    }
    if (open != null && isRepeat) {
      open.state().hello(hello, now);
    } else {
      open = sessions.begin(who, record, hello, now);
      review(open); // a revocation may have come since the record was read
    }
    open.denies(!scoped.denied().isEmpty());
    historyVerifier.helloReceived(open, asked, history);
    exchange.session = open;
    exchange.onHello.accept(open);
    SyncLog.helloReceived(open);
    Frame.Problem denial = scoped.firstRefusal().orElse(null);
    if (denial != null && !isRepeat) {
      SyncLog.denied(open, denial);
    }
    if (denial != null && scoped.granted().isEmpty()) {
      open.activity().failed(denial); // a part that is denied would hide what holds up the rest
    }
    types.newerOnDevice(asked).ifPresent(open.activity()::failed);
    return new Frame.Welcome(
        Frame.PROTOCOL,
        sessions.node(),
        open.id(),
        now,
        types.versions(asked),
        hello.want(),
        limits,
        types.remember(),
        capabilities(who),
        scoped.denied(),
        who.isSubject() || who.user().isPresent() ? who.name() : null);
  }

  /**
   * Ends a session whose device was revoked or re-enrolled, or whose entry is in a closed
   * partition, where no revocation would arrive.
   */
  void review(OpenSession open) {
    recordOf(open.device(), open.who())
        .whenComplete((record, error) -> {
          if (error != null) {
            if (Failures.cause(error) instanceof PartitionUnavailableException closed) {
              String why = String.valueOf(closed.getMessage());
              sessions.end(open, Frame.Problem.passing(Frame.Problem.OVERLOADED, why, SOON));
            }
          } else if (!record.equals(open.record())) {
            sessions.end(
                open,
                Objects.requireNonNullElse(
                    record.refusal(open.device(), open.who()), Sessions.UNKNOWN));
          }
        });
  }
}
