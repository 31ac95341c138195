package dev.converge.node.config;

/**
 * One error or warning in a configuration.
 *
 * @param key the full key, such as {@code converge.http.port}
 * @param where the file and line, if known
 * @param what the invalid value and the allowed values
 */
public record Problem(String key, String where, String what) {
  @Override
  public String toString() {
    return where + ": " + key + " " + what;
  }
}
