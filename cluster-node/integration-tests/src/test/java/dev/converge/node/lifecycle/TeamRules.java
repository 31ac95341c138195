package dev.converge.node.lifecycle;

import static dev.converge.node.lifecycle.ClockedCluster.json;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.typesafe.config.ConfigFactory;
import dev.converge.node.NodeBuilder;
import dev.converge.node.json.Json;
import dev.converge.node.testing.ListPages;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Access rules for teams, their jobs and the descendants of those, and an oracle for them that
 * shares no code with the nodes. Contents are keyed by {@code type/id}.
 *
 * @param personField the field that names the user who may read a job besides the team's leads
 * @param maxTitle the schema's limit on the length of a job's title
 */
record TeamRules(String personField, int maxTitle) {
  static final TeamRules FIRST = new TeamRules("assignee", 100);

  /** Gives and takes access without any write, and makes stored documents invalid. */
  static final TeamRules SECOND = new TeamRules("inspector", 20);

  static final List<String> TYPES = List.of("member", "job", "text", "task", "remark", "page");

  /** The type of each child's parent, which is also the field that has the parent's id. */
  static final Map<String, String> PARENTS = Map.of("task", "job", "remark", "task");

  NodeBuilder addTo(NodeBuilder node) {
    String settings =
        """
        converge {
          files.enabled = on
          documents.job.schema {
            type = object
            required = [team, assignee]
            properties.title { type = string, maxLength = %s }
          }
          documents.task.on-parent-deleted = delete
          documents.remark.on-parent-deleted = delete
          access {
            member {
              readers = "['team:' + doc.team]"
              grants = "{doc.user: ['team:' + doc.team, doc.role + ':' + doc.team]}"
              create = "'lead:' + doc.team in user.groups"
              delete = "'lead:' + old.team in user.groups || old.user == user.id"
            }
            job {
              readers = "['lead:' + doc.team, 'user:' + doc.%s]"
              update = "'lead:' + old.team in user.groups || changed.all(f, f in ['title', 'state', 'photos'])"
            }
            text.like = job
            task {
              parent { type = job, id = "doc.job" }
              create = "true"
              update = "'lead:' + parent.team in user.groups || !('job' in changed)"
              delete = "'lead:' + parent.team in user.groups"
              history = "true"
            }
            remark { parent { type = task, id = "doc.task" }, create = "true", history = "true" }
            page {
              parent { type = [job, page], id = "doc.up", inherit = "doc.mode != 'replace'" }
              readers = "doc.mode == 'inherit' ? [] : ['user:' + doc.guest]"
              create = "true"
              update = "'lead:' + root.team in user.groups || root.assignee == user.id"
              delete = "true"
              restore = "true"
            }
          }
        }
        """
            .formatted(maxTitle, personField);
    return node.settings(ConfigFactory.parseString(settings));
  }

  /** Returns the part of all contents that a user may read. */
  Map<String, JsonNode> readable(String user, Map<String, JsonNode> all) {
    Set<String> teams = teams(user, all, role -> true);
    Set<String> led = teams(user, all, "lead"::equals);
    Map<String, JsonNode> readable = new TreeMap<>();
    all.forEach((key, content) -> {
      JsonNode job = jobOf(key, all).orElseGet(Json::object);
      boolean mayRead =
          key.startsWith("member/")
              ? teams.contains(content.path("team").asText())
              : (led.contains(job.path("team").asText())
                  || job.path(personField).asText().equals(user));
      if (mayRead) {
        readable.put(key, content);
      }
    });
    Set<String> jobs = Set.copyOf(readable.keySet());
    all.keySet().stream()
        .filter(key -> key.startsWith("page/") && TeamPages.mayRead(user, key, all, jobs))
        .forEach(key -> readable.put(key, all.get(key)));
    return readable;
  }

  /** Returns whether a user may create a child under a parent, or move a task there. */
  boolean mayPlace(String user, String key, String parentId, Map<String, JsonNode> all) {
    String parentType = PARENTS.get(key.substring(0, key.indexOf('/')));
    String parent = parentType + "/" + parentId;
    Map<String, JsonNode> readable = readable(user, all);
    if (!all.containsKey(key) || !readable.containsKey(parent)) {
      return readable.containsKey(parent);
    }
    Set<String> led = teams(user, all, "lead"::equals);
    return readable.containsKey(key)
        && (all.get(key).path(parentType).asText().equals(parentId)
            || Stream.of(key, parent)
                .allMatch(it -> led.contains(jobOf(it, all).orElseThrow().path("team").asText())));
  }

  private static Set<String> teams(String user, Map<String, JsonNode> all, Predicate<String> role) {
    Set<String> teams = new HashSet<>();
    all.forEach((key, fields) -> {
      if (key.startsWith("member/")
          && fields.path("user").asText().equals(user)
          && role.test(fields.path("role").asText())) {
        teams.add(fields.path("team").asText());
      }
    });
    return teams;
  }

  /** Returns the contents of the running nodes, and fails unless all have the same. */
  static Map<String, JsonNode> agreedContents(ClockedCluster cluster) {
    List<Integer> nodes = cluster.running();
    Map<String, JsonNode> all = contents(cluster, nodes.get(0));
    for (int node : nodes.subList(1, nodes.size())) {
      assertThat(contents(cluster, node)).as(cluster.name(node)).isEqualTo(all);
    }
    return all;
  }

  /** Returns the job that decides for an entity; empty if that or a link to it is missing. */
  static Optional<JsonNode> jobOf(String key, Map<String, JsonNode> all) {
    String parent = PARENTS.get(key.substring(0, key.indexOf('/')));
    if (parent == null) {
      return Optional.ofNullable(all.get(key.replace("text/", "job/")));
    }
    return Optional.ofNullable(all.get(key))
        .flatMap(child -> jobOf(parent + "/" + child.path(parent).asText(), all));
  }

  /** Returns all contents that a node shows to the operator, with every acknowledged write. */
  static Map<String, JsonNode> contents(ClockedCluster cluster, int node) {
    Map<String, JsonNode> all = new TreeMap<>();
    for (String type : TYPES) {
      JsonNode list =
          ListPages.joined(query(type), it -> cluster.list(node, it).expect(200).body());
      all.putAll(contents(type, list));
    }
    return all;
  }

  static String query(String type) {
    return type + "?states=true&read=session&limit=1000";
  }

  /** Returns the contents in the response to a {@link #query}, without deleted documents. */
  static Map<String, JsonNode> contents(String type, JsonNode page) {
    assertThat(page.path("next").isTextual()).as("a further page of %s", type).isFalse();
    Map<String, JsonNode> contents = new TreeMap<>();
    for (JsonNode entity : page.required("entities")) {
      JsonNode state = entity.required("state");
      if (!state.path("deleted").asBoolean()) {
        contents.put(type + "/" + entity.path("id").asText(), content(type, state));
      }
    }
    return contents;
  }

  /** Returns a text's characters or a document's fields, parsed again so that numbers compare. */
  static JsonNode content(String type, JsonNode state) {
    return type.equals("text") ? state.required("text") : json("%s", state.required("fields"));
  }
}
