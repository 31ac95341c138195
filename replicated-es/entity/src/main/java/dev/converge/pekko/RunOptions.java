package dev.converge.pekko;

import dev.converge.engine.event.EventFields;
import dev.converge.engine.event.OriginId;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The options for running a command.
 *
 * @param request the name of the client's request, so that it counts once however often it is sent,
 *     to whichever node; null: every command counts
 * @param seen what the client had seen when it decided, as the {@linkplain EntityAnswer#token
 *     token} of the answer that it looked at. The command then counts as made without knowledge of
 *     anything later, so that a conflict with that is found; what the client has seen is waited for
 *     if it has not come to this node yet. Null: the client has seen all that is here
 * @param level on how many replicas the events must be before the answer
 * @param limit how long the answer may take; null for {@code askTimeout} of the entities' settings
 * @param commandHash a short hash of what the request asks for, by which another command under the
 *     same name is known; null: not compared
 * @param own earlier requests of the client to this entity whose effect it had seen as well, though
 *     {@code seen} does not cover it; without {@code seen} they are of no account. A {@linkplain
 *     OriginId#author numbered} request also stands for those of its author with lower numbers
 * @param notAfter the latest time that an event of it may have, in milliseconds since 1970; null:
 *     any
 * @param author the name of who asks for it, which its events bear; null: nobody's
 */
public record RunOptions(
    @Nullable OriginId request,
    @Nullable SessionToken seen,
    WriteLevel level,
    @Nullable Duration limit,
    @Nullable Long commandHash,
    List<OriginId> own,
    @Nullable Long notAfter,
    @Nullable String author) {
  /** No name, all seen, stored here, the configured time. */
  public static final RunOptions DEFAULT = new RunOptions(null, null, WriteLevel.local(), null);

  /** Options whose command is not compared with others of its request. */
  public RunOptions(
      @Nullable OriginId request,
      @Nullable SessionToken seen,
      WriteLevel level,
      @Nullable Duration limit) {
    this(request, seen, level, limit, null);
  }

  /** Options of a command that follows from no other request, and that is never too late. */
  public RunOptions(
      @Nullable OriginId request,
      @Nullable SessionToken seen,
      WriteLevel level,
      @Nullable Duration limit,
      @Nullable Long commandHash) {
    this(request, seen, level, limit, commandHash, List.of(), null);
  }

  /** Options of a command whose events bear nobody's name. */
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

  /**
   * Validates the options.
   *
   * @throws IllegalArgumentException if the limit is not positive, the request's name is that of
   *     one of several events, or the author's is longer than {@value EventFields#MAX_AUTHOR} bytes
   */
  public RunOptions {
    Objects.requireNonNull(level, "level");
    own = List.copyOf(own);
    if (request != null && request.isPart()) {
      throw new IllegalArgumentException(
          "a request is named by an origin id without a mark of an event, not " + request);
    }
    if (limit != null && (limit.isZero() || limit.isNegative())) {
      throw new IllegalArgumentException("a limit is longer than nothing, not " + limit);
    }
    if (author != null) {
      EventFields.checkAuthor(author);
    }
  }

  /** Returns a copy with the name of the client's request. */
  public RunOptions withRequest(OriginId name) {
    return new RunOptions(name, seen, level, limit, null, own, notAfter, author);
  }

  /**
   * Returns a copy with the name of the client's request and what it asks for. If the name was used
   * for something else, the command fails with a {@link RequestReusedException}.
   *
   * @param command any bytes that are the same whenever the request is repeated, such as the body
   *     that the client sent; a short hash of them is kept
   */
  public RunOptions withRequest(OriginId name, byte[] command) {
    return new RunOptions(
        name, seen, level, limit, EventFields.hashOf(command), own, notAfter, author);
  }

  /** Returns a copy with the client's causal context. */
  public RunOptions withSeen(SessionToken token) {
    return withSeen(token, List.of());
  }

  /**
   * Returns a copy with the client's causal context, and its earlier requests to this entity that
   * it built on before learning their outcome. If one does not count here, the command fails with
   * an {@link EarlierRequestMissingException}.
   */
  public RunOptions withSeen(SessionToken token, List<OriginId> requests) {
    return new RunOptions(request, token, level, limit, commandHash, requests, notAfter, author);
  }

  /**
   * Returns a copy with a deadline for the events' time: a command run later fails with a {@link
   * CommandTooLateException} and has no effect. The sender thus knows when an attempt at one node
   * can no longer succeed.
   *
   * @param millis since 1970, by the clock of the cluster
   */
  public RunOptions notAfter(long millis) {
    return new RunOptions(request, seen, level, limit, commandHash, own, millis, author);
  }

  /** Returns a copy with another write level. */
  public RunOptions withLevel(WriteLevel wanted) {
    return new RunOptions(request, seen, wanted, limit, commandHash, own, notAfter, author);
  }

  /** Returns a copy with another time limit. */
  public RunOptions withLimit(Duration longest) {
    return new RunOptions(request, seen, level, longest, commandHash, own, notAfter, author);
  }

  /**
   * Returns a copy with the caller's name, which histories and the feed show. It does not affect
   * how events are judged.
   *
   * @param name 1 to {@value EventFields#MAX_AUTHOR} bytes of UTF-8; null for nobody's
   * @throws IllegalArgumentException if it is longer, or empty
   */
  public RunOptions by(@Nullable String name) {
    return new RunOptions(request, seen, level, limit, commandHash, own, notAfter, name);
  }
}
