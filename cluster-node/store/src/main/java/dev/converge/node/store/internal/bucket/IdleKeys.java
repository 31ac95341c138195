package dev.converge.node.store.internal.bucket;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.LongBinaryOperator;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * The last observed change of each key that may expire, in milliseconds of a clock that runs only
 * while expiry is possible. It uses about 48 bytes for each key that matches a rule, in addition to
 * the key itself, and none for other keys. A change costs O(rules), and finding the idle keys
 * O(idle keys). Thread-safe.
 */
public final class IdleKeys {
  /** Keys of one rule, the one that changed longest ago first. Guarded by itself. */
  private static final class Keys {
    final String prefix;
    final Duration after;
    final LinkedHashMap<String, Long> changed = new LinkedHashMap<>();

    /** The keys that changed since the last {@link #takeFresh}. */
    Set<String> fresh = new HashSet<>();

    Keys(String prefix, Duration after) {
      this.prefix = prefix;
      this.after = after;
    }
  }

  private final List<Keys> rules = new ArrayList<>();
  private final boolean isStored;

  /** The expiry clock. It is boxed so that all changes of a tick share one object. */
  private volatile Long count = 0L;

  /**
   * Creates an empty instance.
   *
   * @param expiry the prefix and the idle time of each rule, in order
   * @param isStored whether {@link #takeFresh} will be asked for
   */
  public IdleKeys(List<Map.Entry<String, Duration>> expiry, boolean isStored) {
    expiry.forEach(rule -> rules.add(new Keys(rule.getKey(), rule.getValue())));
    this.isStored = isStored;
  }

  public boolean isEmpty() {
    return rules.isEmpty();
  }

  public long count() {
    return count;
  }

  /** Advances the expiry clock. */
  public void countTo(long millis) {
    count = millis;
  }

  private @Nullable Keys of(String key) {
    for (Keys keys : rules) {
      if (key.startsWith(keys.prefix)) {
        return keys;
      }
    }
    return null;
  }

  /**
   * Records that a key has changed.
   *
   * @param known returns the existing instance of a key, so that no string is kept twice
   */
  public void changed(String seen, UnaryOperator<String> known) {
    Keys keys = of(seen);
    if (keys != null) {
      String key = known.apply(seen);
      synchronized (keys) {
        keys.changed.remove(key);
        keys.changed.put(key, count);
        if (isStored) {
          keys.fresh.add(key);
        }
      }
    }
  }

  /** Forgets a removed key. */
  public void gone(String key) {
    Keys keys = of(key);
    if (keys != null) {
      synchronized (keys) {
        keys.changed.remove(key);
        keys.fresh.remove(key);
      }
    }
  }

  /**
   * Loads keys as they were when they were stored.
   *
   * @param found by key, when it last changed
   */
  public void load(Map<String, Long> found) {
    List<Map.Entry<String, Long>> inOrder = new ArrayList<>(found.entrySet());
    inOrder.sort(Comparator.comparingLong(Map.Entry::getValue));
    for (Map.Entry<String, Long> one : inOrder) {
      Keys keys = of(one.getKey());
      if (keys != null) {
        synchronized (keys) {
          keys.changed.put(one.getKey(), one.getValue());
        }
      }
    }
  }

  /** Returns whether a key did not change for its time and {@code grace} more. */
  public boolean isIdle(String key, long grace) {
    Keys keys = of(key);
    if (keys == null) {
      return false;
    }
    synchronized (keys) {
      Long changed = keys.changed.get(key);
      return changed != null && changed + keys.after.toMillis() + grace <= count;
    }
  }

  /** An idle key, and the grace period in which other nodes may delete it first. */
  public record Idle(String key, long grace) {}

  /**
   * Returns the keys whose expiry time and grace period have both passed.
   *
   * @param grace returns a key's grace period
   * @param limit the maximum number of keys
   */
  public List<Idle> idle(GraceOf grace, int limit) {
    List<Idle> idle = new ArrayList<>();
    for (Keys keys : rules) {
      Duration after = keys.after;
      long last = count - after.toMillis();
      synchronized (keys) {
        for (Map.Entry<String, Long> one : keys.changed.entrySet()) {
          if (one.getValue() > last || idle.size() >= limit) {
            break;
          }
          long more = grace.of(one.getKey(), after);
          if (one.getValue() + more <= last) {
            idle.add(new Idle(one.getKey(), more));
          }
        }
      }
    }
    return idle;
  }

  /** The time for which a node leaves a key's expiry to other nodes. */
  public interface GraceOf {
    long of(String key, Duration after);
  }

  /** Returns the keys changed since the last call. */
  public List<String> takeFresh() {
    List<String> taken = new ArrayList<>();
    for (Keys keys : rules) {
      synchronized (keys) {
        taken.addAll(keys.fresh);
        keys.fresh = new HashSet<>();
      }
    }
    return taken;
  }

  /** Requeues {@link #takeFresh taken} keys that could not be stored. */
  public void notStored(Collection<String> taken) {
    for (String key : taken) {
      Keys keys = of(key);
      if (keys != null) {
        synchronized (keys) {
          if (keys.changed.containsKey(key)) {
            keys.fresh.add(key);
          }
        }
      }
    }
  }

  /** Returns the longest time of a rule in milliseconds, or the shortest. */
  public long time(LongBinaryOperator which) {
    return rules.stream().mapToLong(keys -> keys.after.toMillis()).reduce(which).orElse(0);
  }

  /** Returns the number of keys that may expire. */
  public int size() {
    int size = 0;
    for (Keys keys : rules) {
      synchronized (keys) {
        size += keys.changed.size();
      }
    }
    return size;
  }
}
