package dev.converge.node.http.entity;

import com.fasterxml.jackson.databind.JsonNode;
import dev.converge.engine.event.Attribution;
import dev.converge.engine.event.OriginId;
import dev.converge.node.config.EntitiesConfig.Levels;
import dev.converge.node.history.Author;
import dev.converge.node.http.Call;
import dev.converge.node.http.ClientContext;
import dev.converge.node.http.Problem;
import dev.converge.node.http.ReadParameter;
import dev.converge.node.http.Responses;
import dev.converge.node.http.auth.NamedUsers;
import dev.converge.node.http.rules.RuleCheck;
import dev.converge.node.json.Json;
import dev.converge.pekko.EntityType;
import dev.converge.pekko.ReadLevel;
import dev.converge.pekko.RunOptions;
import dev.converge.pekko.SessionToken;
import dev.converge.pekko.WriteLevel;
import dev.converge.replica.entity.command.CallerKeys;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * The options of an entity request: the consistency levels {@code ?write=} and {@code
 * ?consistency=}, or those that the configuration has for the type, {@code ?timeout=}, the session
 * in {@code Converge-Context}, and the {@code Idempotency-Key}.
 */
final class EntityLevels {
  private EntityLevels() {}

  /** Returns a command's options and author, without the author's context. */
  static RunOptions write(Call call, Levels defaults) {
    boolean isOfType =
        !call.query().containsKey("write") && defaults.write().equals(Levels.OF_TYPE);
    RunOptions options =
        RunOptions.DEFAULT
            .withLevel(
                isOfType
                    ? new WriteLevel.Default()
                    : writeLevel(call.query("write", defaults.write())))
            .by(Author.of(call.who()))
            .attributed(new Attribution(null, call.query().get(NamedUsers.PARAMETER)));
    Optional<Duration> limit = call.duration("timeout");
    return limit.isPresent() ? options.withLimit(limit.get()) : options;
  }

  /**
   * Adds the client's idempotency key, if any, so that a different command or user under that key
   * is refused. Commands are compared in canonical form. The key belongs to the options' author, if
   * they have one.
   *
   * @param command as the client sent it
   */
  static RunOptions named(
      EntityType<?, ?, ?> type, RunOptions options, Optional<OriginId> key, JsonNode command) {
    key.ifPresent(name -> requireUnreserved(type, name));
    String author = options.author();
    String user = options.attribution().onBehalfOf();
    JsonNode content = user == null ? command : Json.array().add(user).add(command);
    return key.map(it -> author != null ? ofCaller(it, author) : it)
        .map(name -> options.withRequest(name, Json.canonical(content)))
        .orElse(options);
  }

  /** A client that used a timer's request id first would turn the firing into a duplicate. */
  private static void requireUnreserved(EntityType<?, ?, ?> type, OriginId key) {
    if (!type.options().timers().isEmpty()
        && type.options().timers().stream().anyMatch(it -> it.reserves(key))) {
      throw Problem.badRequest(
          "the idempotency key '%s' is reserved for a timer of entity type '%s'; use another key"
              .formatted(key, type.name()));
    }
  }

  private static OriginId ofCaller(OriginId key, String author) {
    if (key.isPart() || key.value().length() > CallerKeys.MAX_KEY) {
      throw Problem.badRequest(
          "an idempotency key must have at most %s characters and no U+001F; use a shorter one, such as a UUID"
              .formatted(CallerKeys.MAX_KEY));
    }
    return CallerKeys.of(key, author);
  }

  private static WriteLevel writeLevel(String level) {
    if (level.equals("local")) {
      return WriteLevel.local();
    }
    if (level.equals("majority")) {
      return WriteLevel.majority();
    }
    if (level.equals("final")) {
      return WriteLevel.finality();
    }
    try {
      return WriteLevel.replicas(Integer.parseInt(level));
    } catch (IllegalArgumentException e) {
      throw Problem.badParameter(
          "write",
          "query parameter 'write' must be local, majority, final, or a positive number of replicas, not '"
              + level
              + "'");
    }
  }

  static ReadLevel read(Call call, Levels defaults) {
    Optional<String> wanted = ReadParameter.of(call);
    String level = wanted.orElseGet(defaults::read);
    if (wanted.isEmpty() && level.equals(Levels.OF_TYPE)) {
      return ReadLevel.local();
    }
    if (wanted.isEmpty() && level.equals("session")) {
      return session(call).map(ReadLevel::session).orElseGet(ReadLevel::local);
    }
    return switch (level) {
      case "local" -> ReadLevel.local();
      case "majority" -> ReadLevel.majority();
      case "linearizable" -> ReadLevel.linearizable();
      case "session" -> ReadLevel.session(requiredSession(call));
      default ->
          throw Problem.badParameter(
              "consistency",
              "query parameter 'consistency' must be local, session, majority or linearizable, not '"
                  + level
                  + "'");
    };
  }

  /**
   * Completes once a list of the ids with these prefixes can be read at the request's level, which
   * is {@code local} unless the request asks for {@code session}.
   */
  static CompletionStage<Void> awaitList(Call call, EntityHost entities, List<String> prefixes) {
    Optional<SessionToken> token = listSession(call);
    Duration limit = limit(call);
    if (token.isPresent() && RuleCheck.applies(call)) {
      // The memberships that the session has seen can be in any partition.
      return entities.awaitSession(token.get(), "", limit);
    }
    List<CompletableFuture<Void>> waits = new ArrayList<>();
    if (token.isPresent()) {
      for (String prefix : prefixes) {
        waits.add(entities.awaitSession(token.get(), prefix, limit).toCompletableFuture());
      }
    }
    return CompletableFuture.allOf(waits.toArray(new CompletableFuture<?>[0]));
  }

  /** Returns the session that a list must reflect; empty at the level {@code local}. */
  static Optional<SessionToken> listSession(Call call) {
    String level = ReadParameter.of(call).orElse("local");
    if (!level.equals("local") && !level.equals("session")) {
      throw Problem.badParameter(
          "consistency",
          "query parameter 'consistency' must be local or session for a list, not '" + level + "'");
    }
    return level.equals("session") ? Optional.of(requiredSession(call)) : Optional.empty();
  }

  private static SessionToken requiredSession(Call call) {
    return session(call)
        .orElseThrow(() ->
            Problem.badRequest(
                "'"
                    + ReadParameter.name(call)
                    + "=session' requires the request header '"
                    + Responses.CONTEXT_HEADER
                    + "' with the value from an earlier response"));
  }

  static @Nullable Duration limit(Call call) {
    return call.duration("timeout").orElse(null);
  }

  /** Returns the client's entity session, if it sent a context. */
  static Optional<SessionToken> session(Call call) {
    return ClientContext.of(call).map(ClientContext::entities);
  }

  /**
   * Returns whether the command's causal context is only the session, so that all later events are
   * concurrent with it.
   */
  static boolean seesOnlySession(Call call) {
    String seen = call.query("seen", "all");
    if (!seen.equals("all") && !seen.equals("context")) {
      throw Problem.badParameter(
          "seen", "query parameter 'seen' must be all or context, not '" + seen + "'");
    }
    if (seen.equals("context") && call.header(Responses.CONTEXT_HEADER).isEmpty()) {
      throw Problem.badRequest(
          "'seen=context' requires the request header '"
              + Responses.CONTEXT_HEADER
              + "' with the value from the response that the command is based on");
    }
    return seen.equals("context");
  }
}
