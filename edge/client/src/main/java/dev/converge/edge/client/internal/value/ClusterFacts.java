package dev.converge.edge.client.internal.value;

import dev.converge.edge.protocol.Frame;
import dev.converge.edge.protocol.internal.Capabilities;
import org.jspecify.annotations.Nullable;

/**
 * What a device has learned about its cluster and keeps across restarts.
 *
 * @param history the last {@link Frame.Mark#history}, or null
 * @param user the user that the device's data belongs to; null until a gateway has named one
 * @param commandLimit the size in bytes of the largest write that the last gateway accepts; 0 if
 *     unknown
 * @param access the user's groups at the sync cursor; null without access rules
 * @param subject {@code user}, if that is known to be a JWT's subject. Release 3 also stored the
 *     name of a static token as the user
 * @param owner the user that the application has named, or null
 * @param fileLimit the size in bytes of the largest attachment that the last gateway accepts; 0 if
 *     unknown
 * @param isGrowing whether the entities of a group that the user has gained are being listed
 */
public record ClusterFacts(
    @Nullable String history,
    @Nullable String user,
    int commandLimit,
    Frame.@Nullable Access access,
    @Nullable String subject,
    @Nullable String owner,
    long fileLimit,
    boolean isGrowing) {
  /** The facts of a device that has never connected. */
  public static final ClusterFacts NONE = new ClusterFacts(null, null, 0);

  /** Creates facts without groups, subject and owner. */
  public ClusterFacts(@Nullable String history, @Nullable String user, int commandLimit) {
    this(history, user, commandLimit, null, null, null, 0, false);
  }

  /** Returns a copy with other groups. */
  public ClusterFacts withAccess(Frame.@Nullable Access next) {
    return new ClusterFacts(
        history, user, commandLimit, next, subject, owner, fileLimit, isGrowing);
  }

  public ClusterFacts growing(boolean is) {
    return is == isGrowing
        ? this
        : new ClusterFacts(history, user, commandLimit, access, subject, owner, fileLimit, is);
  }

  public ClusterFacts history(String next) {
    return new ClusterFacts(next, user, commandLimit, access, subject, owner, fileLimit, isGrowing);
  }

  public ClusterFacts ownedBy(String next) {
    return new ClusterFacts(
        history, user, commandLimit, access, subject, next, fileLimit, isGrowing);
  }

  public ClusterFacts withoutUser() {
    return new ClusterFacts(history, null, commandLimit, access, null, owner, fileLimit, isGrowing);
  }

  /** Records a welcome that names no other user. It drops a user that was only a token's name. */
  public ClusterFacts welcomed(Frame.Welcome welcome) {
    int limit = welcome.limits().item();
    long file = welcome.limits().file();
    if (!welcome.can().contains(Capabilities.SUBJECTS)) {
      return new ClusterFacts(
          history,
          user == null ? welcome.user() : user,
          limit,
          access,
          subject,
          owner,
          file,
          isGrowing);
    }
    String next = welcome.user() == null ? subject : welcome.user();
    return new ClusterFacts(history, next, limit, access, next, owner, file, isGrowing);
  }
}
