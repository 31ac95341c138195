package dev.converge.node.architecture;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.commonmark.Extension;
import org.commonmark.ext.gfm.tables.TablesExtension;
import org.commonmark.ext.heading.anchor.HeadingAnchorExtension;
import org.commonmark.parser.Parser;
import org.commonmark.renderer.html.HtmlRenderer;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** Checks the links and vocabulary of the repository's Markdown files. */
class ManualTest {
  private static final Path ROOT = Path.of("../..").toAbsolutePath().normalize();
  private static final Path DOCS = ROOT.resolve("docs");
  private static final Path INDEX = DOCS.resolve("README.md");
  private static final Set<String> SKIPPED_DIRECTORIES =
      Set.of(".git", ".idea", "data", "node_modules", "target");

  private static final Pattern LINK = Pattern.compile(" (?:href|src)=\"([^\"]*)\"");
  private static final Pattern URL = Pattern.compile("^[a-z]+:");
  private static final Pattern CODE = Pattern.compile("(?s)<code\\b.*?</code>|<!--.*?-->");
  private static final Pattern WHITESPACE = Pattern.compile("\\s+");

  /** A page as a repository path, as a node's URL, or in a string of the console's scripts. */
  private static final Pattern CITATION =
      Pattern.compile(
          "docs/[\\w-]+\\.md(?:#[\\w-]+)?"
              + "|/manual/[\\w-]+\\.html(?:#[\\w-]+)?"
              + "|'[\\w-]+\\.html#[\\w-]+");

  /** CONTRIBUTING.md lists the standard terms. */
  private static final Pattern NONSTANDARD_PHRASE =
      Pattern.compile(
          "(?i)\\b(?:who asks|by chance|under way|ready-made|for good|thin links?|anew"
              + "|pass(?:es|ed)? over|usual value)\\b");

  private static final List<Path> FILES = new ArrayList<>();

  /** Each Markdown file as HTML. The extension derives the same heading ids as GitHub. */
  private static final Map<Path, String> HTML = new TreeMap<>();

  @BeforeAll
  static void readTheRepository() throws IOException {
    Files.walkFileTree(
        ROOT,
        new SimpleFileVisitor<>() {
          @Override
          public FileVisitResult preVisitDirectory(Path directory, BasicFileAttributes attributes) {
            return !directory.equals(ROOT)
                    && SKIPPED_DIRECTORIES.contains(directory.toFile().getName())
                ? FileVisitResult.SKIP_SUBTREE
                : FileVisitResult.CONTINUE;
          }

          @Override
          public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) {
            if (attributes.isRegularFile()) {
              FILES.add(file);
            }
            return FileVisitResult.CONTINUE;
          }
        });
    List<Extension> extensions = List.of(TablesExtension.create(), HeadingAnchorExtension.create());
    Parser parser = Parser.builder().extensions(extensions).build();
    HtmlRenderer renderer =
        HtmlRenderer.builder()
            .extensions(extensions)
            // CommonMark lowers the case of anchors in the default locale, where I may become ı.
            .attributeProviderFactory(context ->
                (node, tag, attributes) ->
                    attributes.computeIfPresent("id", (name, id) -> id.replace('ı', 'i')))
            .build();
    for (Path file : FILES) {
      if (file.toString().endsWith(".md")) {
        HTML.put(file, renderer.render(parser.parse(Files.readString(file))));
      }
    }
    assertThat(HTML.keySet()).contains(INDEX, ROOT.resolve("README.md"));
  }

  @Test
  void everyRelativeLinkResolves() {
    List<String> broken = new ArrayList<>();
    for (Path file : HTML.keySet()) {
      for (String link : relativeLinks(file)) {
        if (!resolves(file, link)) {
          broken.add(ROOT.relativize(file) + ": " + link);
        }
      }
    }
    assertThat(broken).isEmpty();
  }

  @Test
  void everyPageCitedInSourcesConfigurationAndScriptsExists() throws IOException {
    List<String> broken = new ArrayList<>();
    int count = 0;
    for (Path file : FILES) {
      String name = ROOT.relativize(file).toString().replace('\\', '/');
      if (name.contains("/src/test/") && !HTML.containsKey(file)) {
        continue; // Tests request missing pages on purpose.
      }
      // This charset also decodes binary files.
      for (String citation : found(CITATION, 0, Files.readString(file, ISO_8859_1))) {
        count++;
        String link = citation.replaceFirst("^(?:docs/|/manual/|')", "").replace(".html", ".md");
        if (!resolves(INDEX, link)) {
          broken.add(name + ": " + citation);
        }
      }
    }
    assertThat(count).isPositive();
    assertThat(broken).isEmpty();
  }

  @Test
  void proseUsesStandardTerms() {
    List<String> phrases = new ArrayList<>();
    HTML.forEach((file, html) -> {
      String prose = WHITESPACE.matcher(CODE.matcher(html).replaceAll("#")).replaceAll(" ");
      for (String phrase : found(NONSTANDARD_PHRASE, 0, prose)) {
        phrases.add(ROOT.relativize(file) + ": " + phrase);
      }
    });
    assertThat(phrases).isEmpty();
  }

  @Test
  void theIndexLinksEveryPage() {
    List<String> pages =
        pages().stream()
            .filter(page -> !page.equals(INDEX))
            .map(page -> DOCS.relativize(page).toString())
            .toList();
    assertThat(relativeLinks(INDEX)).containsAll(pages);
  }

  private static List<Path> pages() {
    return HTML.keySet().stream().filter(file -> file.startsWith(DOCS)).toList();
  }

  private static List<String> relativeLinks(Path file) {
    return found(LINK, 1, HTML.getOrDefault(file, "")).stream()
        .filter(link -> !URL.matcher(link).find())
        .toList();
  }

  /** Returns whether the link's file exists and, if the link has an anchor, has that heading. */
  private static boolean resolves(Path from, String link) {
    int hash = link.indexOf('#');
    String path = hash < 0 ? link : link.substring(0, hash);
    Path target = path.isEmpty() ? from : from.resolveSibling(path).normalize();
    return hash < 0
        ? Files.exists(target)
        : HTML.getOrDefault(target, "").contains(" id=\"" + link.substring(hash + 1) + "\"");
  }

  private static List<String> found(Pattern pattern, int group, String text) {
    return pattern.matcher(text).results().map(match -> match.group(group)).toList();
  }
}
