package dev.converge.replica.membership.state;

/**
 * Thrown when a change of the replica set is not possible. The message gives the cause and the
 * remedy.
 */
public final class MembershipException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  public MembershipException(String message) {
    super(message);
  }
}
