package dev.converge.replica.membership.state;

import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.engine.internal.membership.ReplicaSet;
import dev.converge.engine.internal.membership.Roster;
import dev.converge.replica.membership.codec.VersionedReader;
import dev.converge.replica.membership.codec.VersionedWriter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Requests the log positions of a majority of the members. Callers that arrive during a round share
 * the next one, so many readers cost as much as one.
 */
public final class MajorityReads {
  public static final String TOPIC = "held";
  private static final int FORMAT_VERSION = 1;
  private static final Duration ROUND = Duration.ofSeconds(1);

  private final MembershipContext context;
  private final Supplier<@Nullable Roster> roster;
  private List<CompletableFuture<VersionVector>> next = new ArrayList<>();
  private List<CompletableFuture<VersionVector>> current = List.of();
  private boolean asking;

  public MajorityReads(MembershipContext context, Supplier<@Nullable Roster> roster) {
    this.context = context;
    this.roster = roster;
    context.atEnd(() -> {
      next.addAll(current);
      next.forEach(reader -> reader.completeExceptionally(MembershipContext.over()));
    });
  }

  /** See {@link dev.converge.replica.replication.ReplicaState#majorityHolds}; on any thread. */
  public CompletionStage<VersionVector> read(Duration limit) {
    CompletableFuture<VersionVector> response = new CompletableFuture<>();
    context.runOrFail(
        response,
        () -> {
          next.add(response);
          context.later(
              limit,
              () ->
                  response.completeExceptionally(
                      new TimeoutException("a majority did not respond in time")));
          ask();
        });
    return response;
  }

  private void ask() {
    next.removeIf(CompletableFuture::isDone);
    Roster members = roster.get();
    if (asking || next.isEmpty()) {
      return;
    }
    asking = true;
    if (members == null) {
      again();
      return;
    }
    Round round = new Round(members.set(), next);
    current = next;
    next = new ArrayList<>();
    if (members.isActive(context.self())) {
      round.onResponse(context.self(), context.log.held());
    }
    for (ReplicaId member : members.active().voters()) {
      if (!member.equals(context.self())) {
        context.then(
            context.link.ask(member.name(), TOPIC, new byte[0], ROUND),
            bytes -> round.onResponse(bytes, member),
            _ -> {});
      }
    }
    context.later(ROUND, round::end);
  }

  private void again() {
    context.later(
        context.settings.retryInterval(),
        () -> {
          asking = false;
          ask();
        });
  }

  /** One request to all members, and its responses. */
  private final class Round {
    private final ReplicaSet members;
    private final List<CompletableFuture<VersionVector>> readers;
    private final TreeSet<ReplicaId> responses = new TreeSet<>();
    private VersionVector joined = VersionVector.empty();
    private boolean ended;

    Round(ReplicaSet members, List<CompletableFuture<VersionVector>> readers) {
      this.members = members;
      this.readers = readers;
    }

    void onResponse(byte[] bytes, ReplicaId member) {
      Held held = decode(bytes);
      // Another incarnation has not confirmed what the member had.
      if (held.replica().equals(member)) {
        onResponse(member, held.vector());
      }
    }

    void onResponse(ReplicaId member, VersionVector held) {
      responses.add(member);
      joined = joined.merge(held);
      if (!ended && members.isMajority(responses)) {
        ended = true;
        readers.forEach(reader -> reader.complete(joined));
        asking = false;
        ask();
      }
    }

    /** Ends a round that timed out, and asks again for the readers that can still wait. */
    void end() {
      if (!ended) {
        ended = true;
        next.addAll(readers);
        asking = false;
        ask();
      }
    }
  }

  private record Held(ReplicaId replica, VersionVector vector) {}

  /** Encodes this replica's response. */
  public static byte[] encode(ReplicaId self, VersionVector held) {
    return VersionedWriter.write(FORMAT_VERSION, out -> out.replica(self).vector(held));
  }

  /** Returns the replica that answered, and therefore takes part in decisions. */
  public static ReplicaId replicaOf(byte[] bytes) {
    return decode(bytes).replica();
  }

  /** Returns the positions in a response: {origin → LSN}. */
  public static VersionVector vectorOf(byte[] bytes) {
    return decode(bytes).vector();
  }

  private static Held decode(byte[] bytes) {
    return VersionedReader.read(
        "the log positions of a replica",
        FORMAT_VERSION,
        bytes,
        in -> new Held(in.replica(), in.vector()));
  }
}
