package dev.converge.node.config.internal;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigIncludeContext;
import com.typesafe.config.ConfigIncluder;
import com.typesafe.config.ConfigIncluderFile;
import com.typesafe.config.ConfigObject;
import com.typesafe.config.ConfigParseOptions;
import com.typesafe.config.ConfigParseable;
import com.typesafe.config.ConfigRenderOptions;
import com.typesafe.config.ConfigSyntax;
import dev.converge.node.config.Problem;
import java.io.File;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Parses configuration files, and what they include, as the UTF-8 that they have to be. The parser
 * itself takes any bytes, and puts U+FFFD for those that it cannot read: a node would find an empty
 * data folder under such a name, and begin anew.
 *
 * @param parser what includes files once they are looked at; the parser sets it itself
 * @param faults collects the first invalid byte of each file
 */
public record Utf8Files(@Nullable ConfigIncluder parser, List<Problem> faults)
    implements ConfigIncluder, ConfigIncluderFile {
  private static final List<String> ENDINGS = List.of("", ".conf", ".json", ".properties");
  private static final String BYTE_ORDER_MARK = "\uFEFF";
  private static final String REPLACEMENT = "\uFFFD";

  /**
   * Parses a configuration file. Invalid bytes in comments are harmless, and cause a warning.
   *
   * @throws ConfigException if it, or one that it includes, is not UTF-8 or not understood
   */
  public static Config parse(Path file, Consumer<Problem> warnings) throws IOException {
    Utf8Files files = new Utf8Files(null, new ArrayList<>());
    Config config = files.read(file);
    if (!files.faults.isEmpty()
        && config.root().render(ConfigRenderOptions.concise()).contains(REPLACEMENT)) {
      Problem first = files.faults.get(0);
      throw new ConfigException.Generic(first.where() + " " + first.what());
    }
    files.faults.stream().distinct().forEach(warnings);
    return config;
  }

  /** Reads a file with a secret, which a redirection in Windows PowerShell writes as UTF-16. */
  public static String readSecret(Path file) throws IOException {
    byte[] bytes = Files.readAllBytes(file);
    boolean isUtf16 = bytes.length > 1 && (bytes[0] & 0xFE) == 0xFE;
    return new String(bytes, isUtf16 ? StandardCharsets.UTF_16 : StandardCharsets.UTF_8)
        .replace(BYTE_ORDER_MARK, "");
  }

  private Config read(Path file) throws IOException {
    ConfigParseOptions options =
        ConfigParseOptions.defaults().setAllowMissing(false).setIncluder(this);
    String text = text(file);
    // Elsewhere the parser skips the mark; here it would be part of the first key.
    return text.startsWith(BYTE_ORDER_MARK) && file.toString().endsWith(".properties")
        ? ConfigFactory.parseString(
            text.substring(1),
            options.setSyntax(ConfigSyntax.PROPERTIES).setOriginDescription(file.toString()))
        : ConfigFactory.parseFile(withDirectory(file).toFile(), options);
  }

  /** The parser looks for includes next to a file only if its path names a directory. */
  private static Path withDirectory(Path file) {
    return file.getParent() == null ? Path.of(".").resolve(file) : file;
  }

  private String text(Path file) throws IOException {
    byte[] bytes = Files.readAllBytes(file);
    if (bytes.length > 1 && (bytes[0] == 0 || bytes[1] == 0 || (bytes[0] & 0xFE) == 0xFE)) {
      throw new ConfigException.Generic(file + " is UTF-16; save it as UTF-8");
    }
    ByteBuffer in = ByteBuffer.wrap(bytes);
    CharBuffer text = CharBuffer.allocate(bytes.length);
    if (StandardCharsets.UTF_8.newDecoder().decode(in, text, true).isError()) {
      long line = 1 + text.flip().chars().filter(c -> c == '\n').count();
      String what =
          String.format(
              Locale.ROOT,
              "contains the byte 0x%02X, which is not UTF-8; save the file as UTF-8",
              bytes[in.position()]);
      faults.add(new Problem("a comment", file + ":" + line, what));
    }
    String decoded = new String(bytes, StandardCharsets.UTF_8);
    if (!file.toString().endsWith(".properties") && isMisreadAsOneLine(decoded)) {
      throw new ConfigException.Generic(
          file + " ends its lines with CR alone; save it with LF or CRLF line ends");
    }
    return decoded;
  }

  /** The parser takes CR for a space, so a comment would hide the rest of the file. */
  private static boolean isMisreadAsOneLine(String text) {
    if (text.strip().indexOf('\n') >= 0 || text.strip().indexOf('\r') < 0) {
      return false;
    }
    // Includes are relative to the file, and are checked on their own.
    String own = text.replaceAll("\\binclude\\s+required\\(([^\r]*)\\)", "include $1");
    try {
      return !ConfigFactory.parseString(own)
          .equals(ConfigFactory.parseString(own.replace('\r', '\n')));
    } catch (ConfigException e) {
      return true;
    }
  }

  @Override
  public ConfigIncluder withFallback(ConfigIncluder fallback) {
    return new Utf8Files(fallback, faults);
  }

  @Override
  public ConfigObject include(ConfigIncludeContext context, String what) {
    for (String ending : ENDINGS) {
      ConfigParseable found = context.relativeTo(what + ending);
      if (found != null && found.origin().filename() != null) {
        check(new File(found.origin().filename()));
      }
    }
    return Objects.requireNonNull(parser).include(context, what);
  }

  @Override
  public ConfigObject includeFile(ConfigIncludeContext context, File what) {
    check(what);
    return ((ConfigIncluderFile) Objects.requireNonNull(parser)).includeFile(context, what);
  }

  private void check(File file) {
    if (file.isFile()) {
      try {
        if (text(file.toPath()).startsWith(BYTE_ORDER_MARK)
            && file.getName().endsWith(".properties")) {
          throw new ConfigException.Generic(
              file + " begins with a byte order mark; save it without one");
        }
      } catch (IOException e) {
        throw new ConfigException.Generic(file + " cannot be read: " + e.getMessage(), e);
      }
    }
  }
}
