package dev.converge.node.security.access;

import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;

/**
 * The users of an identity provider, under names that no other caller has. Quotas, sessions,
 * idempotency keys, enrolment rights and the audit log all go by name, and the provider knows
 * nothing of this node's tokens and devices. A user whose name could be another caller's gets the
 * prefix {@value #PREFIX}; all others keep theirs. Thread-safe.
 *
 * @param isTaken tells the names that need the prefix
 */
public record ProviderUsers(Credentials provider, Predicate<String> isTaken)
    implements Credentials {
  /** The prefix of a user's name that would otherwise be ambiguous. */
  public static final String PREFIX = "jwt:";

  /** The prefix of the names of enrolled devices. */
  public static final String DEVICE = "device:";

  @Override
  public CompletionStage<Optional<Principal>> principalOf(String token) {
    return provider.principalOf(token).thenApply(found -> found.map(this::distinct));
  }

  private Principal distinct(Principal who) {
    String name = who.name();
    return name.startsWith(PREFIX) || name.startsWith(DEVICE) || isTaken.test(name)
        ? new Principal(
            PREFIX + name,
            who.role(),
            who.scopes(),
            who.until(),
            who.device(),
            who.user(),
            who.isSubject())
        : who;
  }
}
