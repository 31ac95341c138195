package dev.converge.pekko;

import dev.converge.crdt.internal.InternalApi;
import dev.converge.engine.event.Attribution;
import dev.converge.engine.event.EventFields;
import dev.converge.engine.event.OriginId;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The options for running a command.
 *
 * @param request the request id, which makes the command idempotent across retries on any node;
 *     null disables deduplication
 * @param seen the client's causal context: the {@linkplain EntityAnswer#token token} of the
 *     response on which the command is based. The command is treated as concurrent with all events
 *     that the token does not cover, so conflicts with them are detected. If this node lacks events
 *     that the token covers, the command waits for them. Null means that the client has seen all
 *     events on this node
 * @param level how many replicas must have the events before the command completes
 * @param limit the timeout; null for the {@code askTimeout} of the entities' settings
 * @param commandHash a short hash of the command, used to detect reuse of the request id for a
 *     different command; null disables the check
 * @param own the client's earlier requests to this entity whose effects it has seen, although
 *     {@code seen} does not cover them; ignored without {@code seen}. A {@linkplain OriginId#author
 *     numbered} request also covers its author's requests with lower numbers
 * @param notAfter the latest timestamp that the command's events may have, in milliseconds since
 *     1970; null for no deadline
 * @param author the caller's name, which is recorded in the events; null for none
 * @param attribution for Converge's own modules
 */
public record RunOptions(
    @Nullable OriginId request,
    @Nullable SessionToken seen,
    WriteLevel level,
    @Nullable Duration limit,
    @Nullable Long commandHash,
    List<OriginId> own,
    @Nullable Long notAfter,
    @Nullable String author,
    @InternalApi Attribution attribution) {
  /**
   * The defaults: no request id, no causal context, the {@linkplain WriteLevel.Default default
   * write level} and the configured timeout.
   */
  public static final RunOptions DEFAULT =
      new RunOptions(null, null, new WriteLevel.Default(), null);

  /**
   * The defaults with {@link WriteLevel#local}, for a caller that must not wait for other nodes.
   */
  public static final RunOptions LOCAL = DEFAULT.withLevel(WriteLevel.local());

  /** Creates options without a command hash. */
  public RunOptions(
      @Nullable OriginId request,
      @Nullable SessionToken seen,
      WriteLevel level,
      @Nullable Duration limit) {
    this(request, seen, level, limit, null);
  }

  /** Creates options without earlier requests and without a deadline. */
  public RunOptions(
      @Nullable OriginId request,
      @Nullable SessionToken seen,
      WriteLevel level,
      @Nullable Duration limit,
      @Nullable Long commandHash) {
    this(request, seen, level, limit, commandHash, List.of(), null);
  }

  /** Creates options without an author. */
  public RunOptions(
      @Nullable OriginId request,
      @Nullable SessionToken seen,
      WriteLevel level,
      @Nullable Duration limit,
      @Nullable Long commandHash,
      List<OriginId> own,
      @Nullable Long notAfter) {
    this(request, seen, level, limit, commandHash, own, notAfter, null);
  }

  /** Creates options with all that an application can set. */
  public RunOptions(
      @Nullable OriginId request,
      @Nullable SessionToken seen,
      WriteLevel level,
      @Nullable Duration limit,
      @Nullable Long commandHash,
      List<OriginId> own,
      @Nullable Long notAfter,
      @Nullable String author) {
    this(request, seen, level, limit, commandHash, own, notAfter, author, Attribution.NONE);
  }

  /**
   * Validates the options.
   *
   * @throws IllegalArgumentException if the timeout is not positive, the request id identifies a
   *     single event of a multi-event request, or the author is longer than {@value
   *     EventFields#MAX_AUTHOR} bytes
   */
  @InternalApi
  public RunOptions {
    Objects.requireNonNull(level, "level");
    own = List.copyOf(own);
    if (request != null && request.isPart()) {
      throw new IllegalArgumentException(
          "a request id must be an origin id without an event suffix, but was " + request);
    }
    if (limit != null && (limit.isZero() || limit.isNegative())) {
      throw new IllegalArgumentException("the timeout must be positive, but was " + limit);
    }
    if (author != null) {
      EventFields.checkAuthor(author);
    }
  }

  /** Returns a copy with a request id, which makes the command idempotent. */
  public RunOptions withRequest(OriginId name) {
    return new RunOptions(name, seen, level, limit, null, own, notAfter, author, attribution);
  }

  /**
   * Returns a copy with a request id and the request's content. If the id was already used with
   * different content, the command fails with a {@link RequestReusedException}.
   *
   * @param command any bytes that are identical on every retry, such as the request body; only a
   *     short hash of them is stored
   */
  public RunOptions withRequest(OriginId name, byte[] command) {
    return new RunOptions(
        name, seen, level, limit, EventFields.hashOf(command), own, notAfter, author, attribution);
  }

  /** Returns a copy with the client's causal context. */
  public RunOptions withSeen(SessionToken token) {
    return withSeen(token, List.of());
  }

  /**
   * Returns a copy with the client's causal context, and with its earlier requests to this entity
   * that it built on before learning their outcome. If this node has not applied one of them, the
   * command fails with an {@link EarlierRequestMissingException}.
   */
  public RunOptions withSeen(SessionToken token, List<OriginId> requests) {
    return new RunOptions(
        request, token, level, limit, commandHash, requests, notAfter, author, attribution);
  }

  /**
   * Returns a copy with a deadline for the events' timestamps. A command that would run later fails
   * with a {@link CommandTooLateException} and has no effect. This tells the sender when an attempt
   * on one node can no longer succeed.
   *
   * @param millis milliseconds since 1970, by the cluster's clock
   */
  public RunOptions notAfter(long millis) {
    return new RunOptions(
        request, seen, level, limit, commandHash, own, millis, author, attribution);
  }

  /** Returns a copy with another write level. */
  public RunOptions withLevel(WriteLevel wanted) {
    return new RunOptions(
        request, seen, wanted, limit, commandHash, own, notAfter, author, attribution);
  }

  /** Returns a copy with another timeout. */
  public RunOptions withLimit(Duration longest) {
    return new RunOptions(
        request, seen, level, longest, commandHash, own, notAfter, author, attribution);
  }

  /**
   * Returns a copy with the caller's name, which appears in histories and in the feed. It does not
   * affect conflict resolution.
   *
   * @param name 1 to {@value EventFields#MAX_AUTHOR} bytes of UTF-8; null for none
   * @throws IllegalArgumentException if the name is empty or too long
   */
  public RunOptions by(@Nullable String name) {
    return new RunOptions(
        request, seen, level, limit, commandHash, own, notAfter, name, attribution);
  }

  /** Returns a copy with what the caller claims. Such options cannot be sent to another worker. */
  @InternalApi
  public RunOptions attributed(Attribution claims) {
    return new RunOptions(request, seen, level, limit, commandHash, own, notAfter, author, claims);
  }
}
