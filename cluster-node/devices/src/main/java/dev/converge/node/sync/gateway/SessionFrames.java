package dev.converge.node.sync.gateway;

import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.converge.edge.protocol.Frame;
import dev.converge.edge.protocol.WriteName;
import dev.converge.edge.protocol.internal.Digest;
import dev.converge.node.security.access.AccessRules;
import dev.converge.node.security.access.User;
import dev.converge.node.store.Key;
import dev.converge.node.store.StoreLimitException;
import dev.converge.node.sync.partition.DeviceTypes;
import dev.converge.node.sync.partition.GatewayNode;
import dev.converge.node.sync.partition.LostWrites;
import dev.converge.node.sync.rooms.Rooms;
import dev.converge.node.sync.session.GatewaySession;
import dev.converge.node.sync.session.GatewaySession.Work;
import dev.converge.node.sync.session.OpenSession;
import dev.converge.node.sync.session.ScopedFilters;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;

/** Handles the frames of a session, other than {@code hello}. Thread-safe. */
final class SessionFrames {
  private static final Frame.Problem NO_MEMORY =
      Frame.Problem.passing(
          Frame.Problem.OVERLOADED,
          "messages waiting for states have exhausted their share of converge.memory.budget",
          1_000);

  private final Upstream upstream;
  private final Downstream downstream;
  private final SingleReads reads;
  private final HistoryVerifier historyVerifier;
  private final Rooms rooms;
  private final RoomAccess roomAccess;
  private final DeviceTypes types;
  private final AccessRules rules;
  private final ShortPositions positions;
  private final LossNotices losses;

  SessionFrames(
      Upstream upstream,
      Downstream downstream,
      SingleReads reads,
      HistoryVerifier historyVerifier,
      Rooms rooms,
      RoomAccess roomAccess,
      DeviceTypes types,
      GatewayNode node) {
    this.upstream = upstream;
    this.downstream = downstream;
    this.reads = reads;
    this.historyVerifier = historyVerifier;
    this.rooms = rooms;
    this.roomAccess = roomAccess;
    this.types = types;
    this.rules = node.rules();
    this.positions = new ShortPositions(node);
    this.losses = new LossNotices(node, new LostWrites(rules, types), historyVerifier);
  }

  CompletionStage<List<Frame>> respond(Exchange exchange, OpenSession open, Frame frame) {
    return historyVerifier
        .objection(open, frame)
        .thenCompose(objection ->
            objection.isPresent() ? reply(objection.get()) : respondTo(exchange, open, frame));
  }

  private CompletionStage<List<Frame>> respondTo(Exchange exchange, OpenSession open, Frame sent) {
    Frame request = positions.expand(sent, open);
    return take(exchange, open, request)
        .thenCompose(response -> historyVerifier.whenMarkable(open, response))
        .thenApply(response -> positions.shorten(sent, request, finish(open, request, response)));
  }

  private List<Frame> finish(OpenSession open, Frame request, List<Frame> response) {
    List<Frame> marked = historyVerifier.marked(open, request, response);
    if (open.state().attachment() instanceof SessionFeed feed) {
      feed.responded(request, response);
    }
    return marked;
  }

  private static CompletionStage<List<Frame>> reply(Frame frame) {
    return completedFuture(List.of(frame));
  }

  private CompletionStage<List<Frame>> take(Exchange exchange, OpenSession open, Frame frame) {
    if (frame instanceof Frame.Piece piece) {
      return reply(upstream.piece(open, piece));
    }
    if (frame instanceof Frame.Presence presence) {
      return presence(open, presence);
    }
    Work work = open.with(session -> session.take(frame));
    return switch (work) {
      case Work.Run run -> {
        open.lastBatch().begin(exchange.responded);
        yield upstream.write(open, run.write(), exchange.size);
      }
      case Work.Send send ->
          got(exchange, open, send.got())
              .thenCompose(response -> losses.addTo(open, send.got(), response));
      case Work.ReadEntity look ->
          exchange.mayWaitForStates()
              ? reads.read(open, look.read()).thenApply(List::of)
              : reply(new Frame.Answer(look.read().ask(), null, NO_MEMORY));
      case Work.Respond respond -> reply(respond.frame());
    };
  }

  private CompletionStage<List<Frame>> presence(OpenSession open, Frame.Presence presence) {
    if (!open.who().scopes().hasEntity(presence.type(), presence.id())) {
      return reply(new Frame.Peers(presence.type(), presence.id(), List.of(), true));
    }
    // As with filters, an unknown type or a malformed id must not stop the sync.
    if (types.find(presence.type()) == null || !isId(presence.id())) {
      return reply(new Frame.Peers(presence.type(), presence.id(), List.of()));
    }
    User user = open.who().user().orElse(null);
    return user == null
        ? reply(rooms.take(open, presence))
        : roomAccess.take(open, user, presence).thenApply(List::of);
  }

  private static boolean isId(String id) {
    try {
      Key.check(id);
      return true;
    } catch (IllegalArgumentException | StoreLimitException e) {
      return false;
    }
  }

  private CompletionStage<List<Frame>> got(Exchange exchange, OpenSession open, Frame.Got got) {
    if (!exchange.mayWaitForStates()) {
      return reply(NO_MEMORY);
    }
    if (got.delay() > 0) {
      exchange.onLongPoll.run();
    }
    long decisions = open.with(GatewaySession::decisions);
    upstream.watch(open);
    SessionFeed.Sent last = SessionFeed.lastSent(open, got.from());
    if (isOnlyForNews(got) && last != null && last.cursor().isFreshIn(open)) {
      return frames(open, got, downstream.live(open, got, last), decisions);
    }
    SyncCursor given = got.from() == null ? SyncCursor.START : SessionFeed.cursor(open, got.from());
    boolean isRescoped =
        given.scopes() != 0 && given.scopes() != ScopedFilters.fingerprint(open.who().scopes());
    GroupCursor stored = GroupCursor.parse(got.from());
    // Under other rules, or with rules that have come or gone, all states are sent again.
    boolean hasRules = open.who().user().isPresent();
    boolean isSameRules =
        stored == null ? !hasRules : hasRules && stored.rules().equals(rules.hash());
    boolean isStale = isRescoped || (!isSameRules && got.from() != null);
    GroupCursor held = isSameRules ? stored : hasRules ? GroupCursor.start(rules.hash()) : null;
    return (isStale ? completedFuture(SyncCursor.AGAIN) : historyVerifier.verified(open, given))
        .thenCompose(from ->
            differs(open, got, from)
                .thenCompose(differs ->
                    differs
                        ? reload(open)
                        : frames(open, got, downstream.changes(open, got, from, held), decisions)));
  }

  /** Returns whether a request is a long poll for nothing but what follows its cursor. */
  static boolean isOnlyForNews(Frame.Got got) {
    return got.delay() > 0
        && got.behind().isEmpty()
        && got.holds().isEmpty()
        && got.check().isEmpty()
        && got.digest() == null;
  }

  private CompletionStage<Boolean> differs(OpenSession open, Frame.Got got, SyncCursor from) {
    Digest digest = got.digest();
    // A digest would be compared with entities that the user may not read.
    return digest == null
            || !got.behind().isEmpty()
            || !open.isDevice()
            || open.who().user().isPresent()
        ? completedFuture(false)
        : downstream.differs(open, from, digest);
  }

  private CompletionStage<List<Frame>> reload(OpenSession open) {
    return reply(historyVerifier.reload(open, "the digest of its states differs from this node's"));
  }

  private CompletionStage<List<Frame>> frames(
      OpenSession open, Frame.Got got, CompletionStage<Frame.Changes> found, long decisions) {
    return found.thenCompose(changes ->
        // A state that overtakes the verdicts cannot be taken, and would be fetched again.
        got.delay() > 0 && !changes.items().isEmpty() && !open.lastBatch().hasResponded()
            ? open.lastBatch().afterResponse().thenCompose(_ -> frames(open, changes, decisions))
            : frames(open, changes, decisions));
  }

  private CompletionStage<List<Frame>> frames(
      OpenSession open, Frame.Changes changes, long decisions) {
    // Checked again, because a replica may be retired during a long poll.
    return historyVerifier
        .pendingObjection(open)
        .thenCompose(objection ->
            objection.isPresent()
                ? reply(objection.get())
                : withNotifications(open, changes, decisions));
  }

  private CompletionStage<List<Frame>> withNotifications(
      OpenSession open, Frame.Changes changes, long decisionsBefore) {
    Frame.Problem end = open.state().end();
    if (end != null && !end.equals(Gateway.STOPS)) {
      return reply(end);
    }
    CompletionStage<List<Frame>> lists =
        open.state().hasLink() ? completedFuture(List.of()) : roomAccess.takeChanges(open);
    return lists.thenApply(first -> response(open, first, changes, decisionsBefore));
  }

  private static List<Frame> response(
      OpenSession open, List<Frame> lists, Frame.Changes changes, long decisionsBefore) {
    List<Frame> response = new ArrayList<>(lists);
    boolean followsVerdicts = open.hasSentVerdicts();
    List<WriteName> safe =
        open.with(session ->
            followsVerdicts ? session.takeNewlySafe() : session.takeNewlySafe(decisionsBefore));
    if (!safe.isEmpty()) {
      response.add(new Frame.Verdicts(0, List.of(), safe));
    }
    response.add(changes);
    return response;
  }
}
