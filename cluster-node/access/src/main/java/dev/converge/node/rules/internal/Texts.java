package dev.converge.node.rules.internal;

/** Limits messages that quote a caller's values. */
final class Texts {
  private static final int MAX_LENGTH = 300;

  private Texts() {}

  static String shortened(String text) {
    if (text.length() <= MAX_LENGTH) {
      return text;
    }
    boolean splitsPair = Character.isLowSurrogate(text.charAt(MAX_LENGTH));
    return text.substring(0, splitsPair ? MAX_LENGTH - 1 : MAX_LENGTH) + "...";
  }
}
