package dev.converge.engine.event;

import dev.converge.crdt.clock.Dot;
import dev.converge.crdt.clock.HybridTimestamp;
import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.internal.InternalApi;
import dev.converge.crdt.internal.Sha256;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.Arrays;
import java.util.Collections;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Optional fields of an event, keyed by number. Readers preserve unknown fields byte for byte, and
 * the event's hash covers them, so later versions can add fields.
 *
 * <table>
 *   <caption>Field numbers</caption>
 *   <tr><td>1</td><td>the newest version of the fold {@linkplain #rules rules} that the writer
 *       supported, 1 byte</td></tr>
 *   <tr><td>2</td><td>a {@linkplain #commandHash hash} of the command, 8 bytes</td></tr>
 *   <tr><td>3</td><td>the name of the {@linkplain #author caller}, in UTF-8</td></tr>
 *   <tr><td>4</td><td>the {@linkplain #revision revision} of the entity type, 4 bytes</td></tr>
 *   <tr><td>5</td><td>the code of the resolver {@linkplain #settings settings}, 1
 *       byte</td></tr>
 *   <tr><td>6</td><td>the event's place in a batch, 6 bytes</td></tr>
 *   <tr><td>7</td><td>the {@linkplain #originalTime original time} of a recovered event, 8
 *       bytes</td></tr>
 *   <tr><td>8</td><td>the mark of a {@linkplain #isLinearizable linearizable} execution, 1 byte: 1,
 *       or 2 if it is {@linkplain #isVoid void}</td></tr>
 *   <tr><td>9</td><td>the {@linkplain #ruling ruling} on an event that was set aside: 1 byte that
 *       is 1 to apply it and 0 to dismiss it, its sequence number and its replica's incarnation in 8
 *       bytes each, and the replica's name in UTF-8</td></tr>
 *   <tr><td>10</td><td>the numbers of the {@linkplain #inCommand command's} events before and after
 *       this one, 2 bytes each</td></tr>
 *   <tr><td>11</td><td>the mark of an event that is {@linkplain #isCheckedAgainstTimers checked
 *       against timers}, 1 byte</td></tr>
 *   <tr><td>12</td><td>the id of the pending batch in which the event has waited, in UTF-8</td></tr>
 *   <tr><td>13</td><td>the {@linkplain ReplicatedEvent#deviceTime time} at which a device made the
 *       write, 8 bytes</td></tr>
 *   <tr><td>14</td><td>the name of the {@linkplain ReplicatedEvent#onBehalfOf user} for whom the
 *       caller wrote, in UTF-8</td></tr>
 * </table>
 *
 * <p>Immutable and thread-safe.
 */
public final class EventFields {
  /** No fields. Every version can read such events. */
  public static final EventFields NONE = new EventFields(Collections.emptySortedMap());

  /** The maximum length of a caller name, in UTF-8 bytes. */
  public static final int MAX_AUTHOR = 64;

  private static final int RULES = 1;
  private static final int COMMAND = 2;
  private static final int AUTHOR = 3;
  private static final int REVISION = 4;
  private static final int SETTINGS = 5;
  private static final int ORIGINAL_TIME = 7;
  private static final int RULING = 9;
  private static final int RULING_HEADER = 1 + 2 * Long.BYTES;

  private static final int PLACE_IN_COMMAND = 10;

  private static final int TIMER_CHECK = 11;
  private static final int DEVICE_TIME = 13;
  private static final int ON_BEHALF_OF = 14;
  private static final int EXECUTION = 8;
  private static final byte CONDITIONAL = 1;
  private static final byte VOID = 2;

  private static final int CODES = 256;

  /**
   * The fields that consist of rules and either settings or a small revision, filled on demand.
   * Threads may race for a slot, which is harmless because instances are immutable.
   */
  private static final @Nullable EventFields[] SHARED = new EventFields[8 * 2 * CODES];

  /** The fields of most events, by their rules; shared, as events stay in memory until final. */
  private static final EventFields[] RULES_ALONE = new EventFields[8];

  static {
    for (int rules = 0; rules < RULES_ALONE.length; rules++) {
      RULES_ALONE[rules] = new EventFields(new TreeMap<>(Map.of(RULES, new byte[] {(byte) rules})));
    }
  }

  private final SortedMap<Integer, byte[]> values;

  /**
   * A manual decision on an event that was set aside.
   *
   * @param applies false if the event is dismissed
   */
  @InternalApi
  public record Ruling(Dot event, boolean applies) {}

  private EventFields(SortedMap<Integer, byte[]> values) {
    this.values = values;
  }

  /**
   * Returns the fields that this version writes.
   *
   * @param rules the newest version of the fold rules that the writer supports, from 1 to 255
   * @param commandHash the result of {@link #hashOf} for the command, or null to record none
   * @throws IllegalArgumentException if {@code rules} is out of range
   */
  public static EventFields of(int rules, @Nullable Long commandHash) {
    if (rules < 1 || rules > 255) {
      throw new IllegalArgumentException(
          "the rules version must be between 1 and 255, but was " + rules);
    }
    if (commandHash == null && rules < RULES_ALONE.length) {
      return RULES_ALONE[rules];
    }
    TreeMap<Integer, byte[]> values = new TreeMap<>();
    values.put(RULES, new byte[] {(byte) rules});
    if (commandHash != null) {
      values.put(COMMAND, ByteBuffer.allocate(Long.BYTES).putLong(commandHash).array());
    }
    return new EventFields(values);
  }

  /**
   * Wraps decoded fields, taking ownership of the arrays.
   *
   * @throws IllegalArgumentException if a field number is less than 1, or a known field has the
   *     wrong length
   */
  public static EventFields of(Map<Integer, byte[]> values) {
    if (values.isEmpty()) {
      return NONE;
    }
    byte[] rules = values.size() == 1 ? values.get(RULES) : null;
    if (rules != null && rules.length == 1 && rules[0] > 0) {
      return of(rules[0], null);
    }
    TreeMap<Integer, byte[]> sorted = new TreeMap<>(values);
    if (sorted.firstKey() < 1
        || !hasLength(sorted.get(RULES), 1)
        || !hasLength(sorted.get(COMMAND), Long.BYTES)
        || !hasLength(sorted.get(ORIGINAL_TIME), Long.BYTES)
        || !hasLength(sorted.get(DEVICE_TIME), Long.BYTES)
        || !hasLength(sorted.get(REVISION), Integer.BYTES)
        || !hasLength(sorted.get(SETTINGS), 1)
        || !hasLength(sorted.get(EXECUTION), 1)
        || !hasLength(sorted.get(PLACE_IN_COMMAND), 2 * Character.BYTES)) {
      throw new IllegalArgumentException("invalid event fields: " + sorted.keySet());
    }
    EventFields fields = shared(sorted);
    var unused = fields.ruling(); // rejects a malformed one
    return fields;
  }

  private static EventFields shared(SortedMap<Integer, byte[]> values) {
    EventFields fields = new EventFields(values);
    int slot = fields.slot();
    if (slot < 0 || slot >= SHARED.length) {
      return fields;
    }
    EventFields known = SHARED[slot];
    if (known == null) {
      SHARED[slot] = fields;
    }
    return known == null ? fields : known;
  }

  /** Returns the index in {@link #SHARED}, or -1 for fields that are not shared. */
  private int slot() {
    if (values.size() != 2 || !values.containsKey(RULES)) {
      return -1;
    }
    Integer settings = settings();
    if (settings != null) {
      return 2 * rules() * CODES + settings;
    }
    return revision() > 1 && revision() < CODES ? (2 * rules() + 1) * CODES + revision() : -1;
  }

  private EventFields with(int number, byte[] value) {
    TreeMap<Integer, byte[]> more = new TreeMap<>(values);
    more.put(number, value);
    return shared(more);
  }

  /**
   * Returns a copy with the revision of the entity type. Revision 1 is the default and needs no
   * field.
   *
   * @throws IllegalArgumentException if the revision is less than 1
   */
  public EventFields withRevision(int revision) {
    if (revision < 1) {
      throw new IllegalArgumentException("the revision must be at least 1, but was " + revision);
    }
    return revision == revision()
        ? this
        : with(REVISION, ByteBuffer.allocate(Integer.BYTES).putInt(revision).array());
  }

  /**
   * Returns a copy with the settings code of a configurable resolver.
   *
   * @param code a value from 0 to 255, whose meaning is defined by the entity type
   * @throws IllegalArgumentException if the code is out of range
   */
  public EventFields withSettings(int code) {
    if (code < 0 || code > 255) {
      throw new IllegalArgumentException(
          "the settings code must be between 0 and 255, but was " + code);
    }
    return with(SETTINGS, new byte[] {(byte) code});
  }

  /**
   * Returns a copy with the name of the caller that sent the command.
   *
   * @param name 1 to {@value #MAX_AUTHOR} bytes of UTF-8
   * @throws IllegalArgumentException if the name is empty or too long
   */
  public EventFields by(String name) {
    return with(AUTHOR, checkAuthor(name).getBytes(StandardCharsets.UTF_8));
  }

  /** Returns a copy with what the caller claims about its command. */
  @InternalApi
  public EventFields attributed(Attribution claims) {
    Long time = claims.deviceTime();
    String user = claims.onBehalfOf();
    EventFields timed =
        time == null
            ? this
            : with(DEVICE_TIME, ByteBuffer.allocate(Long.BYTES).putLong(time).array());
    return user == null ? timed : timed.with(ON_BEHALF_OF, user.getBytes(StandardCharsets.UTF_8));
  }

  /** Returns what the caller claimed about its command. */
  @InternalApi
  public Attribution attribution() {
    byte[] time = values.get(DEVICE_TIME);
    byte[] user = values.get(ON_BEHALF_OF);
    return new Attribution(
        time == null ? null : ByteBuffer.wrap(time).getLong(),
        user == null ? null : new String(user, StandardCharsets.UTF_8));
  }

  /** Returns a copy that marks an event as recovered, with the time when it was first written. */
  public EventFields withOriginalTime(HybridTimestamp time) {
    return with(ORIGINAL_TIME, ByteBuffer.allocate(Long.BYTES).putLong(time.packed()).array());
  }

  /** Returns a copy that marks its event as the manual decision on one that was set aside. */
  @InternalApi
  public EventFields withRuling(Ruling ruling) {
    ReplicaId replica = ruling.event().replica();
    byte[] name = replica.name().getBytes(StandardCharsets.UTF_8);
    ByteBuffer value = ByteBuffer.allocate(RULING_HEADER + name.length);
    value.put((byte) (ruling.applies() ? 1 : 0)).putLong(ruling.event().sequence());
    return with(RULING, value.putLong(replica.incarnation()).put(name).array());
  }

  /** Returns the manual decision that the event stands for; null for other events. */
  @InternalApi
  public @Nullable Ruling ruling() {
    byte[] value = values.get(RULING);
    if (value == null) {
      return null;
    } else if (value.length <= RULING_HEADER || (value[0] != 0 && value[0] != 1)) {
      throw new IllegalArgumentException("invalid event field " + RULING);
    }
    ByteBuffer numbers = ByteBuffer.wrap(value);
    String name =
        new String(value, RULING_HEADER, value.length - RULING_HEADER, StandardCharsets.UTF_8);
    ReplicaId replica = new ReplicaId(name, numbers.getLong(1 + Long.BYTES));
    return new Ruling(new Dot(replica, numbers.getLong(1)), value[0] == 1);
  }

  /**
   * Returns a copy that marks an event as one of a command's, which are set aside together. They
   * must have one time and consecutive dots. The only event of a command has no mark.
   *
   * @param index the event's position, from 0
   * @param count the number of the command's events, at most 65,536
   */
  @InternalApi
  public EventFields inCommand(int index, int count) {
    if (index < 0 || index >= count || count > Character.MAX_VALUE + 1) {
      throw new IllegalArgumentException(
          "a command has 1 to 65,536 events, but got event " + index + " of " + count);
    }
    if (count > 1) {
      ByteBuffer value = ByteBuffer.allocate(2 * Character.BYTES);
      value.putChar((char) index).putChar((char) (count - 1 - index));
      return with(PLACE_IN_COMMAND, value.array());
    }
    TreeMap<Integer, byte[]> fewer = new TreeMap<>(values);
    return fewer.remove(PLACE_IN_COMMAND) == null ? this : of(fewer);
  }

  /** Returns the number of the command's events before this one; 0 if it has no such mark. */
  public int eventsBefore() {
    byte[] value = values.get(PLACE_IN_COMMAND);
    return value == null ? 0 : ByteBuffer.wrap(value).getChar();
  }

  /** Returns the number of the command's events after this one; 0 if it has no such mark. */
  public int eventsAfter() {
    byte[] value = values.get(PLACE_IN_COMMAND);
    return value == null ? 0 : ByteBuffer.wrap(value).getChar(Character.BYTES);
  }

  /** Returns a copy that marks an event as {@linkplain #isLinearizable linearizable}. */
  public EventFields linearizable() {
    return with(EXECUTION, new byte[] {CONDITIONAL});
  }

  /** Returns a copy that marks a linearizable event as {@linkplain #isVoid void}. */
  public EventFields voided() {
    return with(EXECUTION, new byte[] {VOID});
  }

  /**
   * Returns whether a linearizable entity type wrote the event. It then takes effect only if its
   * author had seen every event that took effect before it.
   */
  public boolean isLinearizable() {
    return values.containsKey(EXECUTION);
  }

  /**
   * Returns whether this is a recovered, linearizable event that never takes effect, because the
   * state on which it was decided cannot be proved to be the one that it would meet.
   */
  public boolean isVoid() {
    byte[] value = values.get(EXECUTION);
    return value != null && value[0] != CONDITIONAL;
  }

  /** Returns a copy that is {@linkplain #isCheckedAgainstTimers checked against timers}. */
  @InternalApi
  public EventFields checkedAgainstTimers() {
    return with(TIMER_CHECK, new byte[] {1});
  }

  /**
   * Returns whether this is a recovered event that is a conflict if a timer has fired since it was
   * first written, or the ruling on such a conflict.
   */
  @InternalApi
  public boolean isCheckedAgainstTimers() {
    return values.containsKey(TIMER_CHECK);
  }

  /** Validates and returns an author name; throws like {@link #by}. */
  public static String checkAuthor(String name) {
    int length = name.getBytes(StandardCharsets.UTF_8).length;
    if (length == 0 || length > MAX_AUTHOR) {
      throw new IllegalArgumentException(
          "an author name must have 1 to "
              + MAX_AUTHOR
              + " bytes of UTF-8, but had "
              + length
              + ": '"
              + name
              + "'");
    }
    return name;
  }

  private static boolean hasLength(byte @Nullable [] value, int length) {
    return value == null || value.length == length;
  }

  /** Returns the first 8 bytes of the SHA-256 of a command, as a number. */
  public static long hashOf(byte[] command) {
    MessageDigest digest = Sha256.digest();
    return ByteBuffer.wrap(digest.digest(command)).getLong();
  }

  /** Returns the newest version of the fold rules that the writer supported; 0 if not recorded. */
  public int rules() {
    byte[] value = values.get(RULES);
    return value == null ? 0 : Byte.toUnsignedInt(value[0]);
  }

  /** Returns a short hash of the command that produced the event, or null. */
  public @Nullable Long commandHash() {
    byte[] value = values.get(COMMAND);
    return value == null ? null : ByteBuffer.wrap(value).getLong();
  }

  /** Returns the caller's name at the time of the command; null if unknown. */
  public @Nullable String author() {
    byte[] value = values.get(AUTHOR);
    return value == null ? null : new String(value, StandardCharsets.UTF_8);
  }

  /** Returns the revision of the entity type that wrote the event; 1 if not recorded. */
  public int revision() {
    byte[] value = values.get(REVISION);
    return value == null ? 1 : ByteBuffer.wrap(value).getInt();
  }

  /** Returns the code of the resolver settings that apply to the event; null if not recorded. */
  public @Nullable Integer settings() {
    byte[] value = values.get(SETTINGS);
    return value == null ? null : Byte.toUnsignedInt(value[0]);
  }

  /** Returns the time when a recovered event was first written; null for other events. */
  public @Nullable HybridTimestamp originalTime() {
    byte[] value = values.get(ORIGINAL_TIME);
    return value == null ? null : HybridTimestamp.ofPacked(ByteBuffer.wrap(value).getLong());
  }

  /** Returns whether there are no fields. */
  public boolean isEmpty() {
    return values.isEmpty();
  }

  /** Returns the values by number, unmodifiable. The arrays must not be modified. */
  public SortedMap<Integer, byte[]> values() {
    return Collections.unmodifiableSortedMap(values);
  }

  @Override
  public boolean equals(@Nullable Object o) {
    return o instanceof EventFields other
        && values.keySet().equals(other.values.keySet())
        && values.entrySet().stream()
            .allMatch(field -> Arrays.equals(field.getValue(), other.values.get(field.getKey())));
  }

  @Override
  public int hashCode() {
    int hash = 0;
    for (Map.Entry<Integer, byte[]> field : values.entrySet()) {
      hash = 31 * hash + field.getKey() + Arrays.hashCode(field.getValue());
    }
    return hash;
  }

  @Override
  public String toString() {
    return values.keySet().toString();
  }
}
