package dev.converge.replica.membership.finality;

import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.replica.membership.codec.VersionedReader;
import dev.converge.replica.membership.codec.VersionedWriter;
import dev.converge.replica.membership.state.MajorityReads;
import dev.converge.replica.membership.state.MembershipContext;
import dev.converge.replica.membership.state.MembershipException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Requests the log positions of all active members, for linearizable reads; compare Raft's <em>read
 * index</em>. Callers that arrive during a round share the next one. It writes nothing to a local
 * database and reads no clock: watermarks would need a flush on each node, and old ones from fast
 * clocks could satisfy a node that has been suspended since.
 */
public final class ReadBarrier {
  public static final String TOPIC = "read-barrier";
  private static final int FORMAT_VERSION = 1;

  private final MembershipContext context;
  private final Supplier<@Nullable Participant> member;

  /** The round that has not begun. Guarded by this. */
  private @Nullable CompletableFuture<VersionVector> next;

  /** Confined to the loop. */
  private @Nullable CompletableFuture<VersionVector> current;

  public ReadBarrier(MembershipContext context, Supplier<@Nullable Participant> member) {
    this.context = context;
    this.member = member;
    context.atEnd(() -> {
      end(current);
      end(take());
    });
  }

  private static void end(@Nullable CompletableFuture<?> round) {
    if (round != null) {
      round.completeExceptionally(MembershipContext.over());
    }
  }

  /** See {@link dev.converge.replica.replication.ReplicaState#allHold}; on any thread. */
  public CompletionStage<VersionVector> join() {
    CompletableFuture<VersionVector> round;
    synchronized (this) {
      if (next != null) {
        return next;
      }
      round = new CompletableFuture<>();
      next = round;
    }
    context.runOrFail(round, this::begin);
    return round;
  }

  private synchronized @Nullable CompletableFuture<VersionVector> take() {
    CompletableFuture<VersionVector> round = next;
    next = null;
    return round;
  }

  private void begin() {
    CompletableFuture<VersionVector> round = current == null ? take() : null;
    if (round == null) {
      return;
    }
    current = round;
    context.then(
        ask(),
        rows -> {
          proceed();
          round.complete(rows);
        },
        error -> {
          proceed();
          round.completeExceptionally(error);
        });
  }

  private void proceed() {
    current = null;
    begin();
  }

  private CompletionStage<VersionVector> ask() {
    Participant self = member.get();
    if (self == null || !self.takesPart()) {
      return CompletableFuture.failedFuture(
          new MembershipException("this node is not an active member of one cluster"));
    }

    CompletionStage<VersionVector> all = held(context);
    for (ReplicaId other : self.epochs().roster().active().voters()) {
      if (!other.equals(context.self())) {
        CompletionStage<VersionVector> one =
            BarrierRelay.ask(context, other.name(), self.set().epoch())
                .thenApply(response -> positionsOf(other, response));
        all = all.thenCombine(one, VersionVector::merge);
      }
    }
    return all;
  }

  static byte[] request(long epoch) {
    return VersionedWriter.write(FORMAT_VERSION, out -> out.number(epoch));
  }

  private static VersionVector positionsOf(ReplicaId member, byte[] response) {
    if (!MajorityReads.replicaOf(response).equals(member)) {
      throw new MembershipException(member.name() + " has a new incarnation");
    }
    return MajorityReads.vectorOf(response);
  }

  /** A process that has lost its database to another one would report outdated positions. */
  private static CompletionStage<VersionVector> held(MembershipContext context) {
    return context.log.verifyOwner().thenApply(_ -> context.log.held());
  }

  /** Responds to a peer, unless its epoch is over: it would not ask all present members. */
  public static CompletionStage<byte[]> respond(
      MembershipContext context, Participant self, byte[] request) {
    long epoch =
        VersionedReader.read("a read barrier", FORMAT_VERSION, request, VersionedReader::number);
    if (epoch < self.set().epoch()) {
      return CompletableFuture.failedFuture(new MembershipException("the replica set has changed"));
    }
    context.link.hurry();
    return held(context).thenApply(rows -> MajorityReads.encode(context.self(), rows));
  }
}
