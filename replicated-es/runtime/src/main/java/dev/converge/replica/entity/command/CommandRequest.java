package dev.converge.replica.entity.command;

import dev.converge.crdt.clock.VersionVector;
import dev.converge.engine.event.Attribution;
import dev.converge.engine.event.OriginId;
import dev.converge.pekko.CommandUser;
import dev.converge.pekko.EntityAnswer;
import io.opentelemetry.api.trace.Span;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A command's options (see {@link dev.converge.pekko.RunOptions}), span, precondition and guard,
 * and this replica's floor.
 */
public record CommandRequest(
    @Nullable OriginId name,
    @Nullable VersionVector seen,
    @Nullable Long commandHash,
    List<OriginId> own,
    @Nullable Long notAfter,
    @Nullable String author,
    @Nullable Span span,
    @Nullable Predicate<EntityAnswer<?>> condition,
    VersionVector floor,
    @Nullable CommandGuard<?> guard,
    @Nullable Attempt attempt,
    Attribution attribution) {
  public static final CommandRequest PLAIN = new CommandRequest(null, null, null);

  public CommandRequest(
      @Nullable OriginId name,
      @Nullable VersionVector seen,
      @Nullable Long commandHash,
      List<OriginId> own,
      @Nullable Long notAfter,
      @Nullable String author,
      @Nullable Span span,
      @Nullable Predicate<EntityAnswer<?>> condition,
      VersionVector floor) {
    this(
        name,
        seen,
        commandHash,
        own,
        notAfter,
        author,
        span,
        condition,
        floor,
        null,
        null,
        Attribution.NONE);
  }

  public CommandRequest(
      @Nullable OriginId name, @Nullable VersionVector seen, @Nullable Long commandHash) {
    this(name, seen, commandHash, List.of(), null, null, null, null, VersionVector.empty());
  }

  /** A condition that makes its command run as a linearizable one, whatever its type. */
  public record Ordered(Predicate<EntityAnswer<?>> condition)
      implements Predicate<EntityAnswer<?>> {
    @Override
    public boolean test(EntityAnswer<?> entity) {
      return condition.test(entity);
    }
  }

  public boolean isOrdered() {
    return condition instanceof Ordered;
  }

  public CommandRequest onlyIf(Predicate<EntityAnswer<?>> test) {
    return new CommandRequest(
        name,
        seen,
        commandHash,
        own,
        notAfter,
        author,
        span,
        test,
        floor,
        guard,
        attempt,
        attribution);
  }

  public CommandRequest attributed(Attribution claims) {
    return claims.isEmpty()
        ? this
        : new CommandRequest(
            name,
            seen,
            commandHash,
            own,
            notAfter,
            author,
            span,
            condition,
            floor,
            guard,
            attempt,
            claims);
  }

  public CommandRequest guardedBy(CommandGuard<?> by) {
    return new CommandRequest(
        name,
        seen,
        commandHash,
        own,
        notAfter,
        author,
        span,
        condition,
        floor,
        by,
        attempt,
        attribution);
  }

  /** Returns a linearizable request, which sees all events whatever its author had seen. */
  public CommandRequest as(Attempt next) {
    return new CommandRequest(
        name,
        null,
        commandHash,
        List.of(),
        notAfter,
        author,
        span,
        condition,
        floor,
        guard,
        next,
        attribution);
  }

  /** Returns false if the author wrote without reading the entity first. */
  boolean hasLoaded() {
    return seen == null || !seen.isEmpty();
  }

  /** Returns the user that the command handler receives. */
  Optional<CommandUser> user() {
    Optional<CommandUser> user = guard == null ? Optional.empty() : guard.user();
    return user.isPresent() || author == null
        ? user
        : Optional.of(new CommandUser(author, Set.of()));
  }
}
