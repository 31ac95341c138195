package dev.converge.entity.internal.builtin;

import com.fasterxml.jackson.databind.JsonNode;
import org.jspecify.annotations.Nullable;

/** A change to a text or a list. */
public sealed interface SequenceCommand {
  /**
   * A change by position, in the sequence that its author saw.
   *
   * @param index the position; a text counts code points
   * @param delete how many elements are deleted there
   * @param content the string or the array that is inserted there
   * @param author a name for the ids of new elements, used by one writer at a time; null: a name is
   *     derived from the request, so that equal concurrent insertions are both kept
   */
  record Splice(int index, int delete, JsonNode content, @Nullable String author)
      implements SequenceCommand {}

  /**
   * A change by ids, which means the same however late it arrives.
   *
   * @param delta the runs and deletions
   */
  record Merge(SequenceDelta delta) implements SequenceCommand {}
}
