package dev.converge.node.http;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The JavaScript client as a node serves it. {@code index.js} contains all modules that it imports
 * statically, because one file compresses a quarter better than its parts and takes one request.
 * Optional modules import from that file.
 *
 * <p>The sources must therefore have distinct top-level names, and no renamed imports.
 */
final class ClientModules {
  private static final String ENTRY = "index.js";

  private static final Pattern IMPORT =
      Pattern.compile("(?m)^(?:import|export) \\{[^}]*\\} from '\\./([\\w-]+\\.js)';\\n");

  private ClientModules() {}

  /** Built at the first request, as most nodes never get one. */
  private static final class Bundle {
    static final Set<String> PARTS = new HashSet<>();
    static final String TEXT = Scripts.compact(withImports(ENTRY));

    private static String withImports(String name) {
      if (!PARTS.add(name)) {
        return "";
      }
      Matcher imports = IMPORT.matcher(source(name).orElseThrow());
      StringBuilder text = new StringBuilder();
      while (imports.find()) {
        text.append(withImports(imports.group(1)));
      }
      return text.append(imports.replaceAll("")).toString();
    }
  }

  /** Returns a module's bytes, or nothing if the client has no such file. */
  static Optional<byte[]> read(String name) {
    Optional<String> text =
        name.equals(ENTRY)
            ? Optional.of(Bundle.TEXT)
            : source(name).map(ClientModules::importingFromBundle).map(Scripts::compact);
    return text.map(it -> it.getBytes(UTF_8));
  }

  private static String importingFromBundle(String module) {
    return IMPORT
        .matcher(module)
        .replaceAll(
            found ->
                Matcher.quoteReplacement(
                    Bundle.PARTS.contains(found.group(1))
                        ? found.group().replace(found.group(1), ENTRY)
                        : found.group()));
  }

  private static Optional<String> source(String name) {
    return StaticFiles.resource("edge/client/" + name)
        .map(bytes -> new String(bytes, UTF_8).replace("\r\n", "\n"));
  }
}
