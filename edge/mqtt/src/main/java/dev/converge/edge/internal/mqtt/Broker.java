package dev.converge.edge.internal.mqtt;

import java.io.UnsupportedEncodingException;
import java.net.URI;
import java.net.URISyntaxException;
import java.net.URLDecoder;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A broker's address, {@code mqtt[s]://[user:password@]host[:port][/prefix][?options]}. Neither
 * errors nor {@link #toString} show its secrets.
 *
 * @param user empty for none
 * @param maxPacket the most bytes of a packet, unless the broker announces fewer
 * @param keyStore a PKCS #12 file with the client's certificate and key; empty for none
 */
public record Broker(
    boolean isTls,
    String host,
    int port,
    String user,
    String password,
    Topics topics,
    int maxPacket,
    String keyStore,
    String keyStorePassword) {
  /** The largest packet that either side accepts. */
  static final int LARGEST_PACKET = 1 << 20;

  private static final int SMALLEST_PACKET = 512;

  /** Small enough for a link of 50 kbit/s to show progress every few seconds. */
  private static final String USUAL_PACKET = "16384";

  /** Login, host and port. {@link URI} finds none of them if the host has an underscore. */
  private static final Pattern AUTHORITY =
      Pattern.compile("(?:([^@]*)@)?([\\w.-]+|\\[[^\\]]+\\])(?::(\\d{1,5})?)?");

  private static final List<String> OPTIONS =
      List.of("max-packet", "key-store", "key-store-password");
  private static final String FORM =
      "a broker address must have the format mqtts://user:password@host:8883/prefix,"
          + " with special characters percent-encoded";

  /** Tells a broker's address from a node's. */
  public static boolean isAddress(String address) {
    return address.startsWith("mqtt://") || address.startsWith("mqtts://");
  }

  /**
   * Parses an address.
   *
   * @throws IllegalArgumentException if it is wrong, saying how
   */
  public static Broker parse(String address) {
    URI uri;
    try {
      uri = new URI(address);
    } catch (URISyntaxException e) {
      throw new IllegalArgumentException(FORM); // without the cause, which quotes the password
    }
    Matcher authority = AUTHORITY.matcher(Objects.toString(uri.getRawAuthority(), ""));
    if (!isAddress(address) || !authority.matches() || uri.getFragment() != null) {
      throw new IllegalArgumentException(FORM);
    }
    boolean isTls = uri.getScheme().equals("mqtts");
    String host = authority.group(2);
    String portText = Objects.toString(authority.group(3), isTls ? "8883" : "1883");
    int port = Integer.parseInt(portText);
    if (port == 0 || port > 65_535) {
      throw new IllegalArgumentException(FORM);
    }
    if (isTls && host.contains("_")) {
      throw new IllegalArgumentException(
          "the broker's host name has an underscore, for which no certificate is valid; use an alias without one");
    }
    String[] login = Objects.toString(authority.group(1), "").split(":", 2);
    String prefix = uri.getPath().replaceAll("^/|/$", "");
    Map<String, String> options = options(uri);
    if (!isTls && options.containsKey("key-store")) {
      throw new IllegalArgumentException("the key-store option requires mqtts://");
    }
    return new Broker(
        isTls,
        host,
        port,
        decode(login[0]),
        login.length > 1 ? decode(login[1]) : "",
        new Topics(prefix.isEmpty() ? "converge" : prefix),
        packetSize(options.getOrDefault("max-packet", USUAL_PACKET)),
        options.getOrDefault("key-store", ""),
        options.getOrDefault("key-store-password", ""));
  }

  private static Map<String, String> options(URI uri) {
    Map<String, String> options = new HashMap<>();
    if (uri.getRawQuery() != null) {
      for (String option : uri.getRawQuery().split("&")) {
        String[] pair = option.split("=", 2);
        if (pair.length < 2 || !OPTIONS.contains(pair[0])) {
          throw new IllegalArgumentException(
              "a broker address supports only the options " + OPTIONS + ", each with a value");
        }
        options.put(pair[0], decode(pair[1]));
      }
    }
    return options;
  }

  private static int packetSize(String text) {
    int size = text.matches("\\d{1,9}") ? Integer.parseInt(text) : 0;
    if (size < SMALLEST_PACKET || size > LARGEST_PACKET) {
      throw new IllegalArgumentException(
          "max-packet must be from " + SMALLEST_PACKET + " to " + LARGEST_PACKET + " bytes");
    }
    return size;
  }

  private static String decode(String text) {
    try {
      return URLDecoder.decode(text.replace("+", "%2B"), "UTF-8");
    } catch (UnsupportedEncodingException e) {
      throw new IllegalStateException(e);
    }
  }

  /** Returns a copy with other credentials. */
  public Broker login(String name, String secret) {
    return new Broker(
        isTls, host, port, name, secret, topics, maxPacket, keyStore, keyStorePassword);
  }

  @Override
  public String toString() {
    return (isTls ? "mqtts://" : "mqtt://") + host + ":" + port + "/" + topics.prefix();
  }
}
