package dev.converge.node.http.entity;

import dev.converge.node.entity.HostedType;
import dev.converge.node.http.HostedTypes;
import dev.converge.node.http.richtext.PlainText;
import dev.converge.node.security.access.AccessRules;
import java.util.Optional;

/**
 * The rich text that a public link shows with an entity: that of the {@code ydoc} with its id and
 * its readers.
 *
 * @param root the name of the text in its Yjs document; empty if links show none
 */
record PublicTexts(String root, ListHost lists, HostedTypes types, AccessRules rules) {
  private static final String YDOC = "ydoc";

  boolean appliesTo(String type) {
    return !root.isEmpty()
        && rules.parent(YDOC).filter(it -> it.isLike() && it.followed().equals(type)).isPresent();
  }

  /**
   * The caller checks the entity's readers afterwards, so that no newer text slips through. Blocks.
   */
  Optional<String> of(String type, String id) {
    return appliesTo(type) ? read(types.named(YDOC), id) : Optional.empty();
  }

  private <S> Optional<String> read(HostedType<?, ?, S> ydoc, String id) {
    return lists.peek(ydoc.type(), id).flatMap(state -> PlainText.of(ydoc.state(state), root));
  }
}
