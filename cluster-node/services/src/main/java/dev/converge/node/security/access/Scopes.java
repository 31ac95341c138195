package dev.converge.node.security.access;

import dev.converge.replica.sql.IdOrder;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The data that a caller may read and change. Immutable.
 *
 * @param keys prefixes of store keys; {@code ""} for all of them
 * @param types types of entities: {@code cart}, {@code cart:eu-} for those whose ids have that
 *     prefix, {@code *:eu-} for those of every application type, {@code ""} for all of them
 */
public record Scopes(List<String> keys, List<String> types) {
  /** Everything. */
  public static final Scopes ALL = new Scopes(List.of(""), List.of(""));

  private static final String ANY_TYPE = "*:";

  /** Built-in types with this prefix hold telemetry and the device registry. */
  private static final String SYSTEM_TYPES = "converge.";

  public Scopes {
    keys = List.copyOf(keys);
    types = List.copyOf(types);
  }

  /**
   * Returns a token's scopes: everything if it names none, else only those named. A token that
   * names only types has no access to the store.
   */
  public static Scopes said(Optional<List<String>> keys, Optional<List<String>> types) {
    return keys.isEmpty() && types.isEmpty()
        ? ALL
        : new Scopes(keys.orElse(List.of()), types.orElse(List.of()));
  }

  /** Describes the prefixes that are valid, but probably not what was meant. */
  public List<String> warnings() {
    return Stream.concat(keys.stream(), types.stream())
        .filter(each -> each.endsWith("*") || each.matches("\\s.*|.*\\s|[^:]*(\\s:|:\\s).*"))
        .map(each ->
            "the scope '%s' is matched as a literal prefix; remove the '*' or space"
                .formatted(each))
        .toList();
  }

  /** Returns the part of these scopes that concerns the given entity types, without any key. */
  public Scopes onlyTypes(Collection<String> names) {
    List<String> kept = new ArrayList<>();
    for (String type : names) {
      idsWithin(type, "").forEach(ids -> kept.add(ids.isEmpty() ? type : type + ":" + ids));
    }
    return new Scopes(List.of(), kept);
  }

  /** Returns whether this is everything. */
  public boolean isAll() {
    return keys.contains("") && types.contains("");
  }

  /**
   * Returns whether a key of the store is among these; given a prefix, whether all keys with it
   * are.
   */
  public boolean hasKey(String keyOrPrefix) {
    return startsWithOneOf(keyOrPrefix, keys);
  }

  /** Returns whether an entity is among these. */
  public boolean hasEntity(String type, String id) {
    return startsWithOneOf(id, idsOf(type));
  }

  /**
   * Returns the part of the keys with a prefix that is among these, as prefixes: none begins with
   * another, and they are sorted by code point, as keys are.
   */
  public List<String> keysWithin(String prefix) {
    return within(prefix, keys);
  }

  /** Works like {@link #keysWithin} for the ids of a type. */
  public List<String> idsWithin(String type, String prefix) {
    return within(prefix, idsOf(type));
  }

  /** Returns the id prefixes of a type that are in scope. */
  private List<String> idsOf(String type) {
    List<String> prefixes = new ArrayList<>(types.size());
    for (String each : types) {
      if (each.isEmpty() || each.equals(type)) {
        return List.of("");
      }
      if (each.length() > type.length()
          && each.charAt(type.length()) == ':'
          && each.startsWith(type)) {
        prefixes.add(each.substring(type.length() + 1));
      } else if (each.startsWith(ANY_TYPE) && !type.startsWith(SYSTEM_TYPES)) {
        prefixes.add(each.substring(ANY_TYPE.length()));
      }
    }
    return prefixes;
  }

  private static boolean startsWithOneOf(String text, List<String> prefixes) {
    for (String each : prefixes) {
      if (text.startsWith(each)) {
        return true;
      }
    }
    return false;
  }

  private static List<String> within(String prefix, List<String> allowed) {
    if (startsWithOneOf(prefix, allowed)) {
      return List.of(prefix);
    }
    List<String> parts = new ArrayList<>();
    allowed.stream()
        .filter(each -> each.startsWith(prefix))
        .sorted(IdOrder.BY_CODE_POINT)
        .filter(each -> !startsWithOneOf(each, parts))
        .forEach(parts::add);
    return parts;
  }
}
