package dev.converge.node.http.admin;

import java.net.URI;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Converts the links of a page, which are written for the repository, to those of a {@link Manual}.
 *
 * @param directory the page's directory in the repository, empty or with a trailing slash
 * @param has tests whether the manual has a source file
 */
record ManualLinks(String directory, Predicate<String> has) {
  private static final Pattern LINK =
      Pattern.compile("(?s)<a href=\"(?![a-z]+:|#)([^\"]*)\"[^>]*>(.*?)</a>");
  private static final Pattern INCLUDED =
      Pattern.compile("docs/(?:pictures/)?([\\w-]+\\.(?:md|png))|(CHANGELOG\\.md)");

  String adjust(String html) {
    return LINK.matcher(html.replace("<img src=\"pictures/", "<img src=\""))
        .replaceAll(link -> Matcher.quoteReplacement(adjusted(link)));
  }

  /** Returns the relative URL of a link's target; empty if only the repository has it. */
  Optional<String> resolve(String link) {
    Matcher included = INCLUDED.matcher(path(link));
    if (!included.matches()) {
      return Optional.empty();
    }
    String anchor = link.contains("#") ? link.substring(link.indexOf('#')) : "";
    return Optional.of(included.group(included.group(1) != null ? 1 : 2))
        .filter(has)
        .map(file -> file.replaceFirst("\\.md$", ".html") + anchor);
  }

  private String adjusted(MatchResult link) {
    String text = link.group(2);
    return resolve(link.group(1))
        .map(url -> "<a href=\"" + url + "\">" + text + "</a>")
        .orElseGet(
            () -> text + " (" + location(path(link.group(1)), text) + "the source repository)");
  }

  /** Leaves out the part of a path that the link's text already gives. */
  private static String location(String path, String text) {
    int slash = path.lastIndexOf('/');
    if (text.contains(path)) {
      return "in ";
    }
    return slash > 0 && text.contains(path.substring(slash + 1))
        ? "in <code>" + path.substring(0, slash) + "</code> in "
        : "<code>" + path + "</code> in ";
  }

  private String path(String link) {
    return URI.create(directory + link.replaceFirst("/?(#.*)?$", "")).normalize().getRawPath();
  }
}
