package dev.converge.node.config.internal;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigList;
import com.typesafe.config.ConfigObject;
import com.typesafe.config.ConfigOrigin;
import com.typesafe.config.ConfigRenderOptions;
import com.typesafe.config.ConfigUtil;
import com.typesafe.config.ConfigValue;
import com.typesafe.config.ConfigValueFactory;
import com.typesafe.config.ConfigValueType;
import dev.converge.crdt.internal.ConfiguredPath;
import dev.converge.node.config.Problem;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * One object of a configuration, read key by key. A reader never throws: it notes a {@link Problem}
 * and answers a stand-in, so that one pass finds all problems. {@link #finish} notes the keys that
 * nobody asked for. Single-threaded.
 */
public final class Section {
  /** The keys whose values never appear in messages. A URL may have a password in it. */
  private static final Set<String> SECRET = Set.of("secret", "previous-secret", "password", "url");

  private final ConfigObject object;
  private final String path;
  private final List<Problem> problems;
  private final List<Problem> warnings;
  private final Map<String, Section> children = new HashMap<>();
  private final Map<String, List<Section>> lists = new HashMap<>();
  private final Set<String> known = new LinkedHashSet<>();
  private final Set<String> removed = new HashSet<>();

  /** Creates the section {@code converge}. */
  public Section(ConfigObject converge) {
    this(converge, "converge", new ArrayList<>(), new ArrayList<>());
  }

  private Section(
      ConfigObject object, String path, List<Problem> problems, List<Problem> warnings) {
    this.object = object;
    this.path = path;
    this.problems = problems;
    this.warnings = warnings;
  }

  /** Returns the problems found so far in the entire configuration. */
  public List<Problem> problems() {
    return List.copyOf(problems);
  }

  /** Returns the warnings found so far in the entire configuration. */
  public List<Problem> warnings() {
    return List.copyOf(warnings);
  }

  /**
   * Returns the object under {@code key}; an empty one where it is absent or something else. All
   * its readers get the same instance, so that {@link #finish} knows the keys of each.
   */
  public Section section(String key) {
    return children.computeIfAbsent(
        key,
        _ -> sectionOf(Objects.<ConfigValue>requireNonNullElse(value(key), emptyHere()), at(key)));
  }

  /** Returns the objects of the list under {@code key}. */
  public List<Section> sections(String key) {
    return lists.computeIfAbsent(key, this::elements);
  }

  private List<Section> elements(String key) {
    ConfigValue value = value(key);
    List<Section> sections = new ArrayList<>();
    if (value instanceof ConfigList list) {
      for (int i = 0; i < list.size(); i++) {
        sections.add(sectionOf(list.get(i), at(key) + "[" + i + "]"));
      }
    } else if (value != null) {
      problem(key, "must be a list of objects, not " + shown(key, value));
    }
    return sections;
  }

  private Section sectionOf(ConfigValue value, String where) {
    if (value instanceof ConfigObject child) {
      return new Section(child, where, problems, warnings);
    }
    problems.add(
        new Problem(where, origin(value.origin()), "must be an object, not " + shown(value)));
    return new Section(ConfigValueFactory.fromMap(Map.of()), where, new ArrayList<>(), warnings);
  }

  /** Returns the keys of this object, for objects whose keys are names; each counts as known. */
  public Set<String> names() {
    known.addAll(object.keySet());
    return object.keySet().stream()
        .sorted()
        .collect(java.util.stream.Collectors.toCollection(LinkedHashSet::new));
  }

  /** Reads a text that {@code allowed} accepts. */
  public String text(String key, Predicate<String> allowed, String description, String standIn) {
    return scalar(
        key,
        description,
        standIn,
        config -> {
          String text = config.getString(ConfigUtil.joinPath(key));
          return allowed.test(text) ? text : null;
        });
  }

  /** Reads a list of texts that {@code allowed} accepts; one text alone is a list of one. */
  public List<String> texts(String key, Predicate<String> allowed, String description) {
    ConfigValue value = value(key);
    List<?> said =
        value instanceof ConfigList list
            ? list.unwrapped()
            : value == null ? List.of() : List.of(value.unwrapped());
    List<String> texts = new ArrayList<>();
    for (Object each : said) {
      if (each instanceof String text && allowed.test(text)) {
        texts.add(text);
      } else {
        problem(key, description + ", not " + shown(key, ConfigValueFactory.fromAnyRef(each)));
      }
    }
    return texts;
  }

  /** Reads a port number. */
  public int port(String key) {
    return number(key, 1, 65_535, "must be a port from 1 to 65535");
  }

  /** Reads a whole number within bounds. */
  public int number(String key, int least, int most, String description) {
    return scalar(
        key,
        description,
        least,
        config -> {
          double number = config.getDouble(ConfigUtil.joinPath(key));
          return number >= least && number <= most && number == Math.rint(number)
              ? (int) number
              : null;
        });
  }

  /** Reads a number of bytes with or without a unit, within bounds. */
  public long bytes(String key, long least, long most, String description) {
    return scalar(
        key,
        description,
        least,
        config -> {
          long bytes = config.getBytes(ConfigUtil.joinPath(key));
          return bytes >= least && bytes <= most ? bytes : null;
        });
  }

  /** Reads a duration within bounds. Except for zero, it needs a unit. */
  public Duration duration(String key, Duration least, Duration most, String description) {
    if (lacksUnit(key)) {
      problem(key, "has no unit; add ms, s, m (minutes), h or d");
      return least;
    }
    return boundedDuration(key, least, most, description);
  }

  /**
   * Reads the time after which data is deleted.
   *
   * @param plausible a shorter time may not have the unit {@code m}, which people also write for
   *     months
   */
  public Duration lifetime(
      String key, Duration least, Duration plausible, Duration most, String description) {
    Duration time = duration(key, least, most, description);
    ConfigValue value = value(key);
    String text = value == null ? "" : String.valueOf(value.unwrapped()).strip();
    if (!time.isZero() && time.compareTo(plausible) < 0 && text.matches("[0-9.]+\\s*m")) {
      problem(
          key,
          "would delete data after %s minutes, because m means minutes; write %sinutes, or days for months, as in 180d"
              .formatted(time.toMinutes(), text));
    }
    return time;
  }

  private boolean lacksUnit(String key) {
    ConfigValue value = value(key);
    if (value == null) {
      return false;
    }
    // A Duration that a program puts into a Config becomes a number without a line.
    boolean isFromProgram =
        value.valueType() == ConfigValueType.NUMBER && value.origin().lineNumber() < 0;
    String text = String.valueOf(value.unwrapped()).strip();
    return !isFromProgram && text.matches("[0-9.]+([eE][0-9]+)?") && !text.matches("[0.]+");
  }

  private Duration boundedDuration(String key, Duration least, Duration most, String description) {
    return scalar(
        key,
        description,
        least,
        config -> {
          Duration duration = config.getDuration(ConfigUtil.joinPath(key));
          boolean ok = duration.compareTo(least) >= 0 && duration.compareTo(most) <= 0;
          return ok ? duration : null;
        });
  }

  /** Reads an on/off setting. */
  public boolean flag(String key) {
    return scalar(
        key, "must be on or off", false, config -> config.getBoolean(ConfigUtil.joinPath(key)));
  }

  /** Reads one of the constants, written in lower case with hyphens; the first is the default. */
  public <E extends Enum<E>> E choice(String key, E[] constants) {
    if (value(key) == null) {
      return constants[0];
    }
    StringBuilder names = new StringBuilder();
    for (E constant : constants) {
      names.append(names.length() == 0 ? "" : ", ").append(written(constant));
    }
    return scalar(
        key,
        "must be one of " + names,
        constants[0],
        config -> {
          String text = config.getString(ConfigUtil.joinPath(key));
          for (E constant : constants) {
            if (written(constant).equals(text)) {
              return constant;
            }
          }
          return null;
        });
  }

  private static String written(Enum<?> constant) {
    return constant.name().toLowerCase(java.util.Locale.ROOT).replace('_', '-');
  }

  private <T> T scalar(
      String key, String description, T standIn, Function<Config, @Nullable T> read) {
    ConfigValue value = value(key);
    if (value == null) {
      problem(key, "is missing; it " + description);
      return standIn;
    }
    boolean composite =
        value.valueType() == ConfigValueType.OBJECT || value.valueType() == ConfigValueType.LIST;
    if (!composite) {
      try {
        T result = read.apply(object.toConfig());
        if (result != null) {
          return result;
        }
      } catch (ConfigException e) {
        // Of the wrong type or unit: the same answer as a value out of range.
      }
    }
    problem(key, description + ", not " + shown(key, value));
    return standIn;
  }

  /** Reads the path of a folder. */
  public Path folder(String key) {
    return path(key, "must be a directory path");
  }

  /** Reads a path. */
  public Path path(String key, String description) {
    String characters = System.getProperty("sun.jnu.encoding", "UTF-8");
    ConfigValue value = value(key);
    String said = value == null ? "" : String.valueOf(value.unwrapped());
    String rule = description;
    if (said.chars().anyMatch(Character::isISOControl)) { // as in "C:\temp"
      rule += " with forward slashes (a backslash starts an escape sequence)";
    } else if (!characters.equals("UTF-8") && said.chars().anyMatch(c -> c > 127)) {
      rule +=
          " in the encoding of the locale, "
              + characters
              + " (set LC_ALL=C.UTF-8 to allow all characters)";
    }
    return ConfiguredPath.resolve(null, text(key, Section::isPath, rule, "invalid")).toPath();
  }

  private static boolean isPath(String text) {
    try {
      return !text.isBlank() && !Path.of(text).toString().isEmpty();
    } catch (InvalidPathException e) {
      return false;
    }
  }

  /** Returns whether {@code key} is there; it counts as known from now on. */
  public boolean has(String key) {
    return value(key) != null;
  }

  /** Returns whether {@code key} has this string as its value. */
  boolean is(String key, String expected) {
    ConfigValue value = value(key);
    return value != null && expected.equals(value.unwrapped());
  }

  /** Returns the value of {@code key} as a string, without validating it; empty if it is absent. */
  String unchecked(String key) {
    ConfigValue value = value(key);
    return value == null ? "" : String.valueOf(value.unwrapped());
  }

  /** Returns whether {@code key} has the value off. */
  public boolean isOff(String key) {
    ConfigValue value = value(key);
    return value != null && String.valueOf(value.unwrapped()).matches("off|false");
  }

  /** Returns the object under {@code key} as JSON; empty if it is absent or something else. */
  Optional<String> json(String key) {
    return value(key) instanceof ConfigObject child
        ? Optional.of(child.render(ConfigRenderOptions.concise()))
        : Optional.empty();
  }

  private @Nullable ConfigValue value(String key) {
    known.add(key);
    ConfigValue value = object.get(key);
    return value == null || value.valueType() == ConfigValueType.NULL ? null : value;
  }

  /** Notes a problem with {@code key}, which may be absent. */
  public void problem(String key, String what) {
    problems.add(finding(key, what));
  }

  /**
   * Notes a problem if a setting that no longer exists is present.
   *
   * @param setting a key, or a path into a section that was removed with it
   */
  public void removed(String setting, String reason) {
    String key = ConfigUtil.splitPath(setting).getFirst();
    removed.add(key);
    if (object.containsKey(key)) {
      problem(key, "was removed, because %s; delete %s.%s".formatted(reason, path, setting));
    }
  }

  /** Notes a value that is valid, but probably not what was meant. */
  public void warning(String key, String what) {
    warnings.add(finding(key, what));
  }

  private Problem finding(String key, String what) {
    return new Problem(at(key), where(key), what);
  }

  /** Returns the file and line of {@code key}, or of this object if it is absent. */
  String where(String key) {
    ConfigValue value = object.get(key);
    return origin(value == null ? object.origin() : value.origin());
  }

  /** Notes the keys that nobody asked for, each with the known key that it may have meant. */
  public void finish() {
    for (String key : object.keySet()) {
      if (!known.contains(key) && !removed.contains(key)) {
        String near = Spelling.nearest(key, known);
        problem(
            key,
            "is not a known key; "
                + (near == null
                    ? "valid keys: " + String.join(", ", known)
                    : "did you mean " + at(near) + "?"));
      }
    }
  }

  private ConfigObject emptyHere() {
    return ConfigValueFactory.fromMap(Map.of(), object.origin().description())
        .withOrigin(object.origin());
  }

  public String at(String key) {
    return path + "." + ConfigUtil.joinPath(key);
  }

  private static String shown(String key, ConfigValue value) {
    return SECRET.contains(key) ? "the configured value (redacted)" : shown(value);
  }

  private static String shown(ConfigValue value) {
    String text = value.render(ConfigRenderOptions.concise());
    return text.length() <= 80 ? text : text.substring(0, 77) + "...";
  }

  /** Formats file and line, without the path when the parser gives a URL. */
  public static String origin(ConfigOrigin origin) {
    String name = origin.filename() != null ? origin.filename() : origin.description();
    return origin.filename() != null && origin.lineNumber() > 0
        ? name + ":" + origin.lineNumber()
        : name;
  }
}
