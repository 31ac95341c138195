package dev.converge.node.store;

import dev.converge.node.json.Json;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * An element of a set: a string or a number. Numbers are compared by value, so 1, 1.0 and 1e0 are
 * the same element. Immutable.
 *
 * <p>Numbers sort before strings. Numbers are ordered by value, and strings by UTF-16 code units.
 */
public sealed interface Element extends Comparable<Element> {
  /**
   * A string.
   *
   * @param value valid Unicode
   */
  record Text(String value) implements Element {
    /**
     * Rejects unpaired surrogates.
     *
     * @throws IllegalArgumentException if the string contains an unpaired surrogate
     */
    public Text {
      if (!Json.isWellFormed(value)) {
        throw new IllegalArgumentException(
            "the string contains an unpaired surrogate, which is not valid Unicode");
      }
    }

    // Equivalent to the generated method, but written out because sets call it very often.

    @Override
    public boolean equals(@Nullable Object o) {
      return o instanceof Text other && value.equals(other.value);
    }

    @Override
    public int hashCode() {
      return value.hashCode();
    }

    @Override
    public String toString() {
      return value;
    }
  }

  /**
   * A number.
   *
   * @param value the number, normalized by removing trailing zeros
   */
  record Numeric(BigDecimal value) implements Element {
    /** Normalizes the number. */
    public Numeric {
      Objects.requireNonNull(value, "value");
      value = value.stripTrailingZeros();
    }

    @Override
    public String toString() {
      return value.toString();
    }
  }

  /** Returns a string element. */
  static Element of(String text) {
    return new Text(text);
  }

  /** Returns a number element. */
  static Element of(long number) {
    return new Numeric(BigDecimal.valueOf(number));
  }

  /** Returns a number element. */
  static Element of(BigInteger number) {
    return new Numeric(new BigDecimal(number));
  }

  /** Returns a number element. */
  static Element of(BigDecimal number) {
    return new Numeric(number);
  }

  @Override
  default int compareTo(Element other) {
    if (this instanceof Numeric a) {
      return other instanceof Numeric b ? a.value().compareTo(b.value()) : -1;
    }
    return other instanceof Text b ? ((Text) this).value().compareTo(b.value()) : 1;
  }
}
