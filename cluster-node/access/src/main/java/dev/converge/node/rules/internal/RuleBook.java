package dev.converge.node.rules.internal;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.hash.Hasher;
import com.google.common.hash.Hashing;
import dev.converge.entity.internal.builtin.Document.Status;
import dev.converge.entity.internal.types.Keys;
import dev.converge.node.config.NodeConfig.DocumentTypeConfig;
import dev.converge.node.config.NodeConfig.OnDeleteUpdate;
import dev.converge.node.config.NodeConfig.Resolver;
import dev.converge.node.config.Problem;
import dev.converge.node.config.internal.AccessSettings;
import dev.converge.node.config.internal.AccessSettings.Source;
import dev.converge.node.config.internal.RuleSettings;
import dev.converge.node.entity.SealedFields;
import dev.converge.node.security.access.AccessDeniedException;
import dev.converge.node.security.access.AccessRules.Parent;
import dev.converge.node.security.access.Chain.Link;
import dev.converge.node.security.access.InvalidDocumentException;
import dev.converge.node.security.access.InvalidDocumentException.Violation;
import dev.converge.node.security.access.ReservedGroups;
import dev.converge.node.security.access.User;
import dev.converge.pekko.CommandRefusedException;
import dev.converge.replica.partition.PartitionLayout;
import java.util.Collections;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The compiled rules and schemas of all types, shared by nodes and the test kit. Thread-safe. */
public final class RuleBook {
  private static final TypeRules NO_RULES = new TypeRules("", Map.of());

  private final Map<String, TypeRules> rules = new HashMap<>();
  private final Map<String, Parent> parents = new HashMap<>();
  private final Map<String, Set<String>> ancestorTypes = new HashMap<>();
  private final Set<String> aboveGrants = new HashSet<>();
  private final Set<String> aboveOwnReaders = new HashSet<>();
  private final Set<String> parentTypes = new HashSet<>();
  private final Set<String> related = new HashSet<>();
  private final Map<String, DocumentSchema> schemas = new HashMap<>();
  private final Set<String> writtenWhole = new HashSet<>();
  private final Set<String> yielding = new HashSet<>();
  private final Set<String> types;
  private final String hash;
  private final PartitionLayout layout;
  private final ReservedGroups reserved;

  /** Compiles the settings. The result must not be used if it reports a problem. */
  public RuleBook(
      RuleSettings settings,
      Map<String, DocumentTypeConfig> documents,
      LongSupplier wallMillis,
      Consumer<Problem> problems) {
    types = Collections.unmodifiableSet(new TreeSet<>(settings.access().rules().keySet()));
    layout = settings.layout();
    reserved = ReservedGroups.of(settings);
    hash = types.isEmpty() ? "" : hashOf(settings.access().rules());
    if (!types.isEmpty()) {
      RuleCompiler compiler = new RuleCompiler(wallMillis);
      for (Map.Entry<String, Map<String, Source>> entry : settings.access().rules().entrySet()) {
        String type = entry.getKey();
        DocumentTypeConfig document = documents.get(type);
        if (document != null && document.resolver() == Resolver.LAST_WRITER_WINS) {
          writtenWhole.add(type);
        }
        if (document != null
            && (document.onDeleteUpdate() == OnDeleteUpdate.UPDATE_WINS
                || document.resolver() == Resolver.LAST_EDIT_WINS
                || document.resolver() == Resolver.MANUAL)) {
          yielding.add(type);
        }
        rules.put(
            type,
            new TypeRules(
                type,
                compile(
                    compiler,
                    entry.getValue(),
                    sealedVariables(type, settings.access(), documents),
                    problems)));
        relate(type, entry.getValue(), settings);
      }
    }
    for (Map.Entry<String, Source> entry : settings.access().readSchemas(problems).entrySet()) {
      Source source = entry.getValue();
      try {
        SealedFields sealed = sealed(documents.get(entry.getKey()));
        schemas.put(entry.getKey(), DocumentSchema.compile(source.text(), sealed));
      } catch (RuleException e) {
        problems.accept(source.problem(String.valueOf(e.getMessage())));
      }
    }
  }

  private void relate(String type, Map<String, Source> sources, RuleSettings settings) {
    List<String> above = AccessSettings.parentsOf(sources);
    if (above.isEmpty()) {
      return;
    }
    Parent parent =
        new Parent(
            above, sources.containsKey(AccessSettings.LIKE), settings.cascading().contains(type));
    parents.put(type, parent);
    parentTypes.addAll(above);
    ancestorTypes.put(type, Set.copyOf(settings.access().ancestorsOf(type)));
    if (!parent.isLike()) {
      related.add(type);
      related.addAll(above);
    }
    if (rulesOf(type).has(RuleKind.GRANTS)) {
      aboveGrants.addAll(ancestorTypes(type));
    }
    if (!onlyInherits(type, parent)) {
      aboveOwnReaders.addAll(ancestorTypes(type));
    }
  }

  private static Map<String, SealedFields> sealedVariables(
      String type, AccessSettings access, Map<String, DocumentTypeConfig> documents) {
    Function<String, List<String>> above =
        it -> AccessSettings.parentsOf(access.rules().getOrDefault(it, Map.of()));
    SealedFields own = sealed(documents.get(type));
    if (above.apply(type).isEmpty()) {
      return Map.of("doc", own, "old", own);
    }
    Stream<String> tops =
        access.ancestorsOf(type).stream()
            .filter(it -> above.apply(it).stream().allMatch(it::equals));
    return Map.of(
        "doc",
        own,
        "old",
        own,
        "parent",
        sealedInAny(above.apply(type).stream(), documents),
        "root",
        sealedInAny(tops, documents));
  }

  private static SealedFields sealedInAny(
      Stream<String> types, Map<String, DocumentTypeConfig> documents) {
    return new SealedFields(
        types
            .map(documents::get)
            .filter(Objects::nonNull)
            .flatMap(it -> it.sealed().stream())
            .collect(Collectors.toSet()));
  }

  private static Map<RuleKind, Expression> compile(
      RuleCompiler compiler,
      Map<String, Source> sources,
      Map<String, SealedFields> sealed,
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
    // Release 4 gives parents another meaning, so neither may use the other's index of groups.
    if (sources.values().stream().anyMatch(type -> type.containsKey(AccessSettings.PARENT_ID))) {
      hasher.putInt(2);
    }
    return hasher.hash().toString().substring(0, 16);
  }

  String hash() {
    return hash;
  }

  public Set<String> types() {
    return types;
  }

  @Nullable Parent parentOf(String type) {
    return parents.get(type);
  }

  boolean isParent(String type) {
    return parentTypes.contains(type);
  }

  Set<String> ancestorTypes(String type) {
    return ancestorTypes.getOrDefault(type, Set.of());
  }

  boolean hasOwnReadersBelow(String type) {
    return aboveOwnReaders.contains(type);
  }

  boolean hasGrantsBelow(String type) {
    return aboveGrants.contains(type);
  }

  /** Without {@code parent.inherit}, a type that is its own parent has readers only at the top. */
  private boolean onlyInherits(String type, Parent parent) {
    TypeRules own = rulesOf(type);
    return !own.has(RuleKind.READERS)
        || (parent.types().contains(type) && !own.has(RuleKind.PARENT_INHERIT));
  }

  public boolean isLike(String type) {
    Parent parent = parents.get(type);
    return parent != null && parent.isLike();
  }

  /** Returns whether a type is on either side of the setting {@code parent}. */
  boolean isRelated(String type) {
    return related.contains(type);
  }

  /** Returns whether a type's writes are checked even for callers who are exempt from the rules. */
  boolean checksAll(String type) {
    return schemas.containsKey(type)
        || (layout.isPartitioned() && rulesOf(type).has(RuleKind.PARENT_ID));
  }

  /** Returns whether a type with rules stores each write as a whole document. */
  boolean writesWhole(String type) {
    return writtenWhole.contains(type);
  }

  /** Returns whether a concurrent edit can undo the deletion of a type's documents. */
  boolean yieldsToEdits(String type) {
    return yielding.contains(type);
  }

  /** Returns a type's own rules; if it has none, rules that deny everything. */
  TypeRules rulesOf(String type) {
    return rules.getOrDefault(type, NO_RULES);
  }

  public Optional<DocumentSchema> schemaOf(String type) {
    return Optional.ofNullable(schemas.get(type));
  }

  /** Returns those of some groups that documents can grant. */
  Set<String> grantable(Set<String> groups) {
    return reserved.removedFrom(groups);
  }

  /** Returns the groups that a document grants to one user. */
  public Set<String> granted(User user, String type, String id, Content content) {
    return reserved.removedFrom(
        rulesOf(type).grants(id, content).getOrDefault(user.id(), Set.of()));
  }

  /** Returns what an entity's content says about access. */
  Link link(String type, String id, Content content) {
    String key = Keys.key(type, id);
    // Rules that found no fields could admit users who never had access to the history.
    if (content.isPurged()) {
      return new Link(key, content.status(), Set.of(), null);
    }
    TypeRules own = rulesOf(type);
    Parent parent = parents.get(type);
    if (parent == null) {
      return new Link(key, content.status(), own.readers(id, content), null);
    }
    boolean inherits = onlyInherits(type, parent);
    if (content.status() == Status.ABSENT
        && !(parent.isLike() || (inherits && own.findsParentById()))) {
      return Link.none(key);
    }
    try {
      String above =
          parent.isLike()
              ? Keys.key(parent.followed(), id)
              : own.parentKey(id, content, parent.types());
      if (above.isEmpty()) {
        return new Link(key, content.status(), own.readers(id, content), null);
      }
      if (!sharePartitionKey(id, Keys.idOf(above))) {
        throw new RuleException("gives an id with another partition key");
      }
      Set<String> readers = inherits ? null : own.readers(id, content);
      return new Link(
          key,
          content.status(),
          readers,
          above,
          inherits || own.holds(RuleKind.PARENT_INHERIT, new Expression.Input(id, content.doc())));
    } catch (RuleException e) {
      own.report(RuleKind.PARENT_ID, id, e);
      return Link.none(key);
    }
  }

  Link link(String key, Content content) {
    return link(Keys.typeOf(key), Keys.idOf(key), content);
  }

  private boolean sharePartitionKey(String id, String other) {
    return !layout.isPartitioned() || layout.keyOf(id).equals(layout.keyOf(other));
  }

  /** Refuses a child that its parent's partition might not hold. */
  void requirePartitionKey(String type, String id, Content content) {
    String parent;
    try {
      String key =
          rulesOf(type).parentKey(id, content, Objects.requireNonNull(parentOf(type)).types());
      parent = key.isEmpty() ? "" : Keys.idOf(key);
    } catch (RuleException e) {
      return; // it has no parent, which only an exempt caller may cause
    }
    if (!parent.isEmpty() && !sharePartitionKey(id, parent)) {
      throw new CommandRefusedException(
          ("%s '%s' has the partition key '%s', but its parent '%s' has '%s'; a child must share"
                  + " its parent's key, so give it an id that starts with '%5$s/'")
              .formatted(type, id, layout.keyOf(id), parent, layout.keyOf(parent)));
    }
  }

  /** Refuses new readers whose address no user can have, such as an invitation in upper case. */
  void requireReachableAddresses(String type, String id, Content old, Content next) {
    if (!reserved.hasEmail()) {
      return;
    }
    for (String group : rulesOf(type).readers(id, next)) {
      if (group.startsWith(ReservedGroups.EMAIL)
          && !group.equals(group.toLowerCase(Locale.ROOT))
          && !rulesOf(type).readers(id, old).contains(group)) {
        String why =
            "no user can be the reader '%s'; store the address in lower case".formatted(group);
        throw new InvalidDocumentException(type, List.of(new Violation("", why)));
      }
    }
  }

  /** Checks the outcome of a write against the schema. */
  void validate(String type, Content old, Content next, List<String> changed) {
    DocumentSchema schema = schemas.get(type);
    if (schema != null && next.status() == Status.LIVE) {
      List<Violation> violations =
          schema.violations(old.status() == Status.ABSENT ? null : old.doc(), next.doc(), changed);
      if (!violations.isEmpty()) {
        throw new InvalidDocumentException(type, violations);
      }
    }
  }

  /** The same for every cause, so that it does not tell whether the entity exists. */
  AccessDeniedException denied(String type, String id) {
    Parent parent = parents.get(type);
    String hint = "";
    if (parent != null && parent.isLike()) {
      hint =
          "; it needs an existing %s with the same id that you may read"
              .formatted(parent.followed());
    } else if (parent != null) {
      hint =
          "; besides passing the rule, it must name its parent, which must be an existing %s that you may read"
              .formatted(String.join(" or ", parent.types()));
      if (layout.isPartitioned()) {
        hint +=
            ", with the same partition key '%s' as the child, so start a child's id with its parent's key and '/'"
                .formatted(layout.keyOf(id));
      }
    }
    return AccessDeniedException.ofWrite(type, id, hint);
  }
}
