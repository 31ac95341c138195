package dev.converge.edge.client.core;

/** Mistakes that are made on purpose: the histories have to find each. */
enum Fault {
  /** Refuses although an earlier message may have become an event elsewhere. */
  GATEWAY_REFUSES_WHAT_OTHERS_MAY_HAVE,
  /** Decides a doubled message again. */
  GATEWAY_DECIDES_TWICE,
  /** Makes events of batches whose time is over. */
  GATEWAY_TAKES_LATE_BATCHES,
  /** Does not tell devices of a restore. */
  GATEWAY_HIDES_RESTORES,
  /** Does not compare digests. */
  GATEWAY_IGNORES_DIGESTS,
  /** Takes for unsent what its disk has as unsent, although the disk may be a copy. */
  DEVICE_TRUSTS_ITS_DISK,
  /** Goes on with the run of before. */
  DEVICE_KEEPS_ITS_RUN,
  /** Gives an unsure write a new name. */
  DEVICE_RENAMES_WHAT_IS_UNSURE,
  /** Takes any state that comes. */
  DEVICE_TAKES_OLDER_STATES,
  /** Takes a state that may have a write without knowing. */
  DEVICE_TAKES_STATES_WHILE_UNSURE,
  /** Does not name its own earlier writes. */
  DEVICE_FORGETS_ITS_OWN,
  /** Does not wake up by itself after a failure. */
  DEVICE_SLEEPS
}
