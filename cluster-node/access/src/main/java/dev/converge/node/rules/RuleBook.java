package dev.converge.node.rules;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.hash.Hasher;
import com.google.common.hash.Hashing;
import dev.converge.node.config.AccessSettings;
import dev.converge.node.config.AccessSettings.Source;
import dev.converge.node.config.NodeConfig.DocumentTypeConfig;
import dev.converge.node.config.NodeConfig.Resolver;
import dev.converge.node.config.Problem;
import dev.converge.node.entity.Document.Status;
import dev.converge.node.entity.SealedFields;
import dev.converge.node.security.access.AccessDeniedException;
import dev.converge.node.security.access.InvalidDocumentException;
import dev.converge.node.security.access.InvalidDocumentException.Violation;
import dev.converge.node.security.access.User;
import java.util.Collections;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** The compiled rules and schemas of all types, shared by nodes and the test kit. Thread-safe. */
final class RuleBook {
  private static final TypeRules NO_RULES = new TypeRules("", Map.of());

  private final Map<String, TypeRules> rules = new HashMap<>();
  private final Map<String, String> likes = new HashMap<>();
  private final Map<String, DocumentSchema> schemas = new HashMap<>();
  private final Set<String> writtenWhole = new HashSet<>();
  private final Set<String> types;
  private final String hash;

  /** Compiles the settings. The result must not be used if it reports a problem. */
  RuleBook(
      AccessSettings settings,
      Map<String, DocumentTypeConfig> documents,
      LongSupplier wallMillis,
      Consumer<Problem> problems) {
    types = Collections.unmodifiableSet(new TreeSet<>(settings.rules().keySet()));
    hash = types.isEmpty() ? "" : hashOf(settings.rules());
    if (!types.isEmpty()) {
      RuleCompiler compiler = new RuleCompiler(wallMillis);
      for (Map.Entry<String, Map<String, Source>> entry : settings.rules().entrySet()) {
        String type = entry.getKey();
        DocumentTypeConfig document = documents.get(type);
        if (document != null && document.resolver() == Resolver.LAST_WRITER_WINS) {
          writtenWhole.add(type);
        }
        Source like = entry.getValue().get(AccessSettings.LIKE);
        if (like == null) {
          SealedFields sealed = sealed(document);
          rules.put(
              type, new TypeRules(type, compile(compiler, entry.getValue(), sealed, problems)));
        } else {
          likes.put(type, like.text());
        }
      }
    }
    for (Map.Entry<String, Source> entry : settings.schemas().entrySet()) {
      Source source = entry.getValue();
      try {
        SealedFields sealed = sealed(documents.get(entry.getKey()));
        schemas.put(entry.getKey(), DocumentSchema.compile(source.text(), sealed));
      } catch (RuleException e) {
        problems.accept(source.problem(String.valueOf(e.getMessage())));
      }
    }
  }

  private static Map<RuleKind, Expression> compile(
      RuleCompiler compiler,
      Map<String, Source> sources,
      SealedFields sealed,
      Consumer<Problem> problems) {
    Map<RuleKind, Expression> compiled = new EnumMap<>(RuleKind.class);
    for (RuleKind kind : RuleKind.values()) {
      Source source = sources.get(kind.key());
      if (source != null) {
        try {
          compiled.put(kind, compiler.compile(kind, source.text(), sealed));
        } catch (RuleException e) {
          problems.accept(source.problem(String.valueOf(e.getMessage())));
        }
      }
    }
    return compiled;
  }

  private static SealedFields sealed(@Nullable DocumentTypeConfig document) {
    return document == null ? SealedFields.NONE : new SealedFields(document.sealed());
  }

  private static String hashOf(Map<String, Map<String, Source>> sources) {
    Map<String, String> texts = new TreeMap<>();
    sources.values().forEach(type -> type.values().forEach(it -> texts.put(it.key(), it.text())));
    Hasher hasher = Hashing.sha256().newHasher();
    for (Map.Entry<String, String> rule : texts.entrySet()) {
      hasher.putInt(rule.getKey().length()).putString(rule.getKey(), UTF_8);
      hasher.putInt(rule.getValue().length()).putString(rule.getValue(), UTF_8);
    }
    return hasher.hash().toString().substring(0, 16);
  }

  String hash() {
    return hash;
  }

  Set<String> types() {
    return types;
  }

  String decidingType(String type) {
    return likes.getOrDefault(type, type);
  }

  boolean followsAnother(String type) {
    return likes.containsKey(type);
  }

  /** Returns whether a type with rules stores each write as a whole document. */
  boolean writesWhole(String type) {
    return writtenWhole.contains(type);
  }

  /** Returns a type's own rules; if it has none, rules that deny everything. */
  TypeRules rulesOf(String type) {
    return rules.getOrDefault(type, NO_RULES);
  }

  Optional<DocumentSchema> schemaOf(String type) {
    return Optional.ofNullable(schemas.get(type));
  }

  /**
   * Checks a user before the command is looked at. Even a deleted document is reserved, because its
   * history, its files and the entities that follow it are still there.
   *
   * @param deciding the entity that decides for this type
   * @param exists whether the entity itself has events
   * @throws AccessDeniedException if the user may not write at all
   */
  void admit(String type, String id, User user, Content deciding, boolean exists) {
    boolean isAdmitted =
        followsAnother(type)
            ? rulesOf(decidingType(type)).mayWriteLike(user, id, deciding)
            : !exists
                || rulesOf(type).mayRead(user, id, deciding)
                || rulesOf(type).mayRecreate(user, id, deciding);
    if (!isAdmitted) {
      throw followsAnother(type) && user.isInAny(readers(type, id, deciding))
          ? AccessDeniedException.of(type, id, decidingType(type) + ".update")
          : denied(type, id);
    }
  }

  /**
   * Checks the outcome of an {@linkplain #admit admitted} write: the rule first, so that the
   * schema's errors reach only those who may write.
   *
   * @param user null for a caller who is not subject to the rules
   * @param old absent if the write creates the entity
   * @throws AccessDeniedException if the rule does not hold
   * @throws InvalidDocumentException if the write violates the schema
   */
  void check(String type, String id, @Nullable User user, Content old, Content next) {
    List<String> changed = next.changedSince(old);
    if (user == null || followsAnother(type)) {
      validate(type, old, next, changed);
      return;
    }
    requireRule(type, id, user, old, next, changed);
    validate(type, old, next, changed);
    if (next.status() == Status.LIVE) {
      rulesOf(type).requireGroups(id, old, next, changed);
    }
  }

  /** Returns the groups that may read an entity, given the entity that decides for its type. */
  Set<String> readers(String type, String id, Content deciding) {
    return isOrphan(type, deciding) ? Set.of() : rulesOf(decidingType(type)).readers(id, deciding);
  }

  /** Works like {@link #readers} for the history of an entity. */
  boolean mayReadHistory(String type, String id, User user, Content deciding) {
    return !isOrphan(type, deciding)
        && rulesOf(decidingType(type)).mayReadHistory(user, id, deciding);
  }

  /** A deleted document keeps its readers, who must learn of the deletion; its followers do not. */
  private boolean isOrphan(String type, Content deciding) {
    return followsAnother(type) && deciding.status() == Status.DELETED;
  }

  /** Checks only the condition for a write to a type with rules of its own. */
  void requireRule(
      String type, String id, User user, Content old, Content next, List<String> changed) {
    if (!rulesOf(type).allows(user, id, old, next, changed)) {
      RuleKind kind = next.status() == Status.LIVE ? RuleKind.UPDATE : RuleKind.DELETE;
      throw denied(type, id, user, old, kind);
    }
  }

  private void validate(String type, Content old, Content next, List<String> changed) {
    DocumentSchema schema = schemas.get(type);
    if (schema != null && next.status() == Status.LIVE) {
      List<Violation> violations =
          schema.violations(old.status() == Status.ABSENT ? null : old.doc(), next.doc(), changed);
      if (!violations.isEmpty()) {
        throw new InvalidDocumentException(type, violations);
      }
    }
  }

  /** Names the rule that refused, if the user may know that the entity exists. */
  AccessDeniedException denied(String type, String id, User user, Content old, RuleKind kind) {
    return rulesOf(type).mayRead(user, id, old)
        ? AccessDeniedException.of(type, id, type + "." + kind.key())
        : denied(type, id);
  }

  /** The same for every cause, so that it does not tell whether the entity exists. */
  static AccessDeniedException denied(String type, String id) {
    return AccessDeniedException.ofWrite(type, id);
  }
}
