package dev.converge.edge.client.core;

import dev.converge.edge.protocol.Frame;
import org.jspecify.annotations.Nullable;

/**
 * What a device has learned about its cluster and keeps across restarts.
 *
 * @param history the last {@link Frame.Mark#history}, or null
 * @param user the user that the device's data belongs to; null until a gateway has named one
 * @param commandLimit the size in bytes of the largest write that the last gateway accepts; 0 if
 *     unknown
 * @param access the user's groups at the checkpoint; null without access rules
 */
public record ClusterFacts(
    @Nullable String history,
    @Nullable String user,
    int commandLimit,
    Frame.@Nullable Access access) {
  /** The facts of a device that has never connected. */
  public static final ClusterFacts NONE = new ClusterFacts(null, null, 0);

  /** Creates facts without groups. */
  public ClusterFacts(@Nullable String history, @Nullable String user, int commandLimit) {
    this(history, user, commandLimit, null);
  }

  /** Returns a copy with other groups. */
  public ClusterFacts withAccess(Frame.@Nullable Access next) {
    return new ClusterFacts(history, user, commandLimit, next);
  }

  ClusterFacts history(String next) {
    return new ClusterFacts(next, user, commandLimit, access);
  }

  ClusterFacts welcomed(Frame.Welcome welcome) {
    return new ClusterFacts(
        history, user == null ? welcome.user() : user, welcome.limits().item(), access);
  }
}
