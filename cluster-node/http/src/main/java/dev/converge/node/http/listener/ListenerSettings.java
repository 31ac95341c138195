package dev.converge.node.http.listener;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;

/**
 * The settings of the listener. They have the names of Pekko HTTP's, which configurations use.
 *
 * @param idleTimeout zero for none, like the other two durations
 * @param pingInterval the silence after which a WebSocket sends a ping
 * @param socketOptions by Netty's names
 */
record ListenerSettings(
    String serverHeader,
    Duration idleTimeout,
    Duration requestTimeout,
    Duration pingInterval,
    int maxConnections,
    int backlog,
    int maxUri,
    boolean isUriRelaxed,
    int maxHeaderName,
    int maxHeaderValue,
    int maxHeaders,
    String defaultHost,
    boolean isHeadLikeGet,
    Map<String, Object> socketOptions,
    boolean hasHttp2) {
  static final String HTTP2 = "converge.http.http2";

  private static final String SERVER = "pekko.http.server";

  /** For the settings that {@code converge-http.conf} leaves at Pekko HTTP's defaults. */
  private static final Config DEFAULTS =
      ConfigFactory.parseString(
          "max-connections = 1024, default-host-header = \"\", max-header-name-length = 64, max-header-count = 64,"
              + " uri-parsing-mode = strict");

  private static final Map<String, String> SIZES =
      Map.of("so-receive-buffer-size", "SO_RCVBUF", "so-send-buffer-size", "SO_SNDBUF");

  private static final Map<String, String> SWITCHES =
      Map.of(
          "so-reuse-address", "SO_REUSEADDR",
          "tcp-keep-alive", "SO_KEEPALIVE",
          "tcp-no-delay", "TCP_NODELAY");

  static ListenerSettings of(Config all) {
    Config server = all.getConfig(SERVER).withFallback(DEFAULTS);
    Config parsing =
        server
            .getConfig("parsing")
            .withFallback(all.getConfig("pekko.http.parsing"))
            .withFallback(DEFAULTS);
    return new ListenerSettings(
        server.getString("server-header"),
        duration(server, "idle-timeout"),
        duration(server, "request-timeout"),
        duration(server, "websocket.periodic-keep-alive-max-idle"),
        server.getInt("max-connections"),
        server.getInt("backlog"),
        size(parsing, "max-uri-length"),
        parsing.getString("uri-parsing-mode").equals("relaxed"),
        size(parsing, "max-header-name-length"),
        size(parsing, "max-header-value-length"),
        size(parsing, "max-header-count"),
        server.getString("default-host-header"),
        server.getBoolean("transparent-head-requests"),
        socketOptions(server),
        all.hasPath(HTTP2) && all.getBoolean(HTTP2));
  }

  private static Duration duration(Config config, String path) {
    String text = config.getString(path);
    return text.equals("infinite") || text.equals("off") ? Duration.ZERO : config.getDuration(path);
  }

  private static int size(Config config, String path) {
    return (int) Math.min(Integer.MAX_VALUE / 8, config.getBytes(path));
  }

  private static Map<String, Object> socketOptions(Config server) {
    Map<String, Object> options = new HashMap<>();
    if (server.hasPath("socket-options")) {
      Config given = server.getConfig("socket-options");
      for (String name : given.root().keySet()) {
        if (given.getString(name).equals("undefined")) {
          continue;
        }
        if (SIZES.containsKey(name)) {
          options.put(SIZES.get(name), size(given, name));
        } else if (SWITCHES.containsKey(name)) {
          options.put(SWITCHES.get(name), given.getBoolean(name));
        } else if (name.equals("so-traffic-class")) {
          options.put("IP_TOS", given.getInt(name));
        }
      }
    }
    return options;
  }

  /** Returns the limit on all headers of a request together. */
  int maxHeaderBytes() {
    return Math.max(256 << 10, 4 * maxHeaderValue);
  }
}
