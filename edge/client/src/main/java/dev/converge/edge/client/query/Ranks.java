package dev.converge.edge.client.query;

import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Strings that order the items of a list, so that a move writes one field of one item (fractional
 * indexing). A rank is the digits of a fraction between 0 and 1 in base 62. It is ASCII, so it
 * sorts alike in queries on devices, in the indexes of nodes and with {@link String#compareTo}. The
 * JavaScript client gives the same results. Thread-safe.
 *
 * <pre>{@code
 * card.patch(Map.of("rank", Ranks.rankBetween(previousRank, nextRank)));
 * }</pre>
 */
public final class Ranks {
  private static final String DIGITS =
      "0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz";
  private static final int BASE = DIGITS.length();

  /** A last digit of 0 would leave no room between a rank and its prefix. */
  private static final Pattern RANK = Pattern.compile("[0-9A-Za-z]*[1-9A-Za-z]");

  /**
   * So many used-up digits indicate a run in one direction. A counter leaves no gaps, so random
   * inserts must not start it.
   */
  private static final int RUN = 2;

  private Ranks() {}

  /**
   * Returns a rank that sorts after {@code a} and before {@code b}. If both are equal, nothing lies
   * between them, and the result is that rank; queries sort equal ranks by id.
   *
   * @param a the rank of the previous item; null at the start of the list
   * @param b the rank of the next item; null at the end of the list
   * @throws IllegalArgumentException if one is not a rank, or {@code a} sorts after {@code b}
   */
  public static String rankBetween(@Nullable String a, @Nullable String b) {
    check(a);
    check(b);
    if (b == null) {
      return above(a == null ? "" : a);
    }
    if (a == null) {
      return below(b);
    }
    if (a.compareTo(b) > 0) {
      throw new IllegalArgumentException(
          "the rank '" + a + "' sorts after '" + b + "'; pass the lower rank first");
    }
    if (b.startsWith(a)) {
      return a.equals(b) ? a : a + below(b.substring(a.length()));
    }
    int at = 0;
    while (a.charAt(at) == b.charAt(at)) {
      at++;
    }
    int low = digit(a, at);
    int high = digit(b, at);
    return high - low > 1
        ? a.substring(0, at) + middle(low, high)
        : a.substring(0, at + 1) + above(a.substring(at + 1));
  }

  private static void check(@Nullable String rank) {
    if (rank != null && !RANK.matcher(rank).matches()) {
      throw new IllegalArgumentException(
          "'" + rank + "' is not a rank; pass a result of rankBetween");
    }
  }

  private static String above(String rank) {
    int used = leading(rank, 'z');
    return used >= RUN
        ? count(rank, used, 1)
        : rank.substring(0, used) + middle(digit(rank, used), BASE);
  }

  private static String below(String rank) {
    int used = leading(rank, '0');
    if (used >= RUN) {
      return count(rank, used, -1);
    }
    return rank.substring(0, used)
        + (rank.charAt(used) == '1' ? "0V" : middle(0, digit(rank, used)));
  }

  /**
   * Adds 1 or -1 to the first digits of a rank. Halving the remaining room would cost a digit for
   * every six items that are added at one place. Counting with twice the digits that are used up
   * makes the length logarithmic instead.
   *
   * @param used the number of leading digits that are at their limit
   */
  private static String count(String rank, int used, int step) {
    StringBuilder reversed = new StringBuilder();
    int carry = step;
    for (int at = 2 * used - 1; at >= 0; at--) {
      int sum = digit(rank, at) + carry;
      int digit = Math.floorMod(sum, BASE);
      carry = Math.floorDiv(sum, BASE);
      if (digit > 0 || reversed.length() > 0) {
        reversed.append(DIGITS.charAt(digit));
      }
    }
    return reversed.reverse().toString();
  }

  private static String middle(int low, int high) {
    return String.valueOf(DIGITS.charAt((low + high) / 2));
  }

  private static int leading(String rank, char edge) {
    int count = 0;
    while (count < rank.length() && rank.charAt(count) == edge) {
      count++;
    }
    return count;
  }

  private static int digit(String rank, int at) {
    return at < rank.length() ? DIGITS.indexOf(rank.charAt(at)) : 0;
  }
}
