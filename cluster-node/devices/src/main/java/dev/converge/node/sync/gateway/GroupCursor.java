package dev.converge.node.sync.gateway;

import dev.converge.node.security.access.Token;
import java.util.Arrays;
import java.util.Base64;
import java.util.Collection;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The part of a sync cursor that follows the {@link SyncCursor} of a user under access rules. The
 * device stores it together with its groups, so any gateway knows which groups to send and to list.
 *
 * @param rules the hash of the rules under which the device got its states
 * @param groupsHash the hash of the groups that the device has; empty if it has none
 * @param token the access token that came with them
 * @param listed the hashes of the groups whose entities were sent up to the cursor
 */
record GroupCursor(String rules, String groupsHash, String token, Set<String> listed) {
  /** Occurs in no sync cursor and in no token. */
  static final String MARK = "~";

  private static final int HASH_BYTES = 6;
  private static final int HASH_CHARS = 8;

  /** Returns the cursor of a device that has nothing that was sent under these rules. */
  static GroupCursor start(String rules) {
    return new GroupCursor(rules, "", "", Set.of());
  }

  static String hash(String text) {
    return Base64.getUrlEncoder().encodeToString(Arrays.copyOf(Token.hash(text), HASH_BYTES));
  }

  /** Returns the hash of a set of groups. */
  static String hashOfAll(Collection<String> groups) {
    return hash(groups.stream().map(GroupCursor::hash).sorted().collect(Collectors.joining()));
  }

  /** Returns the text to append to a sync cursor. */
  String text() {
    return String.join(MARK, "", rules, groupsHash, token, String.join("", new TreeSet<>(listed)));
  }

  /**
   * Reads this part of a cursor; null if it has none.
   *
   * @throws IllegalArgumentException if it is malformed
   */
  static @Nullable GroupCursor parse(@Nullable String cursor) {
    if (cursor == null || !cursor.contains(MARK)) {
      return null;
    }
    String[] parts = cursor.split(MARK, -1);
    if (parts.length != 5 || parts[4].length() % HASH_CHARS != 0) {
      throw new IllegalArgumentException("invalid sync cursor: its list of groups is malformed");
    }
    Set<String> listed = new TreeSet<>();
    for (int at = 0; at < parts[4].length(); at += HASH_CHARS) {
      listed.add(parts[4].substring(at, at + HASH_CHARS));
    }
    return new GroupCursor(parts[1], parts[2], parts[3], listed);
  }
}
