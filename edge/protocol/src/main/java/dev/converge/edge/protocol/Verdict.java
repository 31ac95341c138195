package dev.converge.edge.protocol;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The outcome of a write.
 *
 * @param name the write
 * @param is the verdict
 * @param place for {@link Is#APPLIED} and {@link Is#CONFLICT}: the token of its event. A state
 *     contains the write if its token covers this
 * @param rule in one word, by which rule: of a refusal, a {@link Frame.Problem} code or {@code
 *     command}; where it met concurrent ones, the rule of the resolver
 * @param why the reason, for people
 * @param conflict the id of the conflict that waits for a person
 * @param after in how many milliseconds to send it again, for {@link Is#WAIT} and {@link Is#AGAIN}
 * @param errors for the rule {@link #INVALID}: where the document violates its schema
 * @param code the code with which the entity type has refused the command, if it has named one
 */
public record Verdict(
    WriteName name,
    Is is,
    @Nullable String place,
    @Nullable String rule,
    @Nullable String why,
    @Nullable String conflict,
    long after,
    List<Violation> errors,
    @Nullable String code) {
  /** The rule of a {@link Is#REFUSED} write whose result violates the type's schema. */
  public static final String INVALID = "invalid";

  /** The rule of a {@link Is#WAIT} at a gateway that may not know the user's present groups. */
  public static final String ACCESS = "access";

  /** The rule of a {@link Is#WAIT} that lasts until other nodes respond. */
  public static final String PEERS = "peers";

  /**
   * Like {@link #PEERS}, but the device may send its later writes, because the session holds back
   * those that must not overtake this one.
   */
  public static final String HELD = "held";

  /** The rule of a {@link Is#WAIT} after which the gateway may still commit the write. */
  public static final String UNDECIDED = "undecided";

  /**
   * The rule of a {@link Is#REFUSED} write that was made from a state beyond the offline horizon.
   * The application may send it again, as made from the present state.
   */
  public static final String STALE_CONTEXT = "stale-context";

  /**
   * The rule of a {@link Is#REFUSED} write to a document that was deleted before the device loaded
   * it. The application may send it again, as made from the present state.
   */
  public static final String NOT_LOADED = "not-loaded";

  /** The rule of the verdict {@link Is#NONE}. */
  public static final String NO_EFFECT = "no-effect";

  /** Copies the errors. */
  public Verdict {
    errors = List.copyOf(errors);
  }

  /** Creates a verdict without a code. */
  public Verdict(
      WriteName name,
      Is is,
      @Nullable String place,
      @Nullable String rule,
      @Nullable String why,
      @Nullable String conflict,
      long after,
      List<Violation> errors) {
    this(name, is, place, rule, why, conflict, after, errors, null);
  }

  /** Creates a verdict without errors or a code. */
  public Verdict(
      WriteName name,
      Is is,
      @Nullable String place,
      @Nullable String rule,
      @Nullable String why,
      @Nullable String conflict,
      long after) {
    this(name, is, place, rule, why, conflict, after, List.of());
  }

  /**
   * A violation of a schema.
   *
   * @param path a JSON Pointer into the document's fields
   */
  public record Violation(String path, String message) {}

  /** Kinds of verdicts. */
  public enum Is {
    /** An event has come of it, and is stored at the gateway. */
    APPLIED,
    /** Nothing was to be done. */
    NONE,
    /** A rule says no, and no other gateway can have taken it. */
    REFUSED,
    /** The write is stored, and a person has to decide. */
    CONFLICT,
    /** A dependency has not reached this gateway yet; the write must be sent again. */
    WAIT,
    /** The write must be sent again, preceded by the device's earlier writes to the entity. */
    AGAIN,
    /** The write's name belongs to another command, so it needs a new one. */
    RENAMED
  }

  /** Returns a copy with the code of a refusal. */
  public Verdict withCode(@Nullable String given) {
    return new Verdict(name, is, place, rule, why, conflict, after, errors, given);
  }

  /** Returns the verdict for a write stored at {@code place}. */
  public static Verdict applied(WriteName name, String place) {
    return new Verdict(name, Is.APPLIED, place, null, null, null, 0);
  }

  /** Returns the verdict for a write without effect. */
  public static Verdict none(WriteName name) {
    return new Verdict(name, Is.NONE, null, null, null, null, 0);
  }

  /** Returns a final refusal. */
  public static Verdict refused(WriteName name, String rule, String why) {
    return new Verdict(name, Is.REFUSED, null, rule, why, null, 0);
  }

  /** Returns the verdict for a write stored with a conflict. */
  public static Verdict conflict(WriteName name, String place, String conflict, String why) {
    return new Verdict(name, Is.CONFLICT, place, null, why, conflict, 0);
  }

  /** Returns the verdict to retry later, because something is missing here. */
  public static Verdict waits(WriteName name, String why, long after) {
    return new Verdict(name, Is.WAIT, null, null, why, null, after);
  }

  /** Returns the verdict to resend the write with its predecessors. */
  public static Verdict again(WriteName name, String rule, String why, long after) {
    return new Verdict(name, Is.AGAIN, null, rule, why, null, after);
  }

  /** Returns the verdict that the write's name is already used. */
  public static Verdict renamed(WriteName name) {
    return new Verdict(name, Is.RENAMED, null, null, null, null, 0);
  }
}
