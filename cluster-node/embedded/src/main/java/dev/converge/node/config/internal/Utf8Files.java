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
import com.typesafe.config.ConfigSyntax;
import java.io.File;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Parses configuration files, and what they include, as the UTF-8 that they have to be. The parser
 * itself takes any bytes, and puts U+FFFD for those that it cannot read: a node would find an empty
 * data folder under such a name, and begin anew.
 *
 * @param parser what includes files once they are looked at; the parser sets it itself
 */
public record Utf8Files(@Nullable ConfigIncluder parser)
    implements ConfigIncluder, ConfigIncluderFile {
  private static final List<String> ENDINGS = List.of("", ".conf", ".json", ".properties");
  private static final String BYTE_ORDER_MARK = "\uFEFF";

  /**
   * Reads a file as UTF-8, without its byte order marks, of which joined files have several.
   *
   * @throws IOException naming the file and the line, if it has another encoding
   */
  public static String readSecret(Path file) throws IOException {
    return decode(file).replace(BYTE_ORDER_MARK, "");
  }

  /**
   * Parses a configuration file.
   *
   * @throws ConfigException if it, or one that it includes, is not understood
   * @throws IOException if it cannot be read as UTF-8
   */
  public static Config parse(Path file) throws IOException {
    ConfigParseOptions options =
        ConfigParseOptions.defaults().setAllowMissing(false).setIncluder(new Utf8Files(null));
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

  private static String decode(Path file) throws IOException {
    ByteBuffer bytes = ByteBuffer.wrap(Files.readAllBytes(file));
    CharBuffer buffer = CharBuffer.allocate(bytes.remaining());
    boolean isInvalid = StandardCharsets.UTF_8.newDecoder().decode(bytes, buffer, true).isError();
    String text = buffer.flip().toString();
    // Zero bytes are valid UTF-8, but occur only in text of another encoding.
    int end = text.indexOf(0) < 0 ? text.length() : text.indexOf(0);
    if (isInvalid || end < text.length()) {
      long line = 1 + text.chars().limit(end).filter(c -> c == '\n').count();
      throw new IOException(file + ":" + line + " is not UTF-8; save the file as UTF-8");
    }
    return text;
  }

  private static String text(Path file) throws IOException {
    String decoded = decode(file);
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
    return new Utf8Files(fallback);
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

  private static void check(File file) {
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
