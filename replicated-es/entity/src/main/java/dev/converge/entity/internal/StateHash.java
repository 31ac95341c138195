package dev.converge.entity.internal;

import dev.converge.crdt.clock.VersionVector;
import dev.converge.crdt.internal.Hex;
import java.util.Arrays;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The hash of an entity's state on one replica, used to detect divergence: replicas with equal
 * versions must have equal states. The array must not be modified.
 *
 * @param version the events that the state includes
 * @param hash SHA-256 over the version and the state's canonical bytes
 * @param codecVersion the state's format version; hashes of different format versions are not
 *     comparable. It is negated if the hash covers private fields or classes of libraries, which
 *     releases up to 0.6.0 left out
 */
@SuppressWarnings("ArrayRecordComponent") // with equals of its own
public record StateHash(VersionVector version, byte[] hash, int codecVersion) {
  /** Returns whether the two hashes are comparable and differ. */
  public boolean contradicts(StateHash other) {
    return version.equals(other.version)
        && codecVersion == other.codecVersion
        && !Arrays.equals(hash, other.hash);
  }

  @Override
  public boolean equals(@Nullable Object o) {
    return o instanceof StateHash other
        && version.equals(other.version)
        && codecVersion == other.codecVersion
        && Arrays.equals(hash, other.hash);
  }

  @Override
  public int hashCode() {
    return Objects.hash(version, codecVersion, Arrays.hashCode(hash));
  }

  /** Returns the hash in hexadecimal, followed by the version. */
  @Override
  public String toString() {
    return Hex.format(hash) + " of " + version;
  }
}
