package dev.converge.node.http.admin;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.converge.node.http.StaticFiles;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import org.commonmark.Extension;
import org.commonmark.ext.gfm.tables.TablesExtension;
import org.commonmark.ext.heading.anchor.HeadingAnchorExtension;
import org.commonmark.node.Node;
import org.commonmark.parser.Parser;
import org.commonmark.renderer.html.HtmlRenderer;

/**
 * The pages of {@code docs} and the changelog as HTML, in one directory with their pictures. The
 * console links to them, so that an operator has the manual of the version that runs, also without
 * the internet. Thread-safe.
 */
final class Manual {
  static final Manual BUNDLED = new Manual(name -> StaticFiles.resource("manual/" + name));

  private static final String SUFFIX = ".html";
  private static final List<Extension> EXTENSIONS =
      List.of(TablesExtension.create(), HeadingAnchorExtension.create());

  private final Function<String, Optional<byte[]>> sources;
  private final Map<String, byte[]> rendered = new ConcurrentHashMap<>();

  Manual(Function<String, Optional<byte[]>> sources) {
    this.sources = sources;
  }

  /** Returns a picture, or renders {@code operations.md} for the name {@code operations.html}. */
  Optional<byte[]> file(String file) {
    if (!file.endsWith(SUFFIX)) {
      return file.endsWith(".png") ? sources.apply(file) : Optional.empty();
    }
    String name = file.substring(0, file.length() - SUFFIX.length());
    return text(name + ".md")
        .map(markdown -> rendered.computeIfAbsent(name, _ -> render(name, markdown, "")))
        .or(() -> Optional.ofNullable(redirects().get(name + ".md")).map(to -> moved(name, to)));
  }

  /** Returns the successors of merged pages, relative to {@code docs}. */
  Map<String, String> redirects() {
    return redirects(text("redirects.txt").orElse(""));
  }

  static Map<String, String> redirects(String lines) {
    Map<String, String> targets = new TreeMap<>();
    for (String line : lines.lines().map(String::strip).toList()) {
      if (!line.isEmpty() && !line.startsWith("#")) {
        String[] words = line.split("\\s+");
        if (words.length != 2 || targets.put(words[0], words[1]) != null) {
          throw new IllegalArgumentException(
              "docs/redirects.txt needs one line 'OLD NEW' for each page, but has: " + line);
        }
      }
    }
    return targets;
  }

  private Optional<String> text(String name) {
    return sources.apply(name).map(bytes -> new String(bytes, UTF_8));
  }

  private ManualLinks links(String page) {
    return new ManualLinks(
        page.equals("CHANGELOG") ? "" : "docs/", name -> sources.apply(name).isPresent());
  }

  private byte[] moved(String name, String target) {
    return render(
        name,
        "# This page has moved\n\nSee [its new location](" + target + ").",
        links(name)
            .resolve(target)
            .map(url -> "<meta http-equiv=\"refresh\" content=\"0; url=" + url + "\">")
            .orElse(""));
  }

  private byte[] render(String name, String markdown, String head) {
    Node document = Parser.builder().extensions(EXTENSIONS).build().parse(markdown);
    document.accept(new ManualDiagrams());
    String body =
        HtmlRenderer.builder()
            .extensions(EXTENSIONS)
            // CommonMark lowers the case of anchors in the default locale, where I may become ı.
            .attributeProviderFactory(_ ->
                (_, _, attributes) ->
                    attributes.computeIfPresent("id", (_, id) -> id.replace('ı', 'i')))
            .build()
            .render(document);
    return new String(StaticFiles.resource("web/manual.html").orElseThrow(), UTF_8)
        .replace("{title}", name)
        .replace("<!--head-->", head)
        .replace(
            "{body}",
            links(name)
                .adjust(body)
                // They scroll sideways, also by keyboard.
                .replaceAll("<(pre|table)>", "<$1 tabindex=\"0\">")
                .replace("<th></th>", "<td></td>")) // No heading is empty.
        .getBytes(UTF_8);
  }
}
