package dev.converge.edge.client;

import static dev.converge.edge.client.internal.shell.ConfigReader.number;
import static dev.converge.edge.client.internal.shell.ConfigReader.part;
import static dev.converge.edge.client.internal.shell.ConfigReader.time;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import dev.converge.crdt.internal.ConfiguredPath;
import dev.converge.edge.client.core.Priority;
import dev.converge.edge.client.core.Settings;
import dev.converge.edge.client.crypto.AesGcm;
import dev.converge.edge.client.crypto.Keyring;
import dev.converge.edge.client.internal.shell.ConfigReader;
import dev.converge.node.entity.EscrowType;
import dev.converge.node.json.BadInputException;
import dev.converge.node.json.Fields;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import javax.crypto.SecretKey;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads an {@link EdgeConfig} from a JSON file. Settings have defaults, and an unknown key is an
 * error.
 */
final class ConfigFile {
  private static final Set<String> BUILT_IN = Set.of("cart", "counter");

  /** Nodes may declare document types of these names, so only the file can say which is meant. */
  private static final Set<String> BUILT_IN_OR_DOCUMENT = Set.of("value", "text", "list");

  private static final Logger LOG = LoggerFactory.getLogger(ConfigFile.class);

  private ConfigFile() {}

  static EdgeConfig read(File file) {
    return ConfigReader.read(file, all -> read(all, file.getAbsoluteFile()));
  }

  private static EdgeConfig read(Fields all, File file) {
    Fields storage = part(all, "storage");
    Fields transport = part(all, "transport");
    String folder = storage.has("folder") ? storage.text("folder") : "device";
    EdgeConfig config = EdgeConfig.in(inFolderOf(file, folder));
    if (all.has("device")) {
      config = config.device(all.text("device"));
    }
    if (all.has("client")) {
      config = config.client(all.text("client"));
    }
    if (storage.has("keys")) {
      List<SecretKey> keys = new ArrayList<>();
      storage.texts("keys").forEach(name -> keys.add(key(file, name)));
      if (keys.isEmpty()) {
        throw new BadInputException("'keys' must list at least one file", "keys");
      }
      config = config.storageKey(keys.remove(0), keys.toArray(new SecretKey[0]));
    }
    if (!storage.flag("survivesPowerLoss", true)) {
      config = config.riskingWritesOnPowerLoss();
    }
    if (transport.has("credential")) {
      config = config.credential(transport.text("credential"));
    }
    if (transport.has("authorities")) {
      config = config.trust(inFolderOf(file, transport.text("authorities")));
    }
    if (transport.oneOf("kind", "websocket", "http").equals("http")) {
      config = config.httpOnly();
    }
    List<String> gateways = transport.texts("gateways");
    config = config.gateway(gateways.toArray(new String[0])).settings(settings(storage, transport));
    storage.end();
    transport.end();
    if (all.has("types")) {
      for (Map.Entry<String, JsonNode> type : all.object("types").entrySet()) {
        Fields fields = Fields.of("type '" + type.getKey() + "'", type.getValue());
        if (fields.has("sealed")) {
          config =
              config.sealed(
                  type.getKey(),
                  keyring(file, fields),
                  fields.texts("sealed").toArray(new String[0]));
        }
        config = type(config, type.getKey(), fields);
      }
    }
    part(all, "telemetry"); // read by TelemetryOptions
    all.end();
    return config;
  }

  private static Keyring keyring(File file, Fields type) {
    Keyring keys = Keyring.EMPTY;
    for (JsonNode json : type.array("keys")) {
      Fields entry = Fields.of("a key", json);
      SecretKey key = key(file, entry.text("file"));
      keys =
          keys == Keyring.EMPTY
              ? Keyring.of(entry.text("id"), key)
              : keys.reading(entry.text("id"), key);
      entry.end();
    }
    return keys;
  }

  private static SecretKey key(File file, String name) {
    File keyFile = inFolderOf(file, name);
    try {
      return AesGcm.key(
          Base64.getDecoder()
              .decode(new String(Files.readAllBytes(keyFile.toPath()), UTF_8).trim()));
    } catch (IOException | IllegalArgumentException e) {
      throw new IllegalArgumentException(
          keyFile
              + " must be a readable file with 32 Base64-encoded bytes;"
              + " generate one with 'openssl rand -base64 32'",
          e);
    }
  }

  private static File inFolderOf(File file, String path) {
    return ConfiguredPath.resolve(file.getParentFile(), path);
  }

  private static Settings settings(Fields storage, Fields transport) {
    Settings defaults = Settings.DEFAULT;
    Fields backoff = part(transport, "backoff");
    Settings settings =
        new Settings(
            time(backoff, "initial", defaults.firstBackoff()),
            time(backoff, "max", defaults.longestBackoff()),
            backoff.has("jitter") ? backoff.any("jitter").asDouble(-1) : defaults.jitter(),
            time(transport, "every", defaults.every()),
            time(transport, "debounce", defaults.debounce()),
            time(transport, "poll", defaults.poll()),
            time(transport, "answer", defaults.answer()),
            number(transport, "batch", defaults.batch()),
            number(transport, "batchSize", defaults.batchSize()),
            number(transport, "maxTries", defaults.maxTries()),
            time(storage, "keepSynced", defaults.keepSynced()));
    backoff.end();
    return settings;
  }

  private static EdgeConfig type(EdgeConfig before, String name, Fields type) {
    if (BUILT_IN_OR_DOCUMENT.contains(name) && !type.has("readyMade")) {
      LOG.warn(
          "The type '{}' is configured as a document type, which hides the built-in type of that"
              + " name. Set \"readyMade\" to true to use the built-in type, or to false to keep the"
              + " document type.",
          name);
    }
    EdgeConfig config =
        type.flag("readyMade", BUILT_IN.contains(name)) ? before : before.documents(name);
    if (name.equals("escrow") && type.flag("readyMade", false)) {
      config = config.type(new EscrowType());
    }
    String level = type.oneOf("read", "session", "strong", "eventual", "linearizable");
    ReadLevel read =
        switch (level) {
          case "linearizable" -> ReadLevel.linearizable();
          case "strong" -> ReadLevel.strong();
          case "eventual" ->
              ReadLevel.eventual(Duration.ofMillis(time(type, "maxStaleness", 60_000)));
          default -> ReadLevel.session();
        };
    WritePolicy write =
        new WritePolicy(
            type.oneOf("write", "local", "majority").equals("majority"),
            Priority.valueOf(
                type.oneOf("priority", "normal", "critical", "high", "low")
                    .toUpperCase(Locale.ROOT)),
            type.flag("coalesce", false) ? Coalescer.readyMade() : null);
    type.end();
    return config.read(name, read).write(name, write);
  }
}
