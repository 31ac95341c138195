package dev.converge.pekko.membership;

import dev.converge.crdt.clock.HybridTimestamp;
import dev.converge.crdt.clock.ReplicaId;
import dev.converge.pekko.membership.codec.VersionedReader;
import dev.converge.pekko.membership.codec.VersionedWriter;
import java.time.Duration;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Finality on demand. Replicas promise only after an event, so the final time of an idle cluster
 * does not advance. A caller that waits for a time asks all members for a promise instead. All
 * callers share one round per second.
 */
final class FinalityRequests {
  static final String TOPIC = "promise";
  private static final int FORM = 1;
  private static final Duration ROUND = Duration.ofSeconds(1);

  private final MembershipContext shell;
  private final Supplier<@Nullable Member> member;
  private boolean isPaused;
  private boolean isWanted;

  FinalityRequests(MembershipContext shell, Supplier<@Nullable Member> member) {
    this.shell = shell;
    this.member = member;
  }

  /** Starts a round now, or after the pause that follows the last one. Call it on the loop. */
  void request() {
    Member self = member.get();
    isWanted = isPaused;
    if (isPaused || self == null) {
      return;
    }
    HybridTimestamp now = shell.clock.now();
    self.promiseWanted(now);
    byte[] request = VersionedWriter.write(FORM, out -> out.time(now));
    for (ReplicaId other : self.set().voters()) {
      if (!other.equals(shell.self())) {
        // The promise arrives over the link. If the peer is away or too old, callers ask again.
        shell.link.ask(other.name(), TOPIC, request, ROUND);
      }
    }
    isPaused = true;
    shell.later(ROUND, this::resume);
  }

  private void resume() {
    isPaused = false;
    if (isWanted) {
      request();
    }
  }

  /** Returns the time that a peer's request asks for. */
  static HybridTimestamp decode(byte[] request) {
    return VersionedReader.read("a watermark request", FORM, request, VersionedReader::time);
  }
}
