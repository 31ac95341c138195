package dev.converge.node.http.admin;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.converge.node.http.StaticFiles;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.commonmark.Extension;
import org.commonmark.ext.gfm.tables.TablesExtension;
import org.commonmark.ext.heading.anchor.HeadingAnchorExtension;
import org.commonmark.node.AbstractVisitor;
import org.commonmark.node.Image;
import org.commonmark.node.Node;
import org.commonmark.parser.Parser;
import org.commonmark.renderer.html.HtmlRenderer;

/**
 * The pages of {@code docs} as HTML. The console links to them, so that an operator has the manual
 * of the version that runs, also without the internet. Thread-safe.
 */
final class Manual {
  private static final String SUFFIX = ".html";
  private static final List<Extension> EXTENSIONS =
      List.of(TablesExtension.create(), HeadingAnchorExtension.create());
  private static final Map<String, byte[]> RENDERED = new ConcurrentHashMap<>();

  private Manual() {}

  /** Renders {@code operations.md} for the name {@code operations.html}. */
  static Optional<byte[]> page(String file) {
    if (!file.endsWith(SUFFIX)) {
      return Optional.empty();
    }
    String name = file.substring(0, file.length() - SUFFIX.length());
    return StaticFiles.resource("manual/" + name + ".md")
        .map(text -> RENDERED.computeIfAbsent(name, title -> render(title, text)));
  }

  private static byte[] render(String title, byte[] markdown) {
    Node document =
        Parser.builder().extensions(EXTENSIONS).build().parse(new String(markdown, UTF_8));
    document.accept(
        new AbstractVisitor() {
          @Override
          public void visit(Image image) {
            image.unlink(); // Pictures are not in the jar.
          }
        });
    String body =
        HtmlRenderer.builder()
            .extensions(EXTENSIONS)
            .attributeProviderFactory(context -> (node, tag, attributes) -> adjust(tag, attributes))
            .build()
            .render(document);
    return new String(StaticFiles.resource("web/manual.html").orElseThrow(), UTF_8)
        .replace("{title}", title)
        .replace("{body}", body.replace("<th></th>", "<td></td>")) // No heading is empty.
        .getBytes(UTF_8);
  }

  private static void adjust(String tag, Map<String, String> attributes) {
    String target = attributes.getOrDefault("href", "#");
    if (target.matches("[\\w-]+\\.md(#.*)?")) {
      attributes.put("href", target.replaceFirst("\\.md", SUFFIX));
    } else if (!target.startsWith("#") && !target.startsWith("http")) {
      attributes.remove("href"); // A file of the repository.
    }
    if (tag.equals("pre") || tag.equals("table")) {
      attributes.put("tabindex", "0"); // They scroll sideways, also by keyboard.
    }
  }
}
