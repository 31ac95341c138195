package dev.converge.pekko.membership;

import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * A node's membership settings. Immutable; make one from {@link #DEFAULT}.
 *
 * @param grace how long an empty database asks its peers whether it is expected, before it accepts
 *     writes on its own
 * @param promiseInterval how long after something that is not final is stored the next promise is
 *     made
 * @param retryInterval how often what was not answered is asked again
 * @param patience how long an own proposal may take before it makes room for others
 * @param floorInterval how often a floor is announced, if anything changed
 * @param floorLag the offline horizon: how long an event that every replica has stays above the
 *     floor
 * @param pageBytes how much of a snapshot is sent at once to a replica that joins
 * @param bootId names the machine's present boot, see {@link BootId}; null if it is not known
 * @param flushed whether what was acknowledged survives a loss of power
 * @param address where others find this node ({@code host:port}); null if they are configured with
 *     it
 * @param holdsLevel whether all replicas go on writing in the form that they write, though all may
 *     read a newer one: as long as one of them holds, each can go back to the version before
 * @param retireAfter the silence after which a majority retires a member; zero for never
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
    boolean holdsLevel,
    Duration retireAfter) {
  /** Creates settings that neither hold back an upgrade nor retire silent members. */
  public ReplicasSettings(
      Duration grace,
      Duration promiseInterval,
      Duration retryInterval,
      Duration patience,
      Duration floorInterval,
      Duration floorLag,
      int pageBytes,
      @Nullable String bootId,
      boolean flushed,
      @Nullable String address) {
    this(
        grace,
        promiseInterval,
        retryInterval,
        patience,
        floorInterval,
        floorLag,
        pageBytes,
        bootId,
        flushed,
        address,
        false,
        Duration.ZERO);
  }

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
          null);

  private ReplicasSettings with(
      Duration promising,
      @Nullable String boot,
      boolean isFlushed,
      @Nullable String hostAndPort,
      boolean holds) {
    return new ReplicasSettings(
        grace,
        promising,
        retryInterval,
        patience,
        floorInterval,
        floorLag,
        pageBytes,
        boot,
        isFlushed,
        hostAndPort,
        holds,
        retireAfter);
  }

  /** Returns a copy with another {@link #grace}. */
  public ReplicasSettings withGrace(Duration wait) {
    return new ReplicasSettings(
        wait,
        promiseInterval,
        retryInterval,
        patience,
        floorInterval,
        floorLag,
        pageBytes,
        bootId,
        flushed,
        address,
        holdsLevel,
        retireAfter);
  }

  /** Returns a copy with another offline horizon. */
  public ReplicasSettings withOfflineHorizon(Duration horizon) {
    return new ReplicasSettings(
        grace,
        promiseInterval,
        retryInterval,
        patience,
        floorInterval,
        horizon,
        pageBytes,
        bootId,
        flushed,
        address,
        holdsLevel,
        retireAfter);
  }

  /** Returns a copy that retires members after this much silence; zero for never. */
  public ReplicasSettings retiringAfter(Duration silence) {
    return new ReplicasSettings(
        grace,
        promiseInterval,
        retryInterval,
        patience,
        floorInterval,
        floorLag,
        pageBytes,
        bootId,
        flushed,
        address,
        holdsLevel,
        silence);
  }

  /** Returns a copy with another interval between promises. */
  public ReplicasSettings promisingEvery(Duration interval) {
    return with(interval, bootId, flushed, address, holdsLevel);
  }

  /** Returns a copy that states whether acknowledged writes survive a power loss. */
  public ReplicasSettings flushed(boolean isFlushed) {
    return with(promiseInterval, bootId, isFlushed, address, holdsLevel);
  }

  /** Returns a copy with the machine's boot id. */
  public ReplicasSettings onBoot(@Nullable String id) {
    return with(promiseInterval, id, flushed, address, holdsLevel);
  }

  /** Returns a copy with the address at which this node is reached. */
  public ReplicasSettings at(@Nullable String hostAndPort) {
    return with(promiseInterval, bootId, flushed, hostAndPort, holdsLevel);
  }

  /** Returns a copy that does or does not hold back newer forms. */
  public ReplicasSettings holdingLevel(boolean holds) {
    return with(promiseInterval, bootId, flushed, address, holds);
  }
}
