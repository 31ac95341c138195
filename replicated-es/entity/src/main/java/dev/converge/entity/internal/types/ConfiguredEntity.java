package dev.converge.entity.internal.types;

/**
 * An entity whose resolver depends on configuration. Its events name the settings that they were
 * written under, so that a later configuration does not judge them again.
 */
public interface ConfiguredEntity {
  /** Returns the code of the present settings, 0 to 255. */
  int settings();

  /** Returns the code for the events of one command. */
  default int settings(Object command) {
    return settings();
  }
}
