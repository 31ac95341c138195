package dev.converge.pekko.sql;

import java.util.Comparator;
import org.jspecify.annotations.Nullable;

/**
 * The order of ids and keys in all lists, at every node and on every database: by code point, as
 * the bytes of UTF-8 sort, and PostgreSQL's collation "C". {@link String#compareTo} and H2 sort by
 * UTF-16 code unit: there characters beyond U+FFFF, such as emoji, stand before U+E000 to U+FFFF,
 * such as half-width kana.
 */
public final class IdOrder implements Comparator<String> {
  /** The only one. */
  public static final IdOrder BY_CODE_POINT = new IdOrder();

  private static final char FIRST_SURROGATE = Character.MIN_SURROGATE;
  private static final char BEHIND_SURROGATES = Character.MAX_SURROGATE + 1;

  private IdOrder() {}

  /** Ids that are sorted by code unit. */
  public interface ByUnit<E extends Exception> {
    /** Returns the first id at or after {@code id}; null if there is none. */
    @Nullable String from(String id) throws E;
  }

  @Override
  public int compare(String a, String b) {
    int length = Math.min(a.length(), b.length());
    for (int i = 0; i < length; i++) {
      char x = a.charAt(i);
      char y = b.charAt(i);
      if (x != y) {
        boolean isBeyond = Character.isSurrogate(x);
        return isBeyond == Character.isSurrogate(y) ? x - y : isBeyond ? 1 : -1;
      }
    }
    return a.length() - b.length();
  }

  /**
   * Returns the first id from {@code from} on in this order, of ids that are sorted by code unit.
   * One look-up, and some more for each character of the ids from U+D800 on.
   */
  public static <E extends Exception> @Nullable String firstFrom(String from, ByUnit<E> ids)
      throws E {
    String least = from;
    int end = from.length();
    while (true) {
      // Where all units are below the surrogates, the two orders are the same.
      int special = end - 1;
      while (special >= 0 && from.charAt(special) < FIRST_SURROGATE) {
        special--;
      }
      String found = least == null ? null : ids.from(least);
      if (found != null && found.startsWith(from.substring(0, special + 1))) {
        return leastLike(found, special + 1, ids);
      }
      if (special < 0) {
        return null;
      }
      String prefix = from.substring(0, special);
      found = behind(prefix, from.charAt(special), ids);
      if (found != null) {
        return leastLike(found, special + 1, ids);
      }
      end = special;
      least = behindAll(prefix);
    }
  }

  /** Returns the first by unit that goes on with a greater code point than {@code unit} begins. */
  private static <E extends Exception> @Nullable String behind(
      String prefix, char unit, ByUnit<E> ids) throws E {
    if (unit < Character.MAX_VALUE) {
      String found = ids.from(prefix + (char) (unit + 1));
      if (found != null
          && found.startsWith(prefix)
          && Character.isSurrogate(found.charAt(prefix.length())) == Character.isSurrogate(unit)) {
        return found;
      }
    }
    if (Character.isSurrogate(unit)) {
      return null;
    }
    String found = ids.from(prefix + FIRST_SURROGATE);
    return found != null
            && found.startsWith(prefix)
            && Character.isSurrogate(found.charAt(prefix.length()))
        ? found
        : null;
  }

  /**
   * Returns the least by unit behind all that begin with that; null if the end of it is special
   * too.
   */
  private static @Nullable String behindAll(String prefix) {
    int last = prefix.length() - 1;
    return last < 0 || prefix.charAt(last) >= FIRST_SURROGATE
        ? null
        : prefix.substring(0, last) + (char) (prefix.charAt(last) + 1);
  }

  /**
   * Returns the first id, by code unit, among those that share their first units with {@code
   * found}.
   */
  private static <E extends Exception> String leastLike(String found, int shared, ByUnit<E> ids)
      throws E {
    String least = found;
    for (int i = shared; i < least.length(); i++) {
      if (Character.isSurrogate(least.charAt(i))) {
        String prefix = least.substring(0, i);
        String other = ids.from(prefix + BEHIND_SURROGATES);
        least = other != null && other.startsWith(prefix) ? other : least;
      }
    }
    return least;
  }
}
