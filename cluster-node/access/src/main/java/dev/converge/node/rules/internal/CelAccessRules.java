package dev.converge.node.rules.internal;

import static java.util.concurrent.CompletableFuture.completedFuture;

import com.fasterxml.jackson.databind.JsonNode;
import dev.converge.engine.fold.UserCodeException;
import dev.converge.entity.internal.types.Keys;
import dev.converge.node.entity.HostedType;
import dev.converge.node.security.access.AccessDeniedException;
import dev.converge.node.security.access.AccessRules;
import dev.converge.node.security.access.Chain;
import dev.converge.node.security.access.EntitySource;
import dev.converge.node.security.access.TreeIndex;
import dev.converge.node.security.access.User;
import dev.converge.pekko.EntityRef;
import dev.converge.replica.entity.command.CommandGuard;
import dev.converge.replica.entity.command.Guardable;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Applies a {@link RuleBook} to the entities of a node. */
final class CelAccessRules implements AccessRules {
  private final RuleBook book;
  private final States states;
  private final BooleanSupplier isLagging;
  private final Set<String> granting;
  private volatile TreeIndex index = TreeIndex.NONE;

  CelAccessRules(RuleBook book, States states, BooleanSupplier isLagging) {
    this.book = book;
    this.states = states;
    this.isLagging = isLagging;
    this.granting =
        book.types().stream()
            .filter(type -> book.rulesOf(type).has(RuleKind.GRANTS) || book.hasGrantsBelow(type))
            .collect(Collectors.toUnmodifiableSet());
  }

  @Override
  public boolean isEnabled() {
    return !book.types().isEmpty();
  }

  @Override
  public String hash() {
    return book.hash();
  }

  @Override
  public Set<String> types() {
    return book.types();
  }

  @Override
  public Set<String> grantingTypes() {
    return granting;
  }

  @Override
  public Optional<Parent> parent(String type) {
    return Optional.ofNullable(book.parentOf(type));
  }

  @Override
  public void use(TreeIndex trees) {
    index = trees;
  }

  @Override
  public Set<String> ancestorTypes(String type) {
    return book.ancestorTypes(type);
  }

  @Override
  public boolean isPlaceField(String type, String field, boolean isTop) {
    TypeRules own = book.rulesOf(type);
    return own.reads(RuleKind.PARENT_ID, field)
        || (isTop && !own.has(RuleKind.PARENT_INHERIT) && own.reads(RuleKind.READERS, field));
  }

  @Override
  public boolean isParent(String type) {
    return book.isParent(type);
  }

  @Override
  public boolean hasOwnReadersBelow(String type) {
    return book.hasOwnReadersBelow(type);
  }

  @Override
  public Chain.Link link(String type, String id, @Nullable Object state) {
    try {
      return book.link(type, id, state == null ? Content.ABSENT : states.of(type, state));
    } catch (UserCodeException e) {
      book.rulesOf(type)
          .report(RuleKind.READERS, id, new RuleException("failed: " + e.getMessage()));
      return Chain.Link.none(Keys.key(type, id));
    }
  }

  @Override
  public Map<String, Set<String>> grants(String type, String id, Object state) {
    return book.rulesOf(type).has(RuleKind.GRANTS)
        ? book.rulesOf(type).grants(id, states.of(type, state))
        : Map.of();
  }

  @Override
  public CompletionStage<Chain> chain(String type, String id, EntitySource from) {
    return ancestors(from).chain(Keys.key(type, id));
  }

  @Override
  public CompletionStage<Chain> chain(Chain.Link entity, EntitySource from) {
    return entity.parent() == null
        ? completedFuture(Chain.of(entity))
        : ancestors(from).above(entity);
  }

  @Override
  public AccessDeniedException denied(String type, String id) {
    return book.denied(type, id);
  }

  @Override
  public CompletionStage<Boolean> mayReadHistory(
      String type, String id, User user, EntitySource from) {
    Ancestors read = ancestors(from);
    String key = Keys.key(type, id);
    EntityRules rules = new EntityRules(book, type, id, read::get);
    return read.load(key).thenApply(_ -> rules.mayReadHistory(user, read.get(key)));
  }

  @Override
  public boolean isLagging() {
    return isLagging.getAsBoolean();
  }

  @Override
  public Optional<JsonNode> schema(String type) {
    return book.schemaOf(type).map(DocumentSchema::json);
  }

  @Override
  public <C, E, S> EntityRef<C, E, S> guard(
      HostedType<C, E, S> type, String id, @Nullable User user, EntitySource from) {
    String name = type.type().name();
    EntityRef<C, E, S> ref = from.get(type.type(), id);
    if (user == null && !book.checksAll(name)) {
      return ref;
    }
    if (user == null || isAlone(name)) {
      CommandGuard<S> guard = guardOf(name, id, user, ancestors(from));
      return Guardable.guard(ref, () -> completedFuture(guard));
    }
    return new ChildRef<>(
        ref, Keys.key(name, id), () -> ancestors(from), read -> guardOf(name, id, user, read));
  }

  @Override
  public <C, E, S, T> CompletionStage<T> guardOffline(
      HostedType<C, E, S> type,
      String id,
      @Nullable User user,
      EntitySource from,
      Function<EntityRef<C, E, S>, CompletionStage<T>> write) {
    if (user == null) {
      return write.apply(guard(type, id, null, from));
    }
    String name = type.type().name();
    String key = Keys.key(name, id);
    Ancestors read = ancestors(from);
    Deletions deletions = new Deletions(book, read, user);
    EntityRules rules = new EntityRules(book, name, id, above -> deletions.shownTo(key, above));
    CommandGuard<S> guard = new WriteGuard<>(rules, states, read, isLagging, user, (_, _) -> {});
    EntityRef<C, E, S> ref =
        isAlone(name)
            ? guard(type, id, user, from)
            : new ChildRef<>(from.get(type.type(), id), key, () -> read, _ -> guard);
    return deletions.explain(List.of(key), write.apply(ref));
  }

  private boolean isAlone(String type) {
    return book.parentOf(type) == null && !book.hasGrantsBelow(type);
  }

  @Override
  public <T> CompletionStage<T> guardBatch(
      List<String> keys,
      @Nullable User user,
      EntitySource from,
      Function<List<@Nullable CommandGuard<?>>, CompletionStage<T>> attempt) {
    // Nothing is read before the first attempt, which waits for what the batch's author has seen.
    Ancestors read = ancestors(from);
    List<String> children =
        keys.stream().filter(key -> book.parentOf(Keys.typeOf(key)) != null).toList();
    CompletionStage<T> result =
        Ancestors.retrying(
            Ancestors.RETRIES_PER_WRITE * keys.size(),
            missing -> read.loadAll(children).thenCompose(_ -> read.load(missing)),
            () -> attempt.apply(guardsOf(keys, user, read)));
    return user == null ? result : new Deletions(book, read, user).explain(keys, result);
  }

  private List<@Nullable CommandGuard<?>> guardsOf(
      List<String> keys, @Nullable User user, Ancestors read) {
    BatchGuards batch = user == null ? null : new BatchGuards(book, states, isLagging, read, user);
    List<@Nullable CommandGuard<?>> guards = new ArrayList<>();
    for (String key : keys) {
      String type = Keys.typeOf(key);
      if (batch != null) {
        guards.add(batch.add(key));
      } else {
        guards.add(book.checksAll(type) ? guardOf(type, Keys.idOf(key), null, read) : null);
      }
    }
    return guards;
  }

  private Ancestors ancestors(EntitySource from) {
    return new Ancestors(book, states, from, index);
  }

  private <S> CommandGuard<S> guardOf(String type, String id, @Nullable User user, Ancestors read) {
    EntityRules rules = new EntityRules(book, type, id, read::get);
    return new WriteGuard<>(rules, states, read, isLagging, user, (_, _) -> {});
  }
}
