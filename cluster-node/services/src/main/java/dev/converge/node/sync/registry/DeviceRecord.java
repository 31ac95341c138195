package dev.converge.node.sync.registry;

import dev.converge.edge.protocol.Frame;
import dev.converge.node.security.access.Principal;
import dev.converge.node.security.access.ProviderUsers;
import dev.converge.node.security.access.Role;
import dev.converge.node.security.access.Scopes;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A device's entry in the registry: the state of its {@link DeviceEntity}.
 *
 * @param hash SHA-256 of its token, in hexadecimal digits; empty if it was never enrolled
 * @param by the name of the token that enrolled it
 * @param types the entities that it may read, as {@link Scopes#types}
 * @param writes those of them that it may write
 * @param until the end of its token in milliseconds since 1970; 0 for never
 * @param revocations how often it has been revoked
 */
public record DeviceRecord(
    String hash,
    String by,
    List<String> types,
    List<String> writes,
    long until,
    boolean revoked,
    long revocations) {
  public static final DeviceRecord UNKNOWN =
      new DeviceRecord("", "", List.of(), List.of(), 0, false, 0);

  // Not named isEnrolled: Jackson would store a public getter as a component of the state.
  public boolean hasEnrolled() {
    return !hash.isEmpty();
  }

  DeviceRecord with(boolean isRevoked, long count) {
    return new DeviceRecord(hash, by, types, writes, until, isRevoked, count);
  }

  /** Returns the principal of the device's own token. */
  Principal principal(String device) {
    return new Principal(
        ProviderUsers.DEVICE + device,
        Role.WRITE,
        new Scopes(List.of(), types),
        until == 0 ? Optional.empty() : Optional.of(Instant.ofEpochMilli(until)),
        Optional.of(device));
  }

  /** Returns the entry that binds {@code who}: none for a reader, which only borrows its name. */
  public DeviceRecord appliedTo(String device, Principal who) {
    return isReader(device, who) ? UNKNOWN : this;
  }

  /** Returns whether no entry binds {@code who}. */
  public static boolean isReader(String device, Principal who) {
    return device.equals(DeviceRegistry.READER) && who.role() == Role.READ;
  }

  /** Narrows a session's principal to what the device may write. */
  public Principal writer(Principal who) {
    return hasEnrolled()
        ? new Principal(
            who.name(),
            who.role(),
            new Scopes(List.of(), writes),
            who.until(),
            who.device(),
            who.user())
        : who;
  }

  /** Returns whether {@code who} may speak under the device's name, even if it is revoked. */
  public boolean isOwner(String device, Principal who) {
    return who.device().map(device::equals).orElse(!hasEnrolled());
  }

  /** Says why {@code who} may not sync as this device; null if it may. */
  public Frame.@Nullable Problem refusal(String device, Principal who) {
    if (who.device().isPresent() && !who.device().get().equals(device)) {
      return Frame.Problem.of(
          Frame.Problem.NOT_ALLOWED,
          "the token is for the device '" + who.device().get() + "', not '" + device + "'");
    }
    if (revoked) {
      return Frame.Problem.of(
          Frame.Problem.REVOKED,
          "This device has been revoked. Your changes are kept and will be sent after an"
              + " operator enrolls the device again.");
    }
    return hasEnrolled() && !who.equals(principal(device))
        ? Frame.Problem.of(
            Frame.Problem.NOT_ALLOWED,
            "the device '" + device + "' is enrolled and must authenticate with its own token")
        : null;
  }
}
