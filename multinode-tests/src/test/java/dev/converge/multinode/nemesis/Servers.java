package dev.converge.multinode.nemesis;

import dev.converge.multinode.postgres.Postgres;

/** A region's primary, and the second address in its URL, at which standbys are started. */
final class Servers implements AutoCloseable {
  private Postgres primary = Postgres.primary();

  /** A standby or a copy during a fault; otherwise stopped, and only holds the address. */
  private Postgres other = primary.copy();

  final String url = primary.url(other);

  Postgres primary() {
    return primary;
  }

  void addStandby(boolean isSynchronous) {
    replaceOther(primary.standby().takeAddressOf(other));
    if (isSynchronous) {
      primary.setSynchronous(true);
    } else {
      other.detachFrom(primary);
    }
  }

  private void replaceOther(Postgres next) {
    other.close();
    other = next;
  }

  /** Promotes the standby. The former primary must be frozen or have crashed. */
  void promote() {
    other.promote();
    Postgres former = primary;
    primary = other;
    other = former;
  }

  void endFormerPrimary() {
    other.crash();
  }

  /** Takes a disk snapshot, and returns the action that restores it at the primary's address. */
  Runnable snapshot() {
    Postgres copy = primary.copy();
    return () -> {
      primary.close();
      primary = copy.takeAddressOf(primary);
    };
  }

  @Override
  public void close() {
    primary.close();
    other.close();
  }
}
