package dev.converge.node.rules;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import dev.converge.entity.internal.builtin.Document.Status;
import dev.converge.entity.internal.types.Keys;
import dev.converge.node.config.ConfigLoader;
import dev.converge.node.config.InvalidConfigException;
import dev.converge.node.config.LoadedConfig;
import dev.converge.node.config.Problem;
import dev.converge.node.config.internal.AccessSettings;
import dev.converge.node.config.internal.NodeSettings;
import dev.converge.node.config.internal.RuleSettings;
import dev.converge.node.json.Json;
import dev.converge.node.rules.internal.Content;
import dev.converge.node.rules.internal.EntityRules;
import dev.converge.node.rules.internal.RuleBook;
import dev.converge.node.security.access.Chain;
import dev.converge.node.security.access.ReservedGroups;
import dev.converge.node.security.access.User;
import dev.converge.pekko.CommandRefusedException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.LongSupplier;

/**
 * Tests access rules and schemas without a node, using the node's own checks. Entities are JSON: a
 * document's fields, or the state of another type. Not thread-safe.
 *
 * <pre>{@code
 * RulesTestKit kit = RulesTestKit.load(Path.of("node.conf"));
 * kit.given("job", "j1", "{\"team\": \"a\", \"assignee\": \"bob\"}");
 * assertTrue(kit.as("bob").mayWrite("job", "j1", "{\"state\": \"done\"}"));
 * assertFalse(kit.as("eve").mayRead("job", "j1"));
 * }</pre>
 *
 * <p>Methods throw an {@link IllegalArgumentException} for a type with neither rules nor a schema,
 * so that a misspelled name cannot pass as a denial.
 */
public final class RulesTestKit {
  private final RuleBook book;
  private final Set<String> linkedTypes;
  private final Map<Name, Content> entities = new HashMap<>();
  private LongSupplier wallMillis = System::currentTimeMillis;

  private record Name(String type, String id) {}

  private RulesTestKit(LoadedConfig config) throws InvalidConfigException {
    List<Problem> problems = new ArrayList<>();
    RuleSettings settings = NodeSettings.complete(config.node()).rules();
    book =
        new RuleBook(
            settings, config.node().documents(), () -> wallMillis.getAsLong(), problems::add);
    AccessSettings.requireNone(problems);
    linkedTypes = settings.links().types();
  }

  /**
   * Compiles the rules and schemas of a node's configuration file.
   *
   * @throws InvalidConfigException if the file, a rule or a schema is invalid
   */
  public static RulesTestKit load(Path file) throws InvalidConfigException {
    return new RulesTestKit(ConfigLoader.load(file));
  }

  /** Works like {@link #load} on parsed settings, which need no node name. */
  public static RulesTestKit of(Config settings) throws InvalidConfigException {
    Config name = ConfigFactory.parseString("converge.node.name = test");
    return new RulesTestKit(ConfigLoader.load(settings.withFallback(name)));
  }

  /** Stores or replaces an entity without any check, and returns this kit. */
  public RulesTestKit given(String type, String id, String json) {
    entities.put(new Name(known(type), id), Content.live(parse(json)));
    return this;
  }

  /** Stores a deleted document with its last fields, and returns this kit. */
  public RulesTestKit givenDeleted(String type, String id, String json) {
    entities.put(new Name(known(type), id), new Content(Status.DELETED, parse(json)));
    return this;
  }

  /** Sets the variable {@code now}, by default the system's time, and returns this kit. */
  public RulesTestKit at(Instant now) {
    wallMillis = now::toEpochMilli;
    return this;
  }

  /**
   * Returns a user whose token gives these groups. Stored entities grant further ones. As on a
   * node, no user is in {@code public} while any type has public links.
   */
  public Caller as(String user, String... groups) {
    List<String> own = new ArrayList<>(List.of(groups));
    own.removeIf(group -> !linkedTypes.isEmpty() && group.equals(ReservedGroups.PUBLIC));
    return new Caller(User.of(user, own));
  }

  /**
   * Returns whether a caller without a token may read an entity through its public link. That is
   * all that such a caller can do under access rules.
   */
  public boolean isPublic(String type, String id) {
    Content content = stored(type, id);
    return linkedTypes.contains(type)
        && content.status() != Status.DELETED
        && rulesOf(type, id).mayRead(new User("", Set.of(ReservedGroups.PUBLIC)), content);
  }

  /** Returns the schema's errors for a new document, each as {@code PATH: MESSAGE}. */
  public List<String> errors(String type, String json) {
    return book.schemaOf(known(type)).stream()
        .flatMap(schema -> schema.violations(null, parse(json), List.of()).stream())
        .map(Object::toString)
        .toList();
  }

  private String known(String type) {
    if (!book.types().contains(type) && book.schemaOf(type).isEmpty()) {
      throw new IllegalArgumentException(
          "type '" + type + "' has neither rules nor a schema; rules exist for " + book.types());
    }
    return type;
  }

  private static JsonNode parse(String json) {
    return Json.read(json.getBytes(UTF_8));
  }

  private Content stored(String type, String id) {
    return entities.getOrDefault(new Name(known(type), id), Content.ABSENT);
  }

  private EntityRules rulesOf(String type, String id) {
    return new EntityRules(book, type, id, key -> stored(Keys.typeOf(key), Keys.idOf(key)));
  }

  /** A user's rights on the stored entities. Asking changes nothing. */
  public final class Caller {
    private final User withToken;

    private Caller(User withToken) {
      this.withToken = withToken;
    }

    /** Returns the same user with these values in {@code user.claims}. */
    public Caller withClaims(Map<String, ?> claims) {
      return new Caller(withToken.withClaims(claims));
    }

    /** Returns the user's groups, including those that stored entities grant. */
    public Set<String> groups() {
      return user().groups();
    }

    /** Returns whether the user is a reader of an entity. */
    public boolean mayRead(String type, String id) {
      return rulesOf(type, id).mayRead(user(), stored(type, id));
    }

    /** Returns whether the user may read an entity's history. */
    public boolean mayReadHistory(String type, String id) {
      return rulesOf(type, id).mayReadHistory(user(), stored(type, id));
    }

    /**
     * Returns whether the rules and the schema allow a patch. It creates an entity that is not
     * stored, recreates a deleted document, and updates any other entity.
     *
     * @param fields a JSON object of the fields to set; null values remove fields
     */
    public boolean mayWrite(String type, String id, String fields) {
      JsonNode patch = parse(fields);
      if (!patch.isObject()) {
        throw new IllegalArgumentException("a patch must be a JSON object, but was " + fields);
      }
      ObjectNode next = Json.object();
      Content old = stored(type, id);
      if (old.status() == Status.LIVE) {
        old.doc().properties().forEach(it -> next.set(it.getKey(), it.getValue()));
      }
      for (Map.Entry<String, JsonNode> field : patch.properties()) {
        if (field.getValue().isNull()) {
          next.remove(field.getKey());
        } else {
          next.set(field.getKey(), field.getValue());
        }
      }
      return allows(type, id, Content.live(next));
    }

    /** Returns whether the user may delete a stored document. */
    public boolean mayDelete(String type, String id) {
      return allows(type, id, new Content(Status.DELETED, stored(type, id).doc()));
    }

    /** Returns whether the user may restore a deleted document with its last fields. */
    public boolean mayRestore(String type, String id) {
      Content old = stored(type, id);
      User user = user(Keys.key(type, id));
      try {
        rulesOf(type, id).admit(user, old, true);
        rulesOf(type, id).requireRestore(user, old);
        return old.status() == Status.DELETED;
      } catch (CommandRefusedException e) {
        return false;
      }
    }

    private boolean allows(String type, String id, Content next) {
      User user = user(Keys.key(type, id));
      Content old = stored(type, id);
      try {
        EntityRules rules = rulesOf(type, id);
        rules.admit(user, old, old.status() != Status.ABSENT);
        boolean isDeleted = old.status() == Status.DELETED;
        rules.check(user, isDeleted ? Content.ABSENT : old, next);
        return !isDeleted || book.isLike(type) || rules.mayRecreate(user, old);
      } catch (CommandRefusedException e) {
        return false;
      }
    }

    private User user() {
      return user("");
    }

    /** Also counts the grants that only the deletion of the written entity hides. */
    private User user(String written) {
      List<String> granted = new ArrayList<>();
      entities.forEach((name, content) -> {
        Chain chain = rulesOf(name.type(), name.id()).chain(content);
        if (chain.showsChildren()
            || (chain.last().status() == Status.DELETED && chain.last().key().equals(written))) {
          granted.addAll(book.granted(withToken, name.type(), name.id(), content));
        }
      });
      return withToken.with(granted);
    }
  }
}
