package dev.converge.node.http.rules;

import dev.converge.node.http.Call;
import dev.converge.node.security.access.AccessRules;
import dev.converge.node.security.access.Principal;
import dev.converge.node.security.access.User;
import dev.converge.pekko.EntityAnswer;
import dev.converge.pekko.EntityRef;
import dev.converge.pekko.EntityType;
import dev.converge.replica.threads.Failures;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Flow;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Applies the {@link AccessRules} to reads. For a caller who is not subject to them, each check
 * passes at once. For a user, an entity that is foreign, missing or erased gives the same 404.
 * Thread-safe; nothing blocks.
 */
public final class RuleCheck {
  /** For a node without rules and schemas. */
  public static final RuleCheck NONE = new RuleCheck(AccessRules.NONE, Optional.empty());

  private final AccessRules rules;
  private final Optional<Readers> readers;

  /**
   * Creates the check.
   *
   * @param readers empty for a node without users
   */
  public RuleCheck(AccessRules rules, Optional<Readers> readers) {
    this.rules = rules;
    this.readers = readers;
  }

  /** Returns whether the caller is subject to the rules. */
  public static boolean applies(Call call) {
    return call.who().user().isPresent();
  }

  public AccessRules rules() {
    return rules;
  }

  /** Returns the source of users' groups and entities' readers, for a caller under the rules. */
  public Readers readers() {
    return readers.orElseThrow(() -> new IllegalStateException("this node has no access rules"));
  }

  /**
   * Returns the calling user with all groups. The groups include the memberships that the request's
   * session has seen, unless the request asks for a local read. They are for writes: to decide on a
   * read, use {@link #withGroups}.
   */
  public CompletionStage<User> user(Call call) {
    return readers().awaitSession(call).thenCompose(_ -> readers().user(call.who()));
  }

  /** Reads with the groups of {@link #user}, and again if the user loses one of them meanwhile. */
  public <T> CompletionStage<T> withGroups(Call call, Function<User, CompletionStage<T>> read) {
    return readers().awaitSession(call).thenCompose(_ -> readers().check(call.who()).around(read));
  }

  /** Completes if the caller may read an entity. */
  public CompletionStage<Void> requireReader(Call call, EntityType<?, ?, ?> type, String id) {
    if (!applies(call)) {
      return CompletableFuture.allOf();
    }
    return readers()
        .awaitSession(call)
        .thenCompose(_ -> readers().mayRead(call.who(), type, id))
        .thenAccept(isReader -> {
          if (!isReader) {
            throw Readers.notFound(type, id);
          }
        });
  }

  /**
   * Reads something other than the state of an entity. The first check keeps the read's failures
   * from a stranger, and the second an outcome from after the caller lost access.
   */
  public <T> CompletionStage<T> reading(
      Call call, EntityType<?, ?, ?> type, String id, Supplier<CompletionStage<T>> read) {
    if (!applies(call)) {
      return read.get();
    }
    Supplier<CompletionStage<Void>> check = () -> requireReader(call, type, id);
    return check.get().thenCompose(_ -> checked(Failures.attempt(read), check));
  }

  /** Returns the result or failure of a read only if a check passes after it. */
  public static <T> CompletionStage<T> checked(
      CompletionStage<T> read, Supplier<CompletionStage<Void>> check) {
    return read.handle((_, _) -> true).thenCompose(_ -> check.get()).thenCompose(_ -> read);
  }

  /** Returns the result of a read of an entity's state, if the caller may read that state. */
  public <S> CompletionStage<EntityAnswer<S>> state(
      Call call, EntityType<?, ?, S> type, String id, CompletionStage<EntityAnswer<S>> read) {
    if (!applies(call)) {
      return read;
    }
    Principal who = call.who();
    return read.exceptionallyCompose(error -> readers().<EntityAnswer<S>>fail(who, type, id, error))
        .thenCompose(answer ->
            readers()
                .awaitSession(call)
                .thenCompose(_ -> readers().require(who, type, answer))
                .thenApply(_ -> answer));
  }

  /** Returns an entity's changes, which end with a 404 {@code Problem} if access is lost. */
  public <S> Flow.Publisher<EntityAnswer<S>> changes(
      Principal who, EntityType<?, ?, S> type, EntityRef<?, ?, S> ref) {
    if (who.user().isEmpty()) {
      return ref.changes();
    }
    Readers source = readers();
    return subscriber -> new ReadableChanges<S>(source, who, type, ref.id(), subscriber).start(ref);
  }
}
