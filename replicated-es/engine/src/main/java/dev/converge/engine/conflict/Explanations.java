package dev.converge.engine.conflict;

import java.util.List;
import java.util.regex.Pattern;

/**
 * The display text of the reasons that built-in resolvers and entity types give.
 *
 * <p>A reason is an output of the fold: handlers can copy it into their state, snapshots store it,
 * and a history's hash covers it. Changing it would make nodes of different releases diverge, so it
 * is reworded only for display. The text before the first colon and space must stay unchanged,
 * because devices receive it as the rule's name.
 */
final class Explanations {
  private static final String DOT = "([\\w.~-]+:\\d+)";

  /** Each pattern is specific enough to leave custom reasons alone; {@code @} matches a dot. */
  private static final List<Phrase> PHRASES =
      List.of(
          // Resolvers
          phrase(" stands over @", " wins over $1"),
          phrase(": @ came first$", ": the earlier write $1 wins"),
          phrase(": @ and @ do not know of each other$", ": $1 and $2 are concurrent"),
          phrase(
              "stays, as the (removal|deletion) had not seen @",
              "kept, because the $1 is concurrent with $2"),
          phrase(
              "stays, as the (removal|deletion) @ had not seen this",
              "kept, because the $1 $2 is concurrent with this event"),
          phrase(": (created|deleted|removed) at the same time by @", ": $1 concurrently by $2"),
          phrase(": deleted, with the change @", ": deleted, overriding the concurrent update $1"),
          phrase(
              ": removed, with the addition @", ": removed, overriding the concurrent addition $1"),
          phrase(
              ": created twice, merged into what @ made",
              ": merged into the concurrent creation $1"),
          phrase(": created twice, merged with @", ": merged with the concurrent creation $1"),
          phrase(": created before by @", ": already created by $1"),
          phrase(
              "^not-applicable: ([\\w$]+\\.[\\w.$]+)$",
              "not-applicable: set aside, because it does not fit the state after events that its author had not seen ($1)"),
          // Duplicates and manual resolutions
          phrase("^the request (.+) already counts as @$", "request $1 is a duplicate of $2"),
          phrase("^decides the conflict @ for ", "resolves conflict $1 for "),
          phrase(
              "^decides the conflict @ without having seen it$",
              "the resolution's author had not observed conflict $1"),
          phrase(
              "^the conflict @ was decided at the same time by @, which stands$",
              "conflict $1 was resolved concurrently by $2, which wins"),
          phrase(
              "^what this decides of the conflict @ was decided before by @$",
              "these sides of conflict $1 were already resolved by $2"),
          // Built-in entity types
          phrase(
              "^the cart was checked out without having seen ", "the checkout is concurrent with "),
          phrase(
              "^not seen by the checkout @, which was made at the same time; it is kept$",
              "concurrent with the checkout $1; the change is kept"),
          phrase(
              "^written without having seen @; a person decides which one stands$",
              "concurrent with $1; needs manual resolution"),
          phrase(
              "^update-wins: @ had not seen the deletion$",
              "update-wins: the deletion is concurrent with $1"),
          phrase("^first-wins: @ created it before$", "first-wins: already created by $1"),
          phrase("^field-merge: other fields than @$", "field-merge: no fields in common with $1"),
          phrase(
              "^author-reused: the id @ stands for another",
              "author-reused: the id $1 already identifies another"));

  private record Phrase(Pattern stored, String displayed) {}

  private Explanations() {}

  /** Returns the display text of a reason, which may join the reasons of several resolvers. */
  static String of(String reason) {
    String text = reason;
    for (Phrase phrase : PHRASES) {
      text = phrase.stored().matcher(text).replaceAll(phrase.displayed());
    }
    return text;
  }

  private static Phrase phrase(String stored, String displayed) {
    return new Phrase(Pattern.compile(stored.replace("@", DOT)), displayed);
  }
}
