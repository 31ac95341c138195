package dev.converge.replica.membership.finality;

import dev.converge.replica.membership.codec.VersionedReader;
import dev.converge.replica.membership.codec.VersionedWriter;
import dev.converge.replica.membership.state.MembershipContext;
import dev.converge.replica.membership.state.MembershipException;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Takes the request of a {@link ReadBarrier} to a member, through others if its link is broken, as
 * rows and watermarks travel. The member itself responds, after the round has begun, so a relay
 * adds no assumption. Call it on the loop.
 */
public final class BarrierRelay {
  public static final String TOPIC = "read-barrier-relay";

  private static final int FORMAT_VERSION = 1;
  private static final Duration LIMIT = Duration.ofSeconds(2);

  private BarrierRelay() {}

  /**
   * A request on its way.
   *
   * @param asked the nodes that have it already, so that it cannot circle
   */
  private record Relayed(String target, List<String> asked, long epoch) {
    byte[] encode() {
      return VersionedWriter.write(
          FORMAT_VERSION, out -> out.text(target).list(asked, VersionedWriter::text).number(epoch));
    }
  }

  /** Returns a member's response to a barrier of an epoch. */
  static CompletionStage<byte[]> ask(MembershipContext context, String member, long epoch) {
    return send(context, new Relayed(member, List.of(), epoch));
  }

  /** Relays a peer's request. */
  public static CompletionStage<byte[]> respond(MembershipContext context, byte[] request) {
    return send(
        context,
        VersionedReader.read(
            "a relayed read barrier",
            FORMAT_VERSION,
            request,
            in -> new Relayed(in.text(), in.list(VersionedReader::text), in.number())));
  }

  private static CompletionStage<byte[]> send(MembershipContext context, Relayed request) {
    Set<String> relays = new TreeSet<>();
    if (!context.link.isReachable(request.target)) {
      context.link.peers().stream().filter(context.link::isReachable).forEach(relays::add);
      request.asked.forEach(relays::remove);
    }
    if (relays.isEmpty()) {
      return context.link.ask(
          request.target, ReadBarrier.TOPIC, ReadBarrier.request(request.epoch), LIMIT);
    }
    Set<String> asked = new TreeSet<>(request.asked);
    asked.add(context.self().name());
    asked.addAll(relays);
    byte[] bytes = new Relayed(request.target, List.copyOf(asked), request.epoch).encode();
    CompletableFuture<byte[]> first = new CompletableFuture<>();
    CompletableFuture.allOf(
            relays.stream()
                .map(relay -> context.link.ask(relay, TOPIC, bytes, LIMIT))
                .map(response -> response.thenApply(first::complete).toCompletableFuture())
                .toArray(CompletableFuture<?>[]::new))
        .whenComplete((_, _) ->
            first.completeExceptionally(
                new MembershipException(request.target + " is unreachable")));
    return first;
  }
}
