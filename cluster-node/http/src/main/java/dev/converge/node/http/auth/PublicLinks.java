package dev.converge.node.http.auth;

import dev.converge.node.config.internal.PublicLinkSettings;
import dev.converge.node.http.Problem;
import dev.converge.node.load.RateLimit;
import dev.converge.node.security.access.Principal;
import dev.converge.node.security.access.ReservedGroups;
import dev.converge.node.security.access.Role;
import dev.converge.node.security.access.Scopes;
import dev.converge.node.security.access.User;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongSupplier;

/**
 * Admits the requests of public links, within rate limits of their own. Every such request runs as
 * the same user, whose only group is {@code public}, whatever credentials it carries. Thread-safe.
 */
final class PublicLinks {
  /** A page loads its parts at once, so a rate may be used up this long in advance. */
  private static final int BURST_SECONDS = 10;

  private final PublicLinkSettings settings;
  private final LongSupplier nanos;
  private final Principal reader;
  private final Optional<RateLimit> all;
  private final Optional<RateLimit> byAddress;
  private final Optional<RateLimit> misses;

  PublicLinks(PublicLinkSettings settings, LongSupplier nanos) {
    this.settings = settings;
    this.nanos = nanos;
    // No document can grant groups to an empty id.
    this.reader =
        new Principal(
            "",
            Role.READ,
            new Scopes(List.of(), List.copyOf(settings.types())),
            Optional.empty(),
            Optional.empty(),
            Optional.of(new User("", Set.of(ReservedGroups.PUBLIC))));
    Duration burst = Duration.ofSeconds(BURST_SECONDS);
    this.all = limit(settings.rate() * BURST_SECONDS, burst);
    this.byAddress = limit(settings.ratePerAddress() * BURST_SECONDS, burst);
    this.misses = limit(settings.missesPerAddress(), Duration.ofMinutes(1));
  }

  private static Optional<RateLimit> limit(int count, Duration period) {
    return count == 0
        ? Optional.empty()
        : Optional.of(new RateLimit(period.dividedBy(count), count));
  }

  /**
   * Counts a request, and returns its caller.
   *
   * @throws Problem 429 beyond a limit, and 404 for a type without public links
   */
  Principal admit(String address, String type) {
    if (!settings.types().contains(type)) {
      throw Problem.notFound(
          "the type '%s' has no public links; add it to converge.security.public-links.types"
              .formatted(type));
    }
    long now = nanos.getAsLong();
    // Correct ids are refused too; otherwise the status would still tell a guess's outcome.
    require(misses.map(it -> it.delay(address, now)), "misses-per-address");
    // An address that exceeds its own rate must not use up that of the others.
    require(byAddress.map(it -> it.take(address, now)), "rate-per-address");
    require(all.map(it -> it.take("", now)), "rate");
    return reader;
  }

  Set<String> types() {
    return settings.types();
  }

  String richText() {
    return settings.richText();
  }

  /** Counts a request that has found nothing. */
  void missed(String address) {
    misses.ifPresent(it -> it.take(address, nanos.getAsLong()));
  }

  private static void require(Optional<Duration> wait, String setting) {
    if (wait.isPresent() && !wait.get().isZero()) {
      throw RequestRates.tooOften(
          "requests for public links exceed converge.security.public-links.%s; retry later"
              .formatted(setting),
          wait.get());
    }
  }
}
