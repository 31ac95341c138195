package dev.converge.node.sync;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.converge.node.json.Json;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** A kanban board's access rules, and a plain sequential model of them. */
final class BoardModel {
  static final List<String> TYPES = List.of("board", "seat", "card");

  static final String SETTINGS =
      """
      converge.documents {
        board { resolver = field-merge, on-create-create = first-wins }
        seat { resolver = last-writer-wins, on-create-create = first-wins }
        card { resolver = field-merge, schema { type = object, properties.title.type = string } }
      }
      converge.access {
        board {
          readers = "['view:' + id]"
          grants = "{doc.owner: ['view:' + id, 'edit:' + id, 'own:' + id]}"
          create = "doc.owner == user.id"
          update = "old.owner == user.id"
          delete = "old.owner == user.id"
        }
        seat {
          readers = "['view:' + doc.board]"
          grants = "{doc.user: ['view:' + doc.board, doc.role + ':' + doc.board]}"
          create = "'own:' + doc.board in user.groups && has(doc.user) && has(doc.role)"
          update = "'own:' + old.board in user.groups"
          delete = "'own:' + old.board in user.groups || old.user == user.id"
        }
        card {
          readers = "['view:' + doc.board]"
          create = "'edit:' + doc.board in user.groups"
          update = "'edit:' + old.board in user.groups && 'edit:' + doc.board in user.groups && !has(old.archived)"
          delete = "'edit:' + old.board in user.groups"
        }
        text.like = card
      }
      """;

  record Name(String type, String id) {}

  /** A document; a deleted one keeps its last fields. */
  record Doc(ObjectNode fields, boolean isDeleted) {
    String get(String field) {
      return fields.path(field).asText();
    }
  }

  final Map<Name, Doc> docs = new HashMap<>();
  private final Map<String, Set<String>> words = new HashMap<>();

  /** Returns the words of a card's text. */
  Set<String> words(String id) {
    return words.computeIfAbsent(id, key -> new TreeSet<>());
  }

  @Nullable Doc live(Name name) {
    Doc doc = docs.get(name);
    return doc == null || doc.isDeleted() ? null : doc;
  }

  private boolean may(String user, String right, String board) {
    return groups(user).contains(right + ":" + board);
  }

  /** Returns the groups that documents grant to a user. */
  Set<String> groups(String user) {
    Set<String> groups = new HashSet<>();
    docs.forEach((name, doc) -> {
      if (doc.isDeleted()) {
        return;
      }
      if (name.type().equals("board") && doc.get("owner").equals(user)) {
        List.of("view", "edit", "own").forEach(it -> groups.add(it + ":" + name.id()));
      } else if (name.type().equals("seat") && doc.get("user").equals(user)) {
        List.of("view", doc.get("role")).forEach(it -> groups.add(it + ":" + doc.get("board")));
      }
    });
    return groups;
  }

  boolean mayRead(String user, Name name) {
    Doc doc = docs.get(name);
    return doc != null
        && may(user, "view", name.type().equals("board") ? name.id() : doc.get("board"));
  }

  boolean mayWriteText(String user, String id) {
    Doc card = live(new Name("card", id));
    return card != null && mayUpdate(user, "card", card, card);
  }

  /** Returns the document after a command, or null if the command deletes nothing. */
  @Nullable Doc after(Name name, JsonNode command) {
    Doc old = live(name);
    String kind = command.path("command").asText();
    if (kind.equals("delete")) {
      return old == null ? null : new Doc(old.fields(), true);
    }
    ObjectNode fields =
        old == null || kind.equals("replace") ? Json.object() : old.fields().deepCopy();
    if (kind.equals("attach")) {
      fields.withArrayProperty("files").add(command.get("content"));
    } else {
      fields.setAll((ObjectNode) command.get("fields"));
    }
    return new Doc(fields, false);
  }

  boolean permits(String user, Name name, Doc next) {
    Doc old = docs.get(name);
    if (next.fields().path("title").isNumber()) {
      return false;
    }
    if (old == null || old.isDeleted()) {
      return mayCreate(user, name.type(), next)
          && (old == null || mayDelete(user, name.type(), old));
    }
    return next.isDeleted()
        ? mayDelete(user, name.type(), old)
        : mayUpdate(user, name.type(), old, next);
  }

  private boolean mayCreate(String user, String type, Doc doc) {
    return switch (type) {
      case "board" -> doc.get("owner").equals(user);
      case "seat" -> may(user, "own", doc.get("board"));
      default -> may(user, "edit", doc.get("board"));
    };
  }

  private boolean mayUpdate(String user, String type, Doc old, Doc next) {
    return mayCreate(user, type, old)
        && (!type.equals("card") || (mayCreate(user, type, next) && !old.fields().has("archived")));
  }

  private boolean mayDelete(String user, String type, Doc old) {
    return mayCreate(user, type, old) || old.get("user").equals(user);
  }
}
