package dev.converge.kafka;

import static org.apache.kafka.common.config.ConfigDef.NO_DEFAULT_VALUE;

import java.net.URI;
import java.net.URISyntaxException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigDef.Importance;
import org.apache.kafka.common.config.ConfigDef.LambdaValidator;
import org.apache.kafka.common.config.ConfigDef.Range;
import org.apache.kafka.common.config.ConfigDef.ValidString;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.config.ConfigValue;
import org.apache.kafka.common.config.types.Password;
import org.jspecify.annotations.Nullable;

/** The connector's configuration. Immutable. */
final class Settings {
  static final String URLS = "converge.urls";
  static final String TYPES = "converge.types";
  static final String TOKEN = "converge.token";
  static final String CA = "converge.ca";
  static final String TOPIC_PREFIX = "topic.prefix";
  static final String PAYLOAD = "payload";
  static final String HEARTBEAT_TOPIC = "heartbeat.topic";
  static final String HEARTBEAT_INTERVAL = "heartbeat.interval.ms";
  static final String POLL_INTERVAL = "poll.interval.ms";
  static final String PAGE_SIZE = "page.size";
  static final String TIMEOUT = "request.timeout.ms";
  static final String MAX_RECORD = "max.record.bytes";

  private static final String STRING_CONVERTER = "org.apache.kafka.connect.storage.StringConverter";
  private static final int MAX_TOPIC_LENGTH = 249;
  private static final Pattern TOPIC_CHARACTERS = Pattern.compile("[A-Za-z0-9._-]*");
  private static final String TOPIC_RULE = "only the characters A-Z, a-z, 0-9, '.', '_' and '-'";

  private final AbstractConfig values;

  /**
   * Parses the properties.
   *
   * @throws ConfigException if one is missing or invalid
   */
  Settings(Map<String, String> properties) {
    this.values = new AbstractConfig(definition(), properties, false);
  }

  static ConfigDef definition() {
    return new ConfigDef()
        .define(
            URLS,
            ConfigDef.Type.LIST,
            NO_DEFAULT_VALUE,
            listOf(
                "URLs such as https://node-1:8551, without credentials, a query, or an underscore in the host name",
                Settings::isUrl),
            Importance.HIGH,
            "The URLs of the nodes of one cluster.")
        .define(
            TYPES,
            ConfigDef.Type.LIST,
            NO_DEFAULT_VALUE,
            listOf("entity types such as order", type -> !type.isEmpty() && fitsTopic(type)),
            Importance.HIGH,
            "The entity types to publish.")
        .define(
            TOKEN,
            ConfigDef.Type.PASSWORD,
            "",
            Settings::checkToken,
            Importance.HIGH,
            "The bearer token, which needs the role read for these types.")
        .define(
            CA,
            ConfigDef.Type.STRING,
            "",
            Importance.HIGH,
            "The path, on every worker, of a PEM file with the CA certificates to trust."
                + " The default is the JVM's trust store.")
        .define(
            TOPIC_PREFIX,
            ConfigDef.Type.STRING,
            "converge.",
            string(TOPIC_RULE, Settings::fitsTopic),
            Importance.HIGH,
            "A type's topic is this prefix followed by the type.")
        .define(
            PAYLOAD,
            ConfigDef.Type.STRING,
            "events",
            ValidString.in("events", "states"),
            Importance.HIGH,
            "With states, deletions and erasures are tombstones, for a compacted topic.")
        .define(
            HEARTBEAT_TOPIC,
            ConfigDef.Type.STRING,
            "converge-heartbeats",
            string(
                "a topic name with " + TOPIC_RULE,
                name -> !name.isEmpty() && name.length() <= MAX_TOPIC_LENGTH && fitsTopic(name)),
            Importance.MEDIUM,
            "The topic for the records that advance the offsets of idle types.")
        .define(
            HEARTBEAT_INTERVAL,
            ConfigDef.Type.INT,
            60_000,
            Range.atLeast(100),
            Importance.MEDIUM,
            "The time without records after which a type sends a heartbeat."
                + " Keep it far below the nodes' converge.entities.retention.")
        .define(
            POLL_INTERVAL,
            ConfigDef.Type.INT,
            250,
            Range.between(10, 60_000),
            Importance.LOW,
            "The pause between requests at the end of the feed.")
        .define(
            PAGE_SIZE,
            ConfigDef.Type.INT,
            1_000,
            Range.between(1, 5_000),
            Importance.LOW,
            "The number of events that a node examines for one request.")
        .define(
            TIMEOUT,
            ConfigDef.Type.INT,
            15_000,
            Range.atLeast(100),
            Importance.LOW,
            "The time after which a request fails over to the next node.")
        .define(
            MAX_RECORD,
            ConfigDef.Type.INT,
            1_000_000,
            Range.atLeast(1_000),
            Importance.LOW,
            "The size of key and value above which a record omits the event, the state or both."
                + " The task fails only if the record is too large even without them."
                + " Keep it below the limits of the producer and the topic.");
  }

  /** Checks each setting, and those of Connect that would lose or garble records. */
  static List<ConfigValue> validate(Map<String, String> properties) {
    List<ConfigValue> all = new ArrayList<>(definition().validate(properties));
    if (all.stream().allMatch(one -> one.errorMessages().isEmpty())) {
      Settings settings = new Settings(properties);
      all.stream().filter(one -> one.name().equals(TOPIC_PREFIX)).forEach(settings::checkTopics);
    }
    for (String name : List.of("key.converter", "value.converter")) {
      if (!STRING_CONVERTER.equals(properties.get(name))) {
        all.add(
            invalid(
                name,
                null, // Connect would cast a value to a class
                "set %s to %s in the connector's configuration; records are already serialized, and another converter would encode them again"
                    .formatted(name, STRING_CONVERTER)));
      }
    }
    String tolerance = properties.get("errors.tolerance");
    if (tolerance != null && tolerance.strip().equalsIgnoreCase("all")) {
      all.add(
          invalid(
              "errors.tolerance",
              tolerance,
              "errors.tolerance=all would drop the events that Kafka rejects; set it to none"));
    }
    return all;
  }

  private void checkTopics(ConfigValue prefix) {
    for (String type : types()) {
      String topic = topic(type);
      if (topic.length() > MAX_TOPIC_LENGTH) {
        prefix.addErrorMessage(
            "the topic of type '%s' would be longer than %s characters; shorten %s"
                .formatted(type, MAX_TOPIC_LENGTH, TOPIC_PREFIX));
      } else if (topic.equals(heartbeatTopic())) {
        prefix.addErrorMessage(
            "type '%s' would share the topic '%s' with the heartbeats; change %s or %s"
                .formatted(type, topic, TOPIC_PREFIX, HEARTBEAT_TOPIC));
      }
    }
  }

  private static ConfigValue invalid(String name, @Nullable String value, String message) {
    return new ConfigValue(name, value, List.of(), List.of(message));
  }

  private static ConfigDef.Validator string(String expected, Predicate<String> isValid) {
    return LambdaValidator.with(
        (name, value) -> {
          if (!(value instanceof String text && isValid.test(text))) {
            throw new ConfigException(name, value, "expected " + expected);
          }
        },
        () -> expected);
  }

  /** The message omits the value, because a URL may contain a password. */
  private static ConfigDef.Validator listOf(String expected, Predicate<String> isValid) {
    return LambdaValidator.with(
        (name, value) -> {
          if (!(value instanceof List<?> list)
              || list.isEmpty()
              || new HashSet<>(list).size() < list.size()
              || !list.stream().map(String::valueOf).allMatch(isValid)) {
            throw new ConfigException(
                name + " must be a comma-separated list of one or more different " + expected);
          }
        },
        () -> expected);
  }

  /** The JDK's error for an invalid header would show the token. */
  private static void checkToken(String name, @Nullable Object value) {
    if (!(value instanceof Password token && token.value().matches("[!-~]*"))) {
      throw new ConfigException(
          name + " must consist of printable ASCII characters without spaces");
    }
  }

  private static boolean fitsTopic(String text) {
    return TOPIC_CHARACTERS.matcher(text).matches();
  }

  private static boolean isUrl(String text) {
    try {
      URI url = new URI(text);
      return ("http".equals(url.getScheme()) || "https".equals(url.getScheme()))
          && url.getHost() != null
          && url.getPort() <= 65_535
          && url.getUserInfo() == null
          && url.getQuery() == null
          && url.getFragment() == null;
    } catch (URISyntaxException e) {
      return false;
    }
  }

  List<URI> urls() {
    return values.getList(URLS).stream().map(URI::create).toList();
  }

  List<String> types() {
    return values.getList(TYPES);
  }

  /** Returns the token; empty for none. */
  String token() {
    return values.getPassword(TOKEN).value();
  }

  /** Returns the path of the CA certificates; empty for the JVM's trust store. */
  String ca() {
    return values.getString(CA);
  }

  String topic(String type) {
    return values.getString(TOPIC_PREFIX) + type;
  }

  boolean hasTombstones() {
    return values.getString(PAYLOAD).equals("states");
  }

  String heartbeatTopic() {
    return values.getString(HEARTBEAT_TOPIC);
  }

  Duration heartbeatInterval() {
    return Duration.ofMillis(values.getInt(HEARTBEAT_INTERVAL));
  }

  Duration pollInterval() {
    return Duration.ofMillis(values.getInt(POLL_INTERVAL));
  }

  int pageSize() {
    return values.getInt(PAGE_SIZE);
  }

  Duration timeout() {
    return Duration.ofMillis(values.getInt(TIMEOUT));
  }

  int maxRecordBytes() {
    return values.getInt(MAX_RECORD);
  }
}
