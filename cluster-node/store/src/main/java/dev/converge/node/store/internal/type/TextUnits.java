package dev.converge.node.store.internal.type;

import dev.converge.node.json.BadInputException;
import dev.converge.node.json.Fields;
import java.util.function.Supplier;

/** The units in which a text operation counts: the field {@code units}. */
public enum TextUnits {
  /** Code points, as in the text itself and in Python, Go and Rust. */
  CODEPOINTS {
    @Override
    public int position(Supplier<String> text, int index) {
      return index;
    }
  },

  /** UTF-16 code units, as in JavaScript, Java and C#. O(length). */
  UTF16 {
    @Override
    public int position(Supplier<String> content, int index) {
      String text = content.get();
      if (index > text.length()) {
        throw new IndexOutOfBoundsException(
            "index " + index + " is out of bounds for length " + text.length());
      }
      if (index > 0
          && index < text.length()
          && Character.isSurrogatePair(text.charAt(index - 1), text.charAt(index))) {
        throw new BadInputException("index " + index + " is in the middle of a character", "index");
      }
      return text.codePointCount(0, index);
    }
  };

  /** Converts {@code index} into an offset in the code points of {@code text}. */
  public abstract int position(Supplier<String> text, int index);

  public static TextUnits of(Fields fields) {
    return fields.oneOf("units", "codepoints", "utf16").equals("utf16") ? UTF16 : CODEPOINTS;
  }
}
