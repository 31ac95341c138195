package dev.converge.edge.client.internal.shell;

/** Removes secrets from addresses, for messages and logs. */
public final class RedactedAddress {
  private RedactedAddress() {}

  /** Removes the user, password and query from an address, which may be malformed. */
  public static String of(String address) {
    return address.replaceFirst("(?s)^(\\w+://|).*@", "$1").replaceFirst("(?s)\\?.*", "");
  }
}
