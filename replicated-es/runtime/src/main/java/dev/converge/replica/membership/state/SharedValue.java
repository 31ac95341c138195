package dev.converge.replica.membership.state;

import dev.converge.crdt.clock.ReplicaId;
import dev.converge.entity.internal.types.WireException;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * A named value that only grows, and that each replica stores and sends to its peers on the topic
 * of the same name. Runs on the loop.
 */
public final class SharedValue {
  private final MembershipContext context;
  private final String name;
  private final Supplier<byte[]> encoded;

  /** The peers that have the value, or are being sent it. */
  private final Set<ReplicaId> informed = new HashSet<>();

  private boolean isStored = true;

  public SharedValue(MembershipContext context, String name, Supplier<byte[]> encoded) {
    this.context = context;
    this.name = name;
    this.encoded = encoded;
  }

  /** Passes the values that peers send to {@code merge}, and stores the result. */
  public void receive(Consumer<byte[]> merge) {
    context.link.onAsk(name, (_, body) -> received(merge, body));
  }

  private CompletionStage<byte[]> received(Consumer<byte[]> merge, byte[] body) {
    try {
      merge.accept(body);
    } catch (WireException e) {
      return CompletableFuture.failedFuture(e);
    }
    return context.log.putState(name, encoded.get()).thenApply(_ -> new byte[0]);
  }

  /** Records that the value has grown. */
  public void changed() {
    informed.clear();
    isStored = false;
  }

  /** Stores the value again, because an import has replaced all named values. */
  public void imported() {
    isStored = false;
  }

  /** Stores and sends what is new; call it periodically unless the value is empty. */
  public void tick() {
    if (!isStored) {
      isStored = true;
      context.then(context.log.putState(name, encoded.get()), _ -> {}, _ -> isStored = false);
    }
    for (String peer : context.link.peers()) {
      context
          .link
          .replicaOf(peer)
          .filter(_ -> context.link.isReachable(peer))
          .ifPresent(this::inform);
    }
  }

  private void inform(ReplicaId peer) {
    if (informed.add(peer)) {
      Duration limit = context.settings.patience();
      context.then(
          context.link.ask(peer.name(), name, encoded.get(), limit),
          _ -> {},
          _ -> context.later(limit, () -> informed.remove(peer)));
    }
  }
}
