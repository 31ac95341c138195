import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.spi.ToolProvider;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;

/**
 * Checks that api.txt is closed: every type in a listed signature is listed or marked internal.
 * Also checks that the last release had what it records as removed, and that no listed record has
 * changed its components since then, unless its constructor is recorded so.
 *
 * <p>Arguments: api.txt, the current jars, and the jars of the release; jars are separated by ";".
 * It reads the output of javap, so it needs none of the jars' dependencies.
 */
final class ApiBoundary {
  private static final String INTERNAL = "internal ";
  private static final String REMOVED = "removed ";
  private static final Pattern OWN_TYPE =
      Pattern.compile("dev\\.converge(\\.[a-z]\\w*)*\\.[A-Z][\\w$]*");

  /** A class as javap prints it. */
  private record Type(String header, List<String> members) {
    boolean isPublic() {
      return header.startsWith("public ");
    }

    List<String> signatures() {
      List<String> all = new ArrayList<>(List.of(header));
      members.stream().filter(line -> line.matches("(public|protected) .*")).forEach(all::add);
      return all;
    }

    boolean hasMember(String name) {
      return members.stream().anyMatch(line -> line.matches(".*[ .]\\Q" + name + "\\E[(;].*"));
    }

    List<String> recordComponents() {
      return header.contains(" extends java.lang.Record")
          ? members.stream().filter(line -> line.matches("private final [^(]*")).toList()
          : List.of();
    }
  }

  private final Set<String> listed = new TreeSet<>();
  private final Set<String> internal = new TreeSet<>();
  private final Set<String> removed = new TreeSet<>();
  private final Set<String> problems = new TreeSet<>();

  public static void main(String[] args) throws IOException {
    ApiBoundary api = new ApiBoundary(Files.readAllLines(Path.of(args[0])));
    Map<String, Type> current = read(args[1]);
    api.checkEntries(current);
    api.checkSignatures(current);
    Map<String, Type> released = read(args[2]);
    api.checkRemovals(released);
    api.checkRecords(current, released);
    api.problems.forEach(problem -> System.err.println("api: " + problem));
    System.exit(api.problems.isEmpty() ? 0 : 1);
  }

  private ApiBoundary(List<String> lines) {
    for (String line : lines) {
      if (line.startsWith(INTERNAL)) {
        internal.add(line.substring(INTERNAL.length()));
      } else if (line.startsWith(REMOVED)) {
        removed.add(line.substring(REMOVED.length()));
      } else if (!line.isBlank() && !line.startsWith("#")) {
        listed.add(line);
      }
    }
  }

  private void checkEntries(Map<String, Type> types) {
    Set<String> unknown = new TreeSet<>(listed);
    unknown.addAll(internal);
    types.keySet().forEach(name -> unknown.removeAll(entriesFor(name)));
    unknown.forEach(
        entry -> problems.add(entry + " is in api.txt but in no jar; correct the line"));
  }

  private void checkSignatures(Map<String, Type> types) {
    Map<String, String> missing = new TreeMap<>();
    types.forEach(
        (name, type) -> {
          if (!isApi(name, types)) {
            return;
          }
          for (String signature : type.signatures()) {
            for (Matcher used = OWN_TYPE.matcher(signature); used.find(); ) {
              String other = used.group();
              if (isVisible(other, types) && !isIn(listed, other) && !isIn(internal, other)) {
                missing.putIfAbsent(outermost(other), name);
              }
            }
          }
        });
    missing.forEach(
        (type, user) ->
            problems.add(
                type
                    + " is in a signature of "
                    + user
                    + "; list it in api.txt, or mark it internal there"));
  }

  private void checkRemovals(Map<String, Type> released) {
    for (String entry : removed) {
      String[] parts = entry.split("[#(]");
      Type type = released.get(parts[0]);
      if (type == null || (parts.length > 1 && !type.hasMember(parts[1]))) {
        problems.add(entry + " is not in the last release; correct or delete its line in api.txt");
      }
    }
  }

  private boolean hasRemovedConstructor(String name) {
    String constructor = name + "#" + name.substring(name.lastIndexOf('.') + 1) + "(";
    return removed.stream().anyMatch(entry -> entry.startsWith(constructor));
  }

  private void checkRecords(Map<String, Type> current, Map<String, Type> released) {
    released.forEach(
        (name, old) -> {
          Type now = current.get(name);
          if (now != null
              && isApi(name, released)
              && !hasRemovedConstructor(name)
              && !now.recordComponents().equals(old.recordComponents())) {
            problems.add(
                "the record "
                    + name
                    + " has changed components since the last release; use a builder or a new"
                    + " type, or record its constructor as removed in api.txt");
          }
        });
  }

  private boolean isApi(String name, Map<String, Type> types) {
    boolean isListed = listed.contains(name) || (isIn(listed, name) && !isIn(internal, name));
    return isListed && isVisible(name, types);
  }

  private static boolean isVisible(String name, Map<String, Type> types) {
    Type type = types.get(name);
    int nested = name.lastIndexOf('$');
    return type != null
        && type.isPublic()
        && (nested < 0 || isVisible(name.substring(0, nested), types));
  }

  private static boolean isIn(Set<String> entries, String name) {
    return entriesFor(name).stream().anyMatch(entries::contains);
  }

  /** Returns the lines that cover a class: itself, its outermost class and its package. */
  private static List<String> entriesFor(String name) {
    return List.of(name, outermost(name), name.substring(0, name.lastIndexOf('.')));
  }

  private static String outermost(String name) {
    return name.replaceFirst("\\$.*", "");
  }

  private static Map<String, Type> read(String jars) throws IOException {
    List<String> arguments = new ArrayList<>(List.of("-private", "-cp", jars.replace(';', ':')));
    for (String jar : jars.split(";")) {
      try (ZipFile zip = new ZipFile(jar)) {
        zip.stream()
            .map(ZipEntry::getName)
            .filter(entry -> entry.matches("dev/[\\w/$]*\\.class"))
            .forEach(entry -> arguments.add(entry.replace(".class", "")));
      }
    }
    StringWriter output = new StringWriter();
    ToolProvider javap = ToolProvider.findFirst("javap").orElseThrow();
    PrintWriter errors = new PrintWriter(System.err, true);
    if (javap.run(new PrintWriter(output), errors, arguments.toArray(String[]::new)) != 0) {
      throw new IOException("javap cannot read " + jars);
    }
    Map<String, Type> types = new TreeMap<>();
    List<String> members = new ArrayList<>();
    for (String line : output.toString().lines().toList()) {
      Matcher name = OWN_TYPE.matcher(line);
      if (line.endsWith("{") && name.find()) {
        members = new ArrayList<>();
        types.put(name.group(), new Type(line, members));
      } else if (line.startsWith("  ")) {
        members.add(line.strip());
      }
    }
    return types;
  }
}
