package dev.converge.node.http.admin;

import org.commonmark.node.AbstractVisitor;
import org.commonmark.node.BulletList;
import org.commonmark.node.FencedCodeBlock;
import org.commonmark.node.ListBlock;
import org.commonmark.node.ListItem;
import org.commonmark.node.OrderedList;
import org.commonmark.node.Paragraph;
import org.commonmark.node.Text;

/** Replaces each Mermaid diagram with a list of its arrows, since drawing needs a large script. */
final class ManualDiagrams extends AbstractVisitor {
  @Override
  public void visit(FencedCodeBlock code) {
    if (!"mermaid".equals(code.getInfo())) {
      return;
    }
    String source = code.getLiteral();
    ListBlock list = source.startsWith("sequenceDiagram") ? new OrderedList() : new BulletList();
    list.setTight(true);
    for (String line : source.lines().skip(1).filter(line -> !line.isBlank()).toList()) {
      Paragraph arrow = new Paragraph();
      arrow.appendChild(new Text(readable(line.strip())));
      ListItem item = new ListItem();
      item.appendChild(arrow);
      list.appendChild(item);
    }
    code.insertAfter(list);
    code.unlink();
  }

  private static String readable(String line) {
    return line.replaceAll("\\w+\\[\"?(.*?)\"?]", "$1")
        .replaceFirst("^Note over (\\w+), ?", "$1, ")
        .replaceFirst("^Note over ", "")
        .replaceFirst("^(\\w+)->>\\1:", "$1:")
        .replaceFirst(" -- (.+) --> (.+)", " → $2: $1")
        .replace("<-->", "↔")
        .replaceAll(" ?--?>>? ?", " → ");
  }
}
