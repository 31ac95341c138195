package dev.converge.node.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/**
 * Checks that the resource {@code edge-checklist.md} has all rows and names only existing tests.
 */
class EdgeChecklistTest {
  private static final Path ROOT = Path.of("../..");
  private static final Path CHECKLIST =
      Path.of("src/test/resources/dev/converge/node/architecture/edge-checklist.md");
  private static final Pattern ROW = Pattern.compile("(?m)^\\| ([A-F]\\d+) \\|(.*)\\|(.*)\\|$");
  private static final Pattern NAME = Pattern.compile("`([^`#]+)#?([^`]*)`");
  private static final Map<String, Integer> ROWS =
      Map.of("A", 91, "B", 39, "C", 35, "D", 18, "E", 6, "F", 14);

  private static List<MatchResult> rows() throws IOException {
    return ROW.matcher(Files.readString(CHECKLIST)).results().toList();
  }

  @Test
  void eachRowIsThereAndHasATestOrAReason() throws IOException {
    List<String> all = new ArrayList<>();
    ROWS.forEach(
        (group, count) -> IntStream.rangeClosed(1, count).forEach(n -> all.add(group + n)));
    assertThat(rows()).extracting(row -> row.group(1)).containsExactlyInAnyOrderElementsOf(all);
    assertThat(rows())
        .filteredOn(row -> !NAME.matcher(row.group(3)).find())
        .extracting(row -> row.group(2))
        .allMatch(text -> text.contains("**Left out:** ") || text.contains("**Prose:** "));
  }

  @Test
  void eachNamedTestExists() throws IOException {
    Map<String, Path> files = files();
    List<String> missing = new ArrayList<>();
    for (MatchResult row : rows()) {
      for (MatchResult name : NAME.matcher(row.group(3)).results().toList()) {
        String file = name.group(1).contains(".") ? name.group(1) : name.group(1) + ".java";
        Path path = files.get(file);
        if (path == null
            || !declaration(file, name.group(2)).matcher(Files.readString(path)).find()) {
          missing.add(row.group(1) + " " + name.group());
        }
      }
    }
    assertThat(missing).as("named in edge-checklist.md, but not found").isEmpty();
  }

  private static Pattern declaration(String file, String test) {
    String name = Pattern.quote(test.replace("*", "")) + (test.endsWith("*") ? "\\w*" : "");
    if (file.endsWith(".java")) {
      return Pattern.compile(
          test.isEmpty() ? "@(Parameterized)?Test" : "(void|Test>)\\s+" + name + "\\(");
    }
    return Pattern.compile(
        file.endsWith(".json") ? "\"name\": ?\"" + name + "\"" : "test\\(." + name);
  }

  private static Map<String, Path> files() throws IOException {
    Set<String> skipped = Set.of(".git", "data", "main", "node_modules", "target");
    Map<String, Path> files = new HashMap<>();
    Files.walkFileTree(
        ROOT,
        new SimpleFileVisitor<>() {
          @Override
          public FileVisitResult preVisitDirectory(Path folder, BasicFileAttributes attributes) {
            return skipped.contains(folder.toFile().getName())
                ? FileVisitResult.SKIP_SUBTREE
                : FileVisitResult.CONTINUE;
          }

          @Override
          public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) {
            files.put(file.toFile().getName(), file);
            return FileVisitResult.CONTINUE;
          }
        });
    return files;
  }
}
