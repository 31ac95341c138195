package dev.converge.pekko.remote;

/** A request or response without content. For Converge's own modules; not part of the API. */
public enum Empty {
  VALUE
}
