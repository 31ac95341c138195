package dev.converge.node.http.rules;

import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.converge.engine.fold.FoldException;
import dev.converge.engine.fold.UserCodeException;
import dev.converge.entity.internal.types.Keys;
import dev.converge.node.access.GroupCheck;
import dev.converge.node.access.UserGroups;
import dev.converge.node.http.Call;
import dev.converge.node.http.ClientContext;
import dev.converge.node.http.HostedTypes;
import dev.converge.node.http.Problem;
import dev.converge.node.http.ReadParameter;
import dev.converge.node.security.access.AccessRules;
import dev.converge.node.security.access.AccessRules.Parent;
import dev.converge.node.security.access.Chain;
import dev.converge.node.security.access.Principal;
import dev.converge.node.security.access.User;
import dev.converge.pekko.Entities;
import dev.converge.pekko.EntityAnswer;
import dev.converge.pekko.EntityDamagedException;
import dev.converge.pekko.EntityErasedException;
import dev.converge.pekko.EntityRef;
import dev.converge.pekko.EntityType;
import dev.converge.pekko.IncompatibleDataException;
import dev.converge.replica.threads.Failures;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Function;

/**
 * Finds out whether a user is among the readers of an entity, with a {@link GroupCheck}.
 * Thread-safe; nothing blocks.
 */
public final class Readers {
  private final AccessRules rules;
  private final UserGroups groups;
  private final GroupWatch watch;
  private final Entities entities;
  private final HostedTypes types;
  private final Executor blocking;

  public Readers(
      UserGroups groups,
      GroupWatch watch,
      Entities entities,
      HostedTypes types,
      Executor blocking) {
    this.rules = groups.rules();
    this.groups = groups;
    this.watch = watch;
    this.entities = entities;
    this.types = types;
    this.blocking = blocking;
  }

  /** Returns the problem for an entity that a user cannot read, whether or not it exists. */
  public static Problem notFound(EntityType<?, ?, ?> type, String id) {
    return Problem.notFound(
        "%s '%s' not found: it does not exist, or the access rules do not let you read it"
            .formatted(type.name(), id));
  }

  /** Completes once this node has the memberships that the request's session has seen. */
  CompletionStage<Void> awaitSession(Call call) {
    // A caller with a public link has no session, and must not be able to make a request wait.
    Optional<ClientContext> context =
        call.who().hasPublicLink() ? Optional.empty() : ClientContext.of(call);
    return context.isEmpty() || ReadParameter.of(call).filter("local"::equals).isPresent()
        ? CompletableFuture.allOf()
        : entities.awaitSession(
            context.get().entities(), "", call.duration("timeout").orElse(null));
  }

  /** Returns a user with all present groups; fails with 503 beyond {@code max-lag}. */
  CompletionStage<User> user(Principal who) {
    return groups.of(who.user().orElseThrow());
  }

  GroupCheck check(Principal who) {
    return groups.check(who.user().orElseThrow());
  }

  /** Returns whether a user may read the present state of an entity. */
  public CompletionStage<Boolean> mayRead(Principal who, EntityType<?, ?, ?> type, String id) {
    return entities
        .isErasedAsync(type, id)
        .thenCompose(
            isErased -> isErased ? user(who).thenApply(_ -> false) : isReader(who, type, id));
  }

  private CompletionStage<Boolean> isReader(Principal who, EntityType<?, ?, ?> type, String id) {
    CompletionStage<Set<String>> readers =
        rules
            .readersOf(type.name(), id, entities::get)
            .exceptionallyCompose(error ->
                isHidden(who, type, id, error)
                    .thenApply(hidden -> {
                      if (hidden) {
                        return Set.<String>of();
                      }
                      throw new CompletionException(Failures.cause(error));
                    }));
    return check(who).isAmong(readers);
  }

  /** Returns whether a user may read one state of an entity. */
  public CompletionStage<Boolean> mayRead(
      Principal who, EntityType<?, ?, ?> type, EntityAnswer<?> answer) {
    return check(who).isAmong(chain(type, answer).thenApply(Chain::readers));
  }

  private CompletionStage<Chain> chain(EntityType<?, ?, ?> type, EntityAnswer<?> answer) {
    Object state = answer.version().isEmpty() ? null : answer.state();
    return rules.chain(rules.link(type.name(), answer.id(), state), entities::get);
  }

  /** Fails with 404 unless a user may read one state of an entity; returns what has decided. */
  CompletionStage<Chain> require(Principal who, EntityType<?, ?, ?> type, EntityAnswer<?> answer) {
    CompletionStage<Chain> read =
        chain(type, answer).exceptionallyCompose(error -> fail(who, type, answer.id(), error));
    return check(who)
        .after(
            read,
            (chain, user) -> {
              if (!user.isInAny(chain.readers())) {
                throw notFound(type, answer.id());
              }
              return chain;
            });
  }

  /** Fails with what a user may learn of the failure to read an entity. */
  <T> CompletionStage<T> fail(Principal who, EntityType<?, ?, ?> type, String id, Throwable error) {
    return isHidden(who, type, id, error)
        .thenCompose(
            hidden -> CompletableFuture.<T>failedFuture(hidden ? notFound(type, id) : error));
  }

  /**
   * Returns whether a failure would reveal an entity to a stranger. The rules cannot be applied to
   * an entity that cannot be read, so its last indexed readers count.
   */
  private CompletionStage<Boolean> isHidden(
      Principal who, EntityType<?, ?, ?> type, String id, Throwable error) {
    Throwable cause = Failures.cause(error);
    if (cause instanceof EntityErasedException) {
      return user(who).thenApply(_ -> true);
    }
    if (!concernsOneEntity(cause)) {
      return completedFuture(false);
    }
    // An entity that is like another has readers even without events, which the index lacks.
    String indexed =
        rules.parent(type.name()).filter(Parent::isLike).map(Parent::followed).orElse(type.name());
    return check(who)
        .around(user -> groups.ids(user.groups(), indexed, id, "", 1))
        .thenApply(ids -> !ids.contains(id));
  }

  /** Distinguishes a damaged or incompatible entity from a failure that any entity can meet. */
  public static boolean concernsOneEntity(Throwable failure) {
    return failure instanceof IncompatibleDataException
        || failure instanceof EntityDamagedException
        || failure instanceof FoldException
        || failure instanceof UserCodeException;
  }

  /**
   * Returns whether a user may read an entity, without loading a foreign one. Blocks.
   *
   * @param user from {@link RuleCheck#withGroups}
   */
  public boolean isListed(User user, EntityType<?, ?, ?> type, String id) {
    return readable(user, type, List.of(id)).contains(id);
  }

  private ReadableEntities readable(User user, EntityType<?, ?, ?> type, List<String> prefixes) {
    return new ReadableEntities(rules, groups, entities, types, user, type, prefixes);
  }

  /**
   * Reads among the entities of a type that a user may read, and again if the user loses access
   * meanwhile.
   *
   * @param prefixes those of the ids that the user requests and has in scope
   */
  public <T> CompletionStage<T> list(
      Principal who,
      EntityType<?, ?, ?> type,
      List<String> prefixes,
      Function<ReadableEntities, CompletionStage<T>> read) {
    return check(who)
        .around(user -> {
          ReadableEntities readable = readable(user, type, prefixes);
          if (rules.parent(type.name()).isEmpty()) {
            return read.apply(readable);
          }
          return awaitRewrite(user, type, prefixes)
              .thenCompose(_ -> read.apply(readable))
              .thenApplyAsync(readable::confirmAncestors, blocking);
        });
  }

  /** Waits for a rewrite of descendants here, where that takes no thread from other users. */
  private CompletionStage<?> awaitRewrite(
      User user, EntityType<?, ?, ?> type, List<String> prefixes) {
    return prefixes.isEmpty()
        ? CompletableFuture.allOf()
        : groups.ids(user.groups(), type.name(), prefixes.get(0), "", 1);
  }

  public UserGroups groups() {
    return groups;
  }

  /** Returns the executor for the methods of {@link ReadableEntities}. */
  public Executor blocking() {
    return blocking;
  }

  /** Returns an ancestor by its key. */
  EntityRef<?, ?, ?> ancestor(String key) {
    return entities.get(types.named(Keys.typeOf(key)).type(), Keys.idOf(key));
  }

  /** Calls a listener when a user's groups may have changed; returns what cancels that. */
  Runnable watch(Principal who, Runnable listener) {
    return watch.add(who.user().orElseThrow(), listener);
  }
}
