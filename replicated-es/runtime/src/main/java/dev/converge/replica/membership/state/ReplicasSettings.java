package dev.converge.replica.membership.state;

import dev.converge.replica.membership.loss.BootId;
import java.time.Duration;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A node's membership settings. Immutable; derive them from {@link #DEFAULT}.
 *
 * @param grace how long a node with an empty database waits for its peers to say whether it was a
 *     member, before it accepts writes
 * @param promiseInterval the delay between storing an event that is not final and the next
 *     watermark
 * @param retryInterval the interval at which requests without a response are repeated
 * @param patience the timeout after which a local proposal yields to others
 * @param floorInterval the interval at which a changed floor is announced
 * @param floorLag the offline horizon: how long an event that every replica has stays above the
 *     floor
 * @param pageBytes the page size of the state transfer to a joining replica
 * @param bootId the machine's {@link BootId}; null if it is not known
 * @param flushed whether acknowledged writes survive a power loss
 * @param address the {@code host:port} announced to peers; null if they are configured with it
 * @param retireAfter the silence after which a majority retires a member; zero for never
 * @param suspendAfter the silence after which a majority suspends a member; zero for never
 * @param maxClockLead how far the wall clock may be ahead of the peers' clocks; zero for no limit
 * @param requiresSet whether requests are refused until this node belongs to a replica set. Only
 *     tests turn it off, to produce the journals of releases that wrote before they had one
 * @param releaseAfter the silence after which a majority releases a suspended member; zero for
 *     never
 * @param keptDecisions how many changes of the replica set are kept after its checkpoint
 */
public record ReplicasSettings(
    Duration grace,
    Duration promiseInterval,
    Duration retryInterval,
    Duration patience,
    Duration floorInterval,
    Duration floorLag,
    int pageBytes,
    @Nullable String bootId,
    boolean flushed,
    @Nullable String address,
    Duration retireAfter,
    Duration suspendAfter,
    Duration maxClockLead,
    boolean requiresSet,
    Duration releaseAfter,
    int keptDecisions) {
  /** The defaults for nodes on a local network; without a boot id and an address. */
  public static final ReplicasSettings DEFAULT =
      new ReplicasSettings(
          Duration.ofSeconds(3),
          Duration.ofMillis(75),
          Duration.ofMillis(250),
          Duration.ofSeconds(5),
          Duration.ofMinutes(5),
          Duration.ofDays(30),
          512 * 1024,
          null,
          false,
          null,
          Duration.ZERO,
          Duration.ZERO,
          Duration.ZERO,
          false,
          Duration.ZERO,
          64);

  /** Returns the silence after which a member that refuses no connection is suspended. */
  public Duration suspendSlowAfter() {
    return suspendAfter.compareTo(patience) > 0 ? suspendAfter : patience;
  }

  /** The components that a copy may change. */
  private final class Draft {
    Duration grace = grace();
    Duration promiseInterval = promiseInterval();
    Duration floorLag = floorLag();
    @Nullable String bootId = bootId();
    boolean flushed = flushed();
    @Nullable String address = address();
    Duration retireAfter = retireAfter();
    Duration suspendAfter = suspendAfter();
    Duration maxClockLead = maxClockLead();
    boolean requiresSet = requiresSet();
    Duration releaseAfter = releaseAfter();
  }

  private ReplicasSettings with(Consumer<Draft> change) {
    Draft it = new Draft();
    change.accept(it);
    return new ReplicasSettings(
        it.grace,
        it.promiseInterval,
        retryInterval,
        patience,
        floorInterval,
        it.floorLag,
        pageBytes,
        it.bootId,
        it.flushed,
        it.address,
        it.retireAfter,
        it.suspendAfter,
        it.maxClockLead,
        it.requiresSet,
        it.releaseAfter,
        keptDecisions);
  }

  /** Returns a copy with another {@link #grace}. */
  public ReplicasSettings withGrace(Duration wait) {
    return with(it -> it.grace = wait);
  }

  /** Returns a copy with another offline horizon. */
  public ReplicasSettings withOfflineHorizon(Duration horizon) {
    return with(it -> it.floorLag = horizon);
  }

  /** Returns a copy that retires members after this much silence; zero for never. */
  public ReplicasSettings retiringAfter(Duration silence) {
    return with(it -> it.retireAfter = silence);
  }

  /** Returns a copy that suspends members after this much silence; zero for never. */
  public ReplicasSettings suspendingAfter(Duration silence) {
    return with(it -> it.suspendAfter = silence);
  }

  /** Returns a copy that releases suspended members after this much silence; zero for never. */
  public ReplicasSettings releasingAfter(Duration silence) {
    return with(it -> it.releaseAfter = silence);
  }

  /** Returns a copy with another {@link #maxClockLead}. */
  public ReplicasSettings withMaxClockLead(Duration lead) {
    return with(it -> it.maxClockLead = lead);
  }

  /** Returns a copy that does or does not refuse writes outside a replica set. */
  public ReplicasSettings requiringSet(boolean requires) {
    return with(it -> it.requiresSet = requires);
  }

  /** Returns a copy with another interval between watermarks. */
  public ReplicasSettings promisingEvery(Duration interval) {
    return with(it -> it.promiseInterval = interval);
  }

  /** Returns a copy that states whether acknowledged writes survive a power loss. */
  public ReplicasSettings flushed(boolean isFlushed) {
    return with(it -> it.flushed = isFlushed);
  }

  /** Returns a copy with the machine's boot id. */
  public ReplicasSettings onBoot(@Nullable String id) {
    return with(it -> it.bootId = id);
  }

  /** Returns a copy with the address at which this node is reached. */
  public ReplicasSettings at(@Nullable String hostAndPort) {
    return with(it -> it.address = hostAndPort);
  }
}
