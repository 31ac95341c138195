package dev.converge.replica.membership;

import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.entity.internal.types.WireException;
import dev.converge.replica.membership.codec.JoinCodec;
import dev.converge.replica.membership.codec.JoinCodec.Response;
import dev.converge.replica.membership.finality.BarrierRelay;
import dev.converge.replica.membership.finality.FinalityRequests;
import dev.converge.replica.membership.finality.Floors;
import dev.converge.replica.membership.finality.ReadBarrier;
import dev.converge.replica.membership.loss.Succession;
import dev.converge.replica.membership.state.MajorityReads;
import dev.converge.replica.membership.state.MembershipContext;
import dev.converge.replica.membership.state.MembershipException;
import dev.converge.replica.membership.state.Peers;
import dev.converge.replica.membership.suspension.AutoRetirement;
import dev.converge.replica.membership.suspension.Reopening;
import dev.converge.replica.membership.suspension.Resumption;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The handlers for requests from other nodes. */
final class RequestHandlers {
  private final MembershipContext context;
  private final Peers peers;
  private final Supplier<@Nullable Member> member;

  RequestHandlers(MembershipContext context, Peers peers, Supplier<@Nullable Member> member) {
    this.context = context;
    this.peers = peers;
    this.member = member;
  }

  void register() {
    context.link.onAsk(MajorityReads.TOPIC, (_, _) -> held());
    context.link.onAsk(
        ReadBarrier.TOPIC, (_, body) -> ifActive(now -> ReadBarrier.respond(context, now, body)));
    context.link.onAsk(
        BarrierRelay.TOPIC, (_, body) -> ifActive(_ -> BarrierRelay.respond(context, body)));
    context.link.onAsk(Succession.TOPIC, (_, _) -> ifActive(this::sponsor));
    context.link.onAsk(
        FinalityRequests.TOPIC, (_, body) -> ifActive(now -> requestWatermark(now, body, null)));
    context.link.onAsk(
        FinalityRequests.URGENT_TOPIC,
        (from, body) -> ifActive(now -> requestWatermark(now, body, from.name())));
    context.link.onAsk(
        Floors.STATE,
        (_, _) -> ifActive(now -> CompletableFuture.completedFuture(now.stableHistory())));
    for (AutoRetirement.Action action : AutoRetirement.Action.values()) {
      context.link.onAsk(action.topic, (_, _) -> overdue(action));
    }
    context.link.onAsk(
        Resumption.TOPIC,
        (from, body) -> tell(now -> now.askedToResume(from, Resumption.epochOf(body))));
    context.link.onAsk(
        Reopening.TOPIC,
        (from, body) -> tell(now -> now.askedToReopen(from, Resumption.epochOf(body))));
    context.link.onAsk(Departure.TOPIC, (from, _) -> tell(now -> now.leaves(from)));
    context.link.onAsk(JoinCodec.JOIN, this::join);
    context.link.onAsk(
        JoinCodec.EXPORT, (from, body) -> ifActive(now -> now.admissions().export(from, body)));
    context.link.onAsk(
        JoinCodec.FORMER,
        (_, body) ->
            ifActive(now ->
                now.admissions()
                    .storeFormerRows(JoinCodec.readRows(body))
                    .thenApply(held -> MajorityReads.encode(context.self(), held))));
  }

  private CompletionStage<byte[]> held() {
    return ifActive(_ ->
        CompletableFuture.completedFuture(
            MajorityReads.encode(context.self(), context.log.held())));
  }

  /** A replica that is about to hand over might never write the join record. */
  private CompletionStage<byte[]> sponsor(Member now) {
    return now.lossCheck().awaitsSuccessor()
        ? CompletableFuture.failedFuture(
            new MembershipException(context.self() + " needs a successor itself"))
        : held();
  }

  private CompletionStage<byte[]> overdue(AutoRetirement.Action action) {
    Member now = member.get();
    return CompletableFuture.completedFuture(
        AutoRetirement.encode(now == null || context.isOver() ? Set.of() : now.overdue(action)));
  }

  private CompletionStage<byte[]> tell(Consumer<Member> action) {
    return ifActive(now -> {
      action.accept(now);
      return CompletableFuture.completedFuture(new byte[0]);
    });
  }

  private static CompletionStage<byte[]> requestWatermark(
      Member member, byte[] request, @Nullable String waiting) {
    member.progress().watermarkWanted(FinalityRequests.decode(request), waiting);
    return CompletableFuture.completedFuture(new byte[0]);
  }

  private CompletionStage<byte[]> join(ReplicaId from, byte[] body) {
    Member now = member.get();
    if (context.isOver() || now == null || !now.takesPart() || now.lossCheck().awaitsSuccessor()) {
      Response wait =
          new Response.Wait(
              "this node cannot admit new members now",
              VersionVector.empty(),
              VersionVector.empty());
      return CompletableFuture.completedFuture(Response.encode(wait));
    }
    try {
      JoinCodec.Request ask = JoinCodec.Request.decode(body);
      peers.learn(from.name(), ask.addresses());
      return CompletableFuture.completedFuture(
          Response.encode(now.admissions().asked(from, ask.former())));
    } catch (WireException e) {
      return CompletableFuture.failedFuture(e);
    }
  }

  private CompletionStage<byte[]> ifActive(Function<Member, CompletionStage<byte[]>> response) {
    Member now = member.get();
    if (context.isOver() || now == null || !now.takesPart()) {
      return CompletableFuture.failedFuture(
          new MembershipException(context.self() + " is not active"));
    }
    try {
      return response.apply(now);
    } catch (WireException e) {
      return CompletableFuture.failedFuture(e);
    }
  }
}
