package dev.converge.pekko.membership;

import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.pekko.membership.codec.JoinCodec;
import dev.converge.pekko.membership.codec.JoinCodec.Answer;
import dev.converge.pekko.wire.WireException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The handlers for requests from other nodes. */
final class RequestHandlers {
  private final MembershipContext shell;
  private final Peers peers;
  private final Supplier<@Nullable Member> member;

  RequestHandlers(MembershipContext shell, Peers peers, Supplier<@Nullable Member> member) {
    this.shell = shell;
    this.peers = peers;
    this.member = member;
  }

  void register() {
    shell.link.onAsk(MajorityReads.TOPIC, (from, body) -> held());
    shell.link.onAsk(Succession.TOPIC, (from, body) -> held());
    shell.link.onAsk(FinalityRequests.TOPIC, (from, body) -> ifActive(now -> promise(now, body)));
    shell.link.onAsk(
        Floors.STATE,
        (from, body) -> ifActive(now -> CompletableFuture.completedFuture(now.stableHistory())));
    shell.link.onAsk(AutoRetirement.TOPIC, (from, body) -> ifActive(RequestHandlers::overdue));
    shell.link.onAsk(JoinCodec.JOIN, this::join);
    shell.link.onAsk(
        JoinCodec.EXPORT, (from, body) -> ifActive(now -> now.door().export(from, body)));
    shell.link.onAsk(
        JoinCodec.FORMER,
        (from, body) ->
            ifActive(
                now ->
                    now.door()
                        .brought(JoinCodec.readRows(body))
                        .thenApply(held -> MajorityReads.encode(shell.self(), held))));
  }

  private CompletionStage<byte[]> held() {
    return ifActive(
        now ->
            CompletableFuture.completedFuture(
                MajorityReads.encode(shell.self(), shell.log.held())));
  }

  private static CompletionStage<byte[]> overdue(Member member) {
    return CompletableFuture.completedFuture(
        AutoRetirement.encode(member.autoRetirement().overdue()));
  }

  private static CompletionStage<byte[]> promise(Member member, byte[] request) {
    member.promiseWanted(FinalityRequests.decode(request));
    return CompletableFuture.completedFuture(new byte[0]);
  }

  private CompletionStage<byte[]> join(ReplicaId from, byte[] body) {
    Member now = member.get();
    if (shell.isOver() || now == null || !now.takesPart()) {
      Answer wait =
          new Answer.Wait(
              "this node cannot admit new members now",
              VersionVector.empty(),
              VersionVector.empty());
      return CompletableFuture.completedFuture(Answer.encode(wait));
    }
    try {
      JoinCodec.Ask ask = JoinCodec.Ask.decode(body);
      peers.learn(from.name(), ask.addresses());
      return CompletableFuture.completedFuture(Answer.encode(now.door().asked(from, ask.former())));
    } catch (WireException e) {
      return CompletableFuture.failedFuture(e);
    }
  }

  private CompletionStage<byte[]> ifActive(Function<Member, CompletionStage<byte[]>> answer) {
    Member now = member.get();
    if (shell.isOver() || now == null || !now.takesPart()) {
      return CompletableFuture.failedFuture(
          new MembershipException(shell.self() + " is not active"));
    }
    try {
      return answer.apply(now);
    } catch (WireException e) {
      return CompletableFuture.failedFuture(e);
    }
  }
}
