package dev.converge.crdt.testing;

import java.util.List;
import java.util.Random;

/** The seeded random numbers from which a case is generated. Not thread-safe. */
public final class Rng {
  private final Random random;
  private final int letters;

  /** Creates a generator from {@code seed}. */
  public Rng(long seed) {
    this.random = new Random(seed);
    // Few letters force conflicts; now and then many, for states that are larger than deltas.
    this.letters = random.nextInt(16) == 0 ? 26 : 2 + random.nextInt(2);
  }

  /** Returns a number from 0 to {@code bound - 1}. */
  public int below(int bound) {
    return random.nextInt(bound);
  }

  /** Picks one of the choices. */
  public <T> T pick(List<T> choices) {
    return choices.get(below(choices.size()));
  }

  /** Returns true once in {@code n} times. */
  public boolean oneIn(int n) {
    return below(n) == 0;
  }

  /** Returns a letter, from an alphabet of two or three in most cases. */
  public String letter() {
    return String.valueOf((char) ('a' + below(letters)));
  }

  /** Returns whether this case has more than a few letters, so should be longer. */
  public boolean isWide() {
    return letters > 3;
  }

  /** Returns any long. */
  public long anyLong() {
    return random.nextLong();
  }
}
