package dev.converge.node.config.internal;

import java.util.Set;

/**
 * The settings of {@code converge.security.public-links}; {@code reference-converge.conf} describes
 * them. A rate of 0 is no limit.
 */
public record PublicLinkSettings(
    Set<String> types, String richText, int rate, int ratePerAddress, int missesPerAddress) {
  /** No type can be read with a link. */
  public static final PublicLinkSettings OFF = new PublicLinkSettings(Set.of(), "", 0, 0, 0);

  private static final int MAX_RATE = 1_000_000;

  static PublicLinkSettings read(Section links, Set<String> ruledTypes, boolean isYdocLike) {
    String rates = "must be a number from 0 to " + MAX_RATE;
    PublicLinkSettings settings =
        new PublicLinkSettings(
            Set.copyOf(
                links.texts(
                    "types",
                    ruledTypes::contains,
                    "must be a list of types that have rules in converge.access")),
            links.text(
                "rich-text",
                it -> it.isEmpty() || isYdocLike,
                "must be empty unless converge.access.ydoc.like is set",
                ""),
            links.number("rate", 0, MAX_RATE, rates),
            links.number("rate-per-address", 0, MAX_RATE, rates),
            links.number("misses-per-address", 0, MAX_RATE, rates));
    links.finish();
    return settings;
  }
}
