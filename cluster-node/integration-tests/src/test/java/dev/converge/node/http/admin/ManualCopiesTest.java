package dev.converge.node.http.admin;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.converge.node.http.StaticFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The rendering of the manual that the node serves and the archive contains. */
class ManualCopiesTest {
  private static final Path DOCS = Path.of("../../docs");
  private static final Pattern LINK =
      Pattern.compile("<\\w+ [^>]*?(?:href|src)=\"(?![a-z]+:)([^\"#]*)(?:#([^\"]*))?\"");

  private static String render(String page, Map<String, String> files) {
    Manual manual =
        new Manual(name -> Optional.ofNullable(files.get(name)).map(text -> text.getBytes(UTF_8)));
    return new String(manual.file(page).orElseThrow(), UTF_8);
  }

  @Test
  void everyLinkAndPictureOfTheArchivesCopyResolves(@TempDir Path copy) throws IOException {
    ManualExport.main(new String[] {DOCS.toString(), copy.toString()});

    List<String> broken = new ArrayList<>();
    try (Stream<Path> files = Files.list(copy)) {
      for (Path page : files.filter(file -> file.toString().endsWith(".html")).toList()) {
        for (var link : LINK.matcher(Files.readString(page)).results().toList()) {
          Path target = link.group(1).isEmpty() ? page : copy.resolve(link.group(1));
          if (!Files.isRegularFile(target)
              || (link.group(2) != null
                  && !Files.readString(target).contains(" id=\"" + link.group(2) + "\""))) {
            broken.add(page.getFileName() + ": " + link.group());
          }
        }
        assertThat(Files.readString(page)).as("%s", page).doesNotContain("language-mermaid");
      }
    }
    assertThat(broken).as("a new picture must be listed in cluster-node/http/pom.xml").isEmpty();
    assertThat(copy.resolve("CHANGELOG.html")).exists();
    assertThat(copy.resolve("console.png")).exists();
  }

  @Test
  void everyRedirectLeadsFromARemovedPageToAFile() throws IOException {
    assertThat(StaticFiles.resource("manual/redirects.txt")).isPresent();
    Manual.redirects(Files.readString(DOCS.resolve("redirects.txt")))
        .forEach((old, target) -> {
          assertThat(old).matches("[\\w-]+\\.md");
          assertThat(DOCS.resolve(old)).doesNotExist();
          assertThat(DOCS.resolve(target.replaceFirst("#.*", ""))).isRegularFile();
        });
  }

  @Test
  void aLinkOutOfTheManualNamesItsFile() {
    String page =
        "[the design](../edge/DESIGN.md#sync), [`Hall.java`](../examples/Hall.java), [b](b.md#c)";
    assertThat(render("a.html", Map.of("a.md", page, "b.md", "")))
        .contains(
            "the design (<code>edge/DESIGN.md</code> in the source repository), ",
            "<code>Hall.java</code> (in <code>examples</code> in the source repository), ",
            "<a href=\"b.html#c\">b</a>");
  }

  @Test
  void aMergedPageLeadsToItsSuccessor() {
    Map<String, String> files =
        Map.of("b.md", "", "redirects.txt", "# comment\n\na.md b.md#c\nd.md ../edge/FORMATS.md\n");
    assertThat(render("a.html", files)).contains("content=\"0; url=b.html#c\"");
    assertThat(render("d.html", files)).contains("edge/FORMATS.md").doesNotContain("refresh");
  }

  @Test
  void aDiagramBecomesAListOfItsArrows() {
    String page =
        """
        ```mermaid
        flowchart LR
          command -- onCommand --> event[New event]
          peers <--> journal
        ```
        ```mermaid
        sequenceDiagram
          Note over A,B: network partition
          A->>B: booking
          A->>A: book
        ```
        """;
    assertThat(render("a.html", Map.of("a.md", page)))
        .contains(
            "<li>command → New event: onCommand</li>\n<li>peers ↔ journal</li>",
            "<li>A, B: network partition</li>\n<li>A → B: booking</li>\n<li>A: book</li>");
  }
}
