package dev.converge.node.config.internal;

import dev.converge.entity.internal.EntityLifetime;
import dev.converge.node.config.NodeConfig.DocumentTypeConfig;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;

/**
 * The settings of one type under {@code converge.lifetimes}.
 *
 * @param expireAt the field of a document that has its time of expiry
 */
public record LifetimeSettings(
    Optional<Duration> expireAfter, Optional<String> expireAt, Optional<Duration> purgeAfter) {
  private static final String EXPIRE_AFTER = "expire-after";
  private static final String EXPIRE_AT = "expire-at";
  private static final String PURGE_AFTER = "purge-after";

  /** Returns whether the type does more than compact its idle entities. */
  public boolean removesEntities() {
    return expireAfter.isPresent() || expireAt.isPresent() || purgeAfter.isPresent();
  }

  /**
   * Describes what a node with these settings removes as soon as it runs.
   *
   * @param horizon the offline horizon
   */
  public List<String> consequences(String type, Instant now, Duration retention, Duration horizon) {
    Function<Duration, String> before =
        age -> "before " + now.minus(age).truncatedTo(ChronoUnit.SECONDS);
    String written = "a " + type + " that was last written ";
    List<String> all = new ArrayList<>();
    expireAt.ifPresent(field ->
        all.add("a %s whose field '%s' has a past time expires at once".formatted(type, field)));
    expireAfter.ifPresent(idle ->
        all.add(
            written
                + before.apply(idle)
                + " expires at once"
                + expireAt.map(_ -> ", unless that field has a value").orElse("")));
    purgeAfter.ifPresent(idle ->
        all.add(
            "a %s that was deleted or expired %s is purged at once, and cannot be restored"
                .formatted(type, before.apply(Collections.max(List.of(idle, horizon))))));
    all.add(
        written
            + before.apply(Collections.max(List.of(retention, horizon)))
            + " loses its history");
    return all;
  }

  static Map<String, LifetimeSettings> read(
      Section section, Map<String, DocumentTypeConfig> documents) {
    Map<String, LifetimeSettings> types = new TreeMap<>();
    for (String type : section.names()) {
      if (section.has(type) && !section.isOff(type)) {
        Section own = section.section(type);
        DocumentTypeConfig document = documents.get(type);
        LifetimeSettings settings =
            new LifetimeSettings(time(own, EXPIRE_AFTER), field(own), time(own, PURGE_AFTER));
        if (settings.expireAt.isPresent()) {
          if (document == null) {
            own.problem(EXPIRE_AT, "applies only to the types in converge.documents; remove it");
          } else if (isSealed(settings.expireAt.get(), document.sealed())) {
            own.problem(EXPIRE_AT, "names a sealed field, which nodes cannot read; use another");
          }
        }
        own.finish();
        types.put(type, settings);
      }
    }
    return Collections.unmodifiableMap(types);
  }

  private static boolean isSealed(String field, Set<String> sealed) {
    return sealed.contains(field) || sealed.contains("*");
  }

  private static Optional<Duration> time(Section section, String key) {
    // The lower bound also catches a missing unit, which would mean milliseconds.
    return section.has(key) && !section.isOff(key)
        ? Optional.of(
            section.lifetime(
                key,
                Duration.ofMinutes(1),
                Duration.ofHours(1),
                EntityLifetime.LONGEST,
                "must be off, or a duration from 1m to 36500d"))
        : Optional.empty();
  }

  private static Optional<String> field(Section section) {
    return section.has(EXPIRE_AT) && !section.isOff(EXPIRE_AT)
        ? Optional.of(
            section.text(
                EXPIRE_AT,
                name -> name.matches("[^.]+"),
                "must be the name of a top-level field, such as expiresAt",
                "invalid"))
        : Optional.empty();
  }
}
