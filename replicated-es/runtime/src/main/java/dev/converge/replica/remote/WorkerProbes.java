package dev.converge.replica.remote;

/**
 * The marks by which a worker of 0.7.0 recognizes what another one reads. Without them, it would
 * send messages for older releases in a rolling upgrade.
 */
public final class WorkerProbes {
  /** The cluster role of workers that read batches of calls, and reports. */
  public static final String PROTOCOL_ROLE = "converge-protocol-3";

  /** The cluster role of workers that read cluster format 6. Those up to 0.6.0 lack it. */
  public static final String FORMAT_ROLE = "converge-format-6";

  /** The fact of workers that serve the call of this name. */
  public static final String STATUS_FACT = "sync-status/2";

  private WorkerProbes() {}
}
