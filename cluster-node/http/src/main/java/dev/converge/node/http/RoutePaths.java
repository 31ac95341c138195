package dev.converge.node.http;

/** The paths that the server itself treats specially, in its guards and limits. */
public final class RoutePaths {
  public static final String SYNC = "/v1/sync";
  public static final String METRICS = "/metrics";

  /** The prefix of the routes of public links, which is followed by {@code {type}}. */
  public static final String PUBLIC = "/v1/public/";

  private RoutePaths() {}

  public static final String BATCH = "/v1/batch";
}
