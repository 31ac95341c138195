package dev.converge.node.sync.registry;

import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.converge.node.history.Author;
import dev.converge.node.security.access.Credentials;
import dev.converge.node.security.access.Principal;
import dev.converge.node.security.access.Token;
import dev.converge.node.security.access.TokenLines;
import dev.converge.pekko.EntityType;
import dev.converge.replica.partition.PartitionLayout;
import dev.converge.replica.sql.IdOrder;
import java.security.MessageDigest;
import java.time.Instant;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The enrolled and revoked devices of the cluster, and their tokens. An entry is in the partition
 * of the device's name; while that is closed, requests fail as unavailable. Thread-safe; nothing
 * blocks.
 */
public final class DeviceRegistry implements Credentials {
  /** The type that every node hosts for the registry. */
  public static final EntityType<?, ?, ?> TYPE = DeviceEntity.TYPE;

  /** The device name of all readers of live states. An enrolled device may share it. */
  public static final String READER = "sse-reader";

  /** A token names its device, so that no index by hash is needed. */
  private static final Pattern TOKEN = Pattern.compile("cvg_[\\w-]{43}\\.([A-Za-z0-9-]{1,40})");

  private final PartitionLayout layout;
  private final DeviceEntries entries;

  public DeviceRegistry(PartitionLayout layout, DeviceEntries entries) {
    this.layout = layout;
    this.entries = entries;
  }

  public CompletableFuture<DeviceRecord> find(String device) {
    return entries.find(layout.partitionOf(device), device).toCompletableFuture();
  }

  /** Returns the first names of all partitions, sorted. */
  public CompletableFuture<List<String>> names(String prefix, String after, int limit) {
    CompletableFuture<List<String>> all = completedFuture(List.of());
    for (int number : layout.partitionsOf(prefix)) {
      CompletionStage<List<String>> own = entries.names(number, prefix, after, limit);
      all =
          all.thenCombine(
              own,
              (some, others) ->
                  Stream.concat(some.stream(), others.stream())
                      .sorted(IdOrder.BY_CODE_POINT)
                      .limit(limit)
                      .toList());
    }
    return all;
  }

  /**
   * Enrols a device. Its token expires when that of {@code by} does.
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
    return run(device, new DeviceEntity.Change(entry, replaces), by).thenApply(_ -> token);
  }

  /**
   * Revokes a device, whether or not it is enrolled. Each node ends its sessions when the event
   * arrives.
   */
  public CompletionStage<?> revoke(String device, Principal by) {
    return run(device, DeviceEntity.Change.REVOKE, by);
  }

  private CompletionStage<?> run(String device, DeviceEntity.Change change, Principal by) {
    return entries.run(layout.partitionOf(device), device, change, Author.of(by));
  }

  /** Returns whether a token has the format of a device token. */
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
        .thenCompose(entry -> {
          Principal who = entry.principal(device);
          if (!MessageDigest.isEqual(Token.hash(token), HexFormat.of().parseHex(entry.hash()))) {
            return CompletableFuture.failedFuture(
                new RefusedException(
                    "the device token is unknown to this node or was replaced; create"
                        + " one with POST /v1/devices"));
          }
          return who.hasEnded(Instant.now())
              ? CompletableFuture.failedFuture(
                  RefusedException.expired(
                      "the device token has expired; create a new one with POST" + " /v1/devices"))
              : completedFuture(Optional.of(who));
        });
  }
}
