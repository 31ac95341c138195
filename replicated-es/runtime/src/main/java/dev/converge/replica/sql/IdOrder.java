package dev.converge.replica.sql;

import java.util.Comparator;

/**
 * The order of ids and keys in all lists, at every node and on every database: by code point, as
 * the bytes of UTF-8 sort, and PostgreSQL's collation "C". {@link String#compareTo} sorts by UTF-16
 * code unit: there characters beyond U+FFFF, such as emoji, stand before U+E000 to U+FFFF, such as
 * half-width kana.
 */
public final class IdOrder implements Comparator<String> {
  /** The only one. */
  public static final IdOrder BY_CODE_POINT = new IdOrder();

  private IdOrder() {}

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
}
