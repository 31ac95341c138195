package dev.converge.engine.internal.replica;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.converge.crdt.internal.Sha256;
import dev.converge.engine.event.OriginId;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * One due time of a timer. A timer with a single due time has one item, whose key is empty.
 *
 * @param <T> the type of due times
 */
public record TimerItem<T extends Comparable<T>>(String timer, String key, T due) {
  private static final Pattern PLAIN = Pattern.compile("[A-Za-z0-9._-]{1,64}");
  private static final int HASH_DIGITS = 32;

  /** Returns the due times of a timer that has at most one. */
  public static <T> Map<String, T> single(Optional<T> due) {
    return due.isPresent() ? Collections.singletonMap("", due.get()) : Collections.emptyMap();
  }

  /** Returns a timer's items in the order in which they fire. A null time sets none. */
  public static <T extends Comparable<T>> List<TimerItem<T>> inOrder(
      String timer, Map<String, T> times) {
    List<TimerItem<T>> items = new ArrayList<>();
    times.forEach((key, due) -> {
      if (due != null) {
        items.add(new TimerItem<>(timer, key, due));
      }
    });
    items.sort(Comparator.<TimerItem<T>, T>comparing(TimerItem::due).thenComparing(TimerItem::key));
    return items;
  }

  /**
   * Returns the request id of a firing. Journals store these ids, and nodes of different releases
   * deduplicate by them, so they must never change. A key that could make the id too long or
   * ambiguous is replaced by its hash.
   *
   * @param round the number of the firing among those for this due time, from 1
   */
  public OriginId request(long round) {
    String item = "";
    if (PLAIN.matcher(key).matches()) {
      item = key + "/";
    } else if (!key.isEmpty()) {
      item = "#" + Sha256.hex(key.getBytes(UTF_8)).substring(0, HASH_DIGITS) + "/";
    }
    return new OriginId("timer/" + timer + "/" + item + due + (round == 1 ? "" : "/" + round));
  }
}
