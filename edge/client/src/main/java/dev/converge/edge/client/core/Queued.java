package dev.converge.edge.client.core;

import dev.converge.crdt.internal.InternalApi;
import dev.converge.edge.client.internal.value.Moment;
import dev.converge.edge.protocol.Verdict;
import dev.converge.edge.protocol.WriteName;
import dev.converge.edge.protocol.internal.Loss;
import dev.converge.pekko.SessionToken;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The metadata of a queued write, without its command.
 *
 * @param seq the sequence number in the queue
 * @param name the identifier by which the cluster deduplicates the write
 * @param entity the target entity
 * @param seen the session token of the confirmed state on which the write is based
 * @param schema the schema version of the entity type when the write was created
 * @param size the length of the command's JSON, in characters
 * @param at the creation time, according to the device's wall clock
 * @param steady the creation time, according to the monotonic clock of the run that created it
 * @param status the delivery status
 * @param isIn whether the confirmed state includes the write
 * @param place the log position of the write's event, or null if it has none yet
 * @param tried the latest cluster time until which a gateway that has not responded may still
 *     accept the write, or 0 if there is no such gateway
 * @param lastTry the time of the last attempt to send the write, according to the device's wall
 *     clock
 * @param tries the number of failed attempts that were attributed to this write
 * @param notBefore the earliest time for a retry, according to the monotonic clock; not persisted
 * @param rule the rule by which the write was refused or overridden, or null
 * @param why a human-readable reason, or null
 * @param conflict the id of its unresolved conflict, or null
 * @param refusalCode the code with which the write was refused or lost, or null
 * @param handling the options of the write
 */
public record Queued(
    long seq,
    WriteName name,
    EntityName entity,
    SessionToken seen,
    int schema,
    int size,
    long at,
    long steady,
    Status status,
    boolean isIn,
    @Nullable SessionToken place,
    long tried,
    long lastTry,
    int tries,
    long notBefore,
    @Nullable String rule,
    @Nullable String why,
    @Nullable String conflict,
    @Nullable String refusalCode,
    Handling handling) {
  /** The size of {@code {}}, which no command has. */
  private static final int SCRUBBED = 2;

  /** Returns a write that was just made. */
  @InternalApi
  public static Queued made(
      long seq,
      WriteName name,
      EntityName entity,
      SessionToken seen,
      int schema,
      int size,
      Handling handling,
      Moment now) {
    return new Queued(
        seq,
        name,
        entity,
        seen,
        schema,
        size,
        now.wall(),
        now.steady(),
        Status.PENDING,
        false,
        null,
        0,
        0,
        0,
        0,
        null,
        null,
        null,
        null,
        handling);
  }

  /** Returns this write as it is after a restart, when it is unknown what was sent. */
  @InternalApi
  public Queued old() {
    return status == Status.PENDING
        ? copy(name, Status.SENDING, isIn, place, tried, lastTry, tries, 0, rule, why)
        : notBefore == 0 ? this : later(0, tries, why);
  }

  /**
   * Returns a copy with the time until which a gateway may have accepted it, which is unknown after
   * a restart.
   */
  @InternalApi
  public Queued tried(long until) {
    return copy(name, status, isIn, place, until, lastTry, tries, notBefore, rule, why);
  }

  /** Returns whether the client has finished processing the write. */
  public boolean isDone() {
    return status.isLeft() || (status == Status.SAFE && isIn);
  }

  /**
   * Returns whether the cluster has accepted the write, but a concurrent write or deletion has
   * taken its effect. {@link #refusalCode} has the cause.
   */
  public boolean isLost() {
    return hasLoss() && isDone();
  }

  /** Returns whether the application must handle the write: it is refused, asked or lost. */
  public boolean isFailed() {
    return status.isLeft() || isLost();
  }

  /** Returns whether the write is lost, or will be once it is done. */
  @InternalApi
  public boolean hasLoss() {
    return place != null && refusalCode != null;
  }

  /** Returns whether the write needs nothing more from the client or the application. */
  @InternalApi
  public boolean isSettled() {
    return isDone() && !isFailed();
  }

  /** Records the loss of an accepted write; with a null code, that it has its effect again. */
  @InternalApi
  public Queued withLoss(@Nullable String code, @Nullable String because) {
    String byRule = code == null ? null : rule == null ? Loss.RULE : rule;
    boolean keepsReason = code != null && rule != null && !rule.equals(Loss.RULE);
    return copy(
            name,
            status,
            isIn,
            place,
            tried,
            lastTry,
            tries,
            notBefore,
            byRule,
            keepsReason ? why : because)
        .withRefusalCode(code);
  }

  /** Returns whether the view applies the write on top of the confirmed state. */
  public boolean isOnTop() {
    return !status.isLeft() && !isIn;
  }

  /**
   * Returns whether a gateway may have committed the write at a position that the device does not
   * know.
   */
  @InternalApi
  public boolean isUnsure() {
    return status == Status.SENDING;
  }

  /** Returns whether the write has, or may have, an event that {@code token} does not cover. */
  @InternalApi
  public boolean isBeyond(SessionToken token) {
    return switch (status) {
      case PENDING, SENDING -> true;
      case APPLIED, SAFE -> place != null && !token.covers(place);
      case REFUSED, ASKED -> false;
    };
  }

  @InternalApi
  public Queued sent(long until, long wall) {
    Status next = status == Status.PENDING ? Status.SENDING : status;
    return copy(name, next, isIn, place, Math.max(tried, until), wall, tries, 0, rule, why);
  }

  /** Records that the last gateway did not accept the write, and will not from that message. */
  @InternalApi
  public Queued notTaken(long triedBefore) {
    Status next = triedBefore == 0 && status == Status.SENDING ? Status.PENDING : status;
    return copy(name, next, isIn, place, triedBefore, lastTry, tries, notBefore, rule, why);
  }

  @InternalApi
  public Queued applied(
      SessionToken at, boolean isContained, @Nullable String byRule, @Nullable String because) {
    Status next = status == Status.SAFE ? Status.SAFE : Status.APPLIED;
    Queued write = copy(name, next, isIn || isContained, at, tried, lastTry, 0, 0, byRule, because);
    return hasLoss() ? write.withLoss(refusalCode, why) : write;
  }

  @InternalApi
  public Queued withConflict(@Nullable String id) {
    return new Queued(
        seq,
        name,
        entity,
        seen,
        schema,
        size,
        at,
        steady,
        status,
        isIn,
        place,
        tried,
        lastTry,
        tries,
        notBefore,
        rule,
        why,
        id,
        refusalCode,
        handling);
  }

  /** Marks the write as having had no effect, so there is nothing to show. */
  @InternalApi
  public Queued ledToNothing(@Nullable String byRule, @Nullable String because) {
    return copy(name, Status.SAFE, true, null, tried, lastTry, 0, 0, byRule, because);
  }

  /** Records that the cluster has lost the write's event, so that it needs a verdict again. */
  @InternalApi
  public Queued lost() {
    return copy(name, Status.SENDING, false, null, tried, lastTry, 0, 0, null, null)
        .withConflict(null);
  }

  /** Returns this write with an empty object in place of its command. */
  @InternalApi
  public Queued scrubbed() {
    return new Queued(
        seq,
        name,
        entity,
        seen,
        schema,
        SCRUBBED,
        at,
        steady,
        status,
        isIn,
        place,
        tried,
        lastTry,
        tries,
        notBefore,
        rule,
        why,
        null,
        refusalCode,
        handling);
  }

  @InternalApi
  public boolean isScrubbed() {
    return size == SCRUBBED;
  }

  @InternalApi
  public Queued safe() {
    return status == Status.APPLIED
        ? copy(name, Status.SAFE, isIn, place, tried, lastTry, tries, notBefore, rule, why)
        : this;
  }

  /** Marks a write to be sent again although a node has it. */
  @InternalApi
  public Queued notSafe() {
    return status == Status.SAFE && place != null
        ? copy(name, Status.APPLIED, isIn, place, tried, lastTry, tries, notBefore, rule, why)
        : this;
  }

  @InternalApi
  public Queued left(Status next, @Nullable String byRule, @Nullable String because) {
    return copy(name, next, false, null, tried, lastTry, tries, 0, byRule, because);
  }

  @InternalApi
  public Queued withRefusalCode(@Nullable String code) {
    return new Queued(
        seq, name, entity, seen, schema, size, at, steady, status, isIn, place, tried, lastTry,
        tries, notBefore, rule, why, conflict, code, handling);
  }

  @InternalApi
  public Queued later(long next, int failures, @Nullable String because) {
    return copy(
        name, status, isIn, place, tried, lastTry, failures, next, isHeld() ? null : rule, because);
  }

  @InternalApi
  public Queued held() {
    return copy(name, status, isIn, place, tried, lastTry, tries, notBefore, Verdict.HELD, why);
  }

  /** Returns whether the last verdict was to wait for other nodes. */
  @InternalApi
  public boolean isHeld() {
    return Verdict.HELD.equals(rule);
  }

  /** Requeues the write under its old name, at the application's request. */
  @InternalApi
  public Queued again() {
    return copy(name, Status.PENDING, false, null, 0, lastTry, 0, 0, null, null);
  }

  /** Requeues the write under a name that was never sent. */
  @InternalApi
  public Queued renamed(WriteName other) {
    return copy(other, Status.PENDING, false, null, 0, lastTry, tries, 0, null, null);
  }

  /** Returns this write as made from another confirmed state. */
  @InternalApi
  public Queued madeFrom(SessionToken state) {
    return new Queued(
        seq,
        name,
        entity,
        state,
        schema,
        size,
        at,
        steady,
        status,
        isIn,
        place,
        tried,
        lastTry,
        tries,
        notBefore,
        rule,
        why,
        conflict,
        refusalCode,
        handling);
  }

  @InternalApi
  public Queued in(boolean isContained) {
    return isContained == isIn
        ? this
        : copy(name, status, isContained, place, tried, lastTry, tries, notBefore, rule, why);
  }

  private Queued copy(
      WriteName newName,
      Status newStatus,
      boolean newIn,
      @Nullable SessionToken newPlace,
      long newTried,
      long newLastTry,
      int newTries,
      long newNotBefore,
      @Nullable String newRule,
      @Nullable String newWhy) {
    return new Queued(
        seq,
        newName,
        entity,
        seen,
        schema,
        size,
        at,
        steady,
        newStatus,
        newIn,
        newPlace,
        newTried,
        newLastTry,
        newTries,
        newNotBefore,
        newRule,
        newWhy,
        conflict,
        (place == null ? Objects.equals(newRule, rule) : newPlace != null) ? refusalCode : null,
        handling);
  }
}
