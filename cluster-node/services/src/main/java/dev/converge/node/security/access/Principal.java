package dev.converge.node.security.access;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.time.Instant;
import java.util.Base64;
import java.util.Optional;

/**
 * A caller and its permissions. Immutable.
 *
 * @param name from the token or the certificate; empty for an anonymous caller. It is unique among
 *     callers; see {@link ProviderUsers}
 * @param role the operations that it may perform
 * @param scopes the data that it may access
 * @param until when its access expires; empty for never
 * @param device the enrolled device whose own token this is; such a token is for syncing only
 * @param user present if the caller is subject to the {@link AccessRules}; a copy must keep it
 * @param isSubject whether the name is a JWT's subject, which outlives the token. The name of a
 *     static token or a certificate changes with each rotation
 */
public record Principal(
    String name,
    Role role,
    Scopes scopes,
    Optional<Instant> until,
    Optional<String> device,
    Optional<User> user,
    boolean isSubject) {
  /** Creates a principal whose name is not a JWT's subject. */
  public Principal(
      String name,
      Role role,
      Scopes scopes,
      Optional<Instant> until,
      Optional<String> device,
      Optional<User> user) {
    this(name, role, scopes, until, device, user, false);
  }

  /** Creates a principal that is not subject to access rules. */
  public Principal(
      String name, Role role, Scopes scopes, Optional<Instant> until, Optional<String> device) {
    this(name, role, scopes, until, device, Optional.empty());
  }

  /** Creates a principal that is no enrolled device. */
  public Principal(String name, Role role, Scopes scopes, Optional<Instant> until) {
    this(name, role, scopes, until, Optional.empty());
  }

  /** Returns the anonymous principal, for admitted callers with neither token nor certificate. */
  public static Principal anybody(Role role) {
    return new Principal("", role, Scopes.ALL, Optional.empty());
  }

  /**
   * Returns a name of at most so many bytes of UTF-8. A longer one ends with a hash, so that names
   * with the same beginning stay distinct.
   */
  public static String shortened(String name, int maxBytes) {
    if (name.getBytes(UTF_8).length <= maxBytes) {
      return name;
    }
    String hash = "#" + Base64.getUrlEncoder().encodeToString(Token.hash(name)).substring(0, 22);
    CharBuffer rest = CharBuffer.wrap(name);
    UTF_8.newEncoder().encode(rest, ByteBuffer.allocate(maxBytes - hash.length()), true);
    return name.substring(0, rest.position()) + hash;
  }

  /** Returns the same caller with another role. */
  public Principal withRole(Role other) {
    return new Principal(name, other, scopes, until, device, user, isSubject);
  }

  /** Returns the same caller, as the subject of a JWT or not. */
  public Principal withSubject(boolean is) {
    return new Principal(name, role, scopes, until, device, user, is);
  }

  /** Returns whether the caller is anonymous. */
  public boolean isAnybody() {
    return name.isEmpty();
  }

  /** Returns whether the caller reads with a public link: anonymously, under the access rules. */
  public boolean hasPublicLink() {
    return isAnybody() && user.isPresent();
  }

  /** Returns whether the caller's access has expired. */
  public boolean hasEnded(Instant now) {
    return until.isPresent() && !now.isBefore(until.get());
  }
}
