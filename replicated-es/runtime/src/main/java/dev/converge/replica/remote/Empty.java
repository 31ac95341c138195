package dev.converge.replica.remote;

/** A request or response without content. */
public enum Empty {
  VALUE
}
