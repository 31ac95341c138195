package dev.converge.node.sync.gateway;

import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.converge.edge.protocol.Frame;
import dev.converge.edge.protocol.internal.EntityState;
import dev.converge.entity.internal.types.Keys;
import dev.converge.node.entity.HostedType;
import dev.converge.node.load.CallerScheduler;
import dev.converge.node.security.access.User;
import dev.converge.node.sync.gateway.EncodedStates.Encoded;
import dev.converge.node.sync.partition.DeviceTypes;
import dev.converge.node.sync.partition.GatewayNode;
import dev.converge.node.sync.partition.ReadFailures;
import dev.converge.node.sync.session.OpenSession;
import dev.converge.node.sync.session.ScopedFilters;
import dev.converge.pekko.ReadLevel;
import dev.converge.pekko.SessionToken;
import dev.converge.replica.threads.Failures;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Responds to the {@code read} frames of devices. Thread-safe. */
final class SingleReads {
  /** Reads may wait for other nodes, so they have turns apart from lists of changes. */
  private final CallerScheduler turns;

  private final GatewayNode node;
  private final DeviceTypes types;
  private final EncodedStates states;
  private final UserStates userStates;
  private final Duration timeout;

  SingleReads(GatewayNode node, DeviceTypes types, EncodedStates states, Duration timeout) {
    this.turns = node.newTurns();
    this.node = node;
    this.types = types;
    this.states = states;
    this.userStates = new UserStates(node, states);
    this.timeout = timeout;
  }

  /** Reads one entity at the level that the device asks for. */
  CompletionStage<Frame.Answer> read(OpenSession open, Frame.Read read) {
    if (!open.who().scopes().hasEntity(read.type(), read.id())) {
      return completedFuture(
          new Frame.Answer(read.ask(), null, ScopedFilters.refusal(read.type(), read.id())));
    }
    HostedType<?, ?, ?> type = types.find(read.type());
    if (type == null) {
      return completedFuture(
          new Frame.Answer(read.ask(), null, EncodedStates.unknownType(read.type())));
    }
    String key = Keys.key(read.type(), read.id());
    ReadLevel level = levelOf(read);
    return turns
        .run(
            open.who().name(),
            0,
            timeout,
            () -> shown(open, key, states.read(type, read.id(), level, open.hasCode(read.type()))),
            Encoded::size)
        .thenApply(state -> {
          Frame.Problem problem = state.state().problem();
          if (problem != null) {
            return new Frame.Answer(read.ask(), null, problem);
          }
          ResponseStates response = states.newResponse(open);
          EntityState whole = response.add(key, state, true);
          response.sent();
          return new Frame.Answer(read.ask(), whole, null, read.linearizable());
        });
  }

  private static ReadLevel levelOf(Frame.Read read) {
    String after = read.after();
    if (read.linearizable()) {
      return ReadLevel.linearizable();
    } else if (read.strong()) {
      return ReadLevel.majority();
    }
    return after == null || after.isEmpty()
        ? ReadLevel.local()
        : ReadLevel.session(SessionToken.parse(after));
  }

  private CompletionStage<Encoded> shown(
      OpenSession open, String key, CompletionStage<Encoded> read) {
    User caller = open.who().user().orElse(null);
    if (caller == null) {
      return read;
    }
    // The reason of a lasting failure may describe the state.
    return read.exceptionallyCompose(error ->
            ReadFailures.isTransient(Failures.cause(error))
                ? CompletableFuture.failedFuture(error)
                : completedFuture(EncodedStates.unavailable(key, Failures.cause(error))))
        .thenCompose(state -> userStates.shownTo(node.groups().check(caller), key, state));
  }
}
