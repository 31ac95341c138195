package dev.converge.node.rules;

import static java.util.concurrent.CompletableFuture.completedFuture;

import com.fasterxml.jackson.databind.JsonNode;
import dev.converge.engine.fold.UserCodeException;
import dev.converge.node.entity.HostedType;
import dev.converge.node.security.access.AccessRules;
import dev.converge.node.security.access.EntitySource;
import dev.converge.node.security.access.User;
import dev.converge.pekko.EntityRef;
import dev.converge.pekko.entity.command.CommandGuard;
import dev.converge.pekko.entity.command.Guardable;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Applies a {@link RuleBook} to the entities of a node. */
final class CelAccessRules implements AccessRules {
  private final RuleBook book;
  private final States states;
  private final BooleanSupplier isLagging;
  private final Set<String> granting;

  CelAccessRules(RuleBook book, States states, BooleanSupplier isLagging) {
    this.book = book;
    this.states = states;
    this.isLagging = isLagging;
    this.granting =
        book.types().stream()
            .filter(type -> book.rulesOf(type).hasGrants())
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
  public String decidingType(String type) {
    return book.decidingType(type);
  }

  @Override
  public Set<String> readers(String type, String id, Object state) {
    String deciding = decidingType(type);
    try {
      return book.readers(type, id, states.of(deciding, state));
    } catch (UserCodeException e) {
      book.rulesOf(deciding)
          .report(RuleKind.READERS, id, new RuleException("failed: " + e.getMessage()));
      return Set.of();
    }
  }

  @Override
  public Map<String, Set<String>> grants(String type, String id, Object state) {
    return granting.contains(type)
        ? book.rulesOf(type).grants(id, states.of(type, state))
        : Map.of();
  }

  @Override
  public CompletionStage<Set<String>> readersOf(String type, String id, EntitySource from) {
    String deciding = decidingType(type);
    return states.read(deciding, id, from).thenApply(it -> book.readers(type, id, it));
  }

  @Override
  public CompletionStage<Boolean> mayReadHistory(
      String type, String id, User user, EntitySource from) {
    String deciding = decidingType(type);
    return states
        .read(deciding, id, from)
        .thenApply(content -> book.mayReadHistory(type, id, user, content));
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
    if (user == null && book.schemaOf(name).isEmpty()) {
      return ref;
    }
    Supplier<CompletionStage<CommandGuard<S>>> guards;
    if (user != null && book.followsAnother(name)) {
      guards =
          () ->
              states
                  .read(decidingType(name), id, from)
                  .thenApply(followed -> this.<S>guardOf(name, id, user, followed));
    } else {
      guards = () -> completedFuture(this.<S>guardOf(name, id, user, null));
    }
    return Guardable.guard(ref, guards);
  }

  private <S> CommandGuard<S> guardOf(
      String type, String id, @Nullable User user, @Nullable Content followed) {
    return new WriteGuard<>(book, states, isLagging, type, id, user, followed);
  }
}
