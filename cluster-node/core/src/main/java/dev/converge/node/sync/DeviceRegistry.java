package dev.converge.node.sync;

import static java.util.concurrent.CompletableFuture.completedFuture;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import dev.converge.node.history.Author;
import dev.converge.node.security.access.Credentials;
import dev.converge.node.security.access.Principal;
import dev.converge.node.security.access.Token;
import dev.converge.node.security.access.TokenLines;
import dev.converge.pekko.Entities;
import dev.converge.pekko.EntityAnswer;
import dev.converge.pekko.EntityType;
import dev.converge.pekko.ReadLevel;
import dev.converge.pekko.RunOptions;
import dev.converge.pekko.SessionToken;
import dev.converge.pekko.journal.ReplicaLog;
import dev.converge.pekko.peer.Keys;
import dev.converge.pekko.wire.LogEntry;
import dev.converge.pekko.wire.LogRow;
import java.security.MessageDigest;
import java.time.Instant;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The enrolled and revoked devices of the cluster, and their tokens. Thread-safe; nothing blocks.
 */
public final class DeviceRegistry implements Credentials {
  /** The type that every node hosts for the registry. */
  public static final EntityType<?, ?, ?> TYPE = DeviceEntity.TYPE;

  /** The device name of all readers of live states, which only older versions enrol. */
  public static final String READER = "sse-reader";

  private static final Logger LOG = LoggerFactory.getLogger(DeviceRegistry.class);

  /** A token names its device, so that no index by hash is needed. */
  private static final Pattern TOKEN = Pattern.compile("cvg_[\\w-]{43}\\.([A-Za-z0-9-]{1,40})");

  private static final String PREFIX = Keys.key(TYPE.name(), "");

  private final Entities entities;
  private final ReplicaLog log;
  private final Executor blocking;

  private final Cache<String, CompletableFuture<DeviceRecord>> records =
      Caffeine.newBuilder().executor(Runnable::run).maximumSize(100_000).build();

  DeviceRegistry(Entities entities, ReplicaLog log, Executor blocking) {
    this.entities = entities;
    this.log = log;
    this.blocking = blocking;
  }

  /** Follows commits from now on, and tells {@code changed} of each device whose entry changes. */
  void follow(Consumer<String> changed) {
    log.addRowListener(
        rows -> {
          for (LogRow row : rows) {
            if (row.entry() instanceof LogEntry.Event event && event.key().startsWith(PREFIX)) {
              records.invalidate(Keys.idOf(event.key()));
              changed.accept(Keys.idOf(event.key()));
            }
          }
        });
  }

  /** Drops the cache, after rows have come of which no listener was told. */
  void reload() {
    records.invalidateAll();
  }

  CompletableFuture<DeviceRecord> find(String device) {
    return records
        .asMap()
        .compute(
            device,
            (name, known) ->
                known == null || known.isCompletedExceptionally() ? load(name) : known);
  }

  /** Asks the journal first, so that an unknown name starts no entity. */
  private CompletableFuture<DeviceRecord> load(String device) {
    return names(device, "", 1)
        .thenCompose(
            found ->
                found.contains(device)
                    ? entities
                        .get(DeviceEntity.TYPE, device)
                        .get(ReadLevel.session(SessionToken.of(log.held())), null)
                        .thenApply(EntityAnswer::state)
                    : completedFuture(DeviceRecord.UNKNOWN))
        .thenApply(
            entry -> {
              if (device.equals(READER) && entry.isEnrolled() && !entry.revoked()) {
                LOG.warn(
                    "The device name '{}' is reserved for readers of live states, so this"
                        + " device's token cannot be renewed; enroll the device under another"
                        + " name and revoke this one",
                    device);
              }
              return entry;
            });
  }

  CompletableFuture<List<String>> names(String prefix, String after, int limit) {
    return CompletableFuture.supplyAsync(() -> entities.ids(TYPE, prefix, after, limit), blocking);
  }

  /**
   * Enrols a device. Its token ends when that of {@code by} does.
   *
   * @param types the entities that it may read, written as in a token
   * @param writes those that it may write
   * @param replaces whether the name may be enrolled or revoked already
   * @return the token, of which only a hash is kept
   */
  public CompletionStage<String> enrol(
      String device, List<String> types, List<String> writes, Principal by, boolean replaces) {
    return enrol(device, types, writes, by, replaces, by.until());
  }

  /** Enrols a device whose token expires at {@code until}, or never if that is empty. */
  public CompletionStage<String> enrol(
      String device,
      List<String> types,
      List<String> writes,
      Principal by,
      boolean replaces,
      Optional<Instant> until) {
    String token = TokenLines.secret() + '.' + device;
    DeviceRecord entry =
        new DeviceRecord(
            HexFormat.of().formatHex(Token.hash(token)),
            by.name(),
            types,
            writes,
            until.map(Instant::toEpochMilli).orElse(0L),
            false,
            0);
    return run(device, new DeviceEntity.Change(entry, replaces), by).thenApply(done -> token);
  }

  /** Shuts a device out, enrolled or not. Each node ends its sessions when the event arrives. */
  public CompletionStage<?> revoke(String device, Principal by) {
    return run(device, DeviceEntity.Change.REVOKE, by);
  }

  private CompletionStage<?> run(String device, DeviceEntity.Change change, Principal by) {
    return entities
        .get(DeviceEntity.TYPE, device)
        .run(change, RunOptions.DEFAULT.by(Author.of(by)));
  }

  /** Tells the token of a device from others by its form. */
  public static boolean isDeviceToken(String token) {
    return token.startsWith("cvg_") && token.indexOf('.') > 0;
  }

  /** Knows the token of a revoked device too: the gateway tells the device, which then stops. */
  @Override
  public CompletionStage<Optional<Principal>> principalOf(String token) {
    Matcher parts = TOKEN.matcher(token);
    if (!parts.matches()) {
      return completedFuture(Optional.empty());
    }
    String device = parts.group(1);
    return find(device)
        .thenCompose(
            entry -> {
              Principal who = entry.principal(device);
              if (!MessageDigest.isEqual(
                  Token.hash(token), HexFormat.of().parseHex(entry.hash()))) {
                return CompletableFuture.failedFuture(
                    new RefusedException(
                        "the device token is unknown to this node or was replaced; create"
                            + " one with POST /v1/devices"));
              }
              return who.hasEnded(Instant.now())
                  ? CompletableFuture.failedFuture(
                      RefusedException.expired(
                          "the device token has expired; create a new one with POST"
                              + " /v1/devices"))
                  : completedFuture(Optional.of(who));
            });
  }
}
