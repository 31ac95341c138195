package dev.converge.client;

import java.util.Optional;
import java.util.concurrent.CompletionStage;

/**
 * A client for one claim: an id that at most one owner holds. Its commands are {@linkplain
 * Write#FINAL final writes}, so they time out while a replica is unreachable. Such a command may
 * still take effect; repeat it to learn the outcome. Thread-safe.
 */
public final class ClaimClient {
  private final EntityClient entities;
  private final String id;

  ClaimClient(EntityClient entities, String id) {
    this.entities = entities;
    this.id = id;
  }

  private static Optional<String> owner(Entity entity) {
    return Optional.ofNullable(entity.state().path("owner").textValue());
  }

  /** Returns the owner that the responding node knows, which need not be the final one. */
  public CompletionStage<Optional<String>> owner() {
    return Later.map(entities.get(id), ClaimClient::owner);
  }

  /** Takes the claim if it is free, and returns whether this owner now holds it. */
  public CompletionStage<Boolean> take(String owner) {
    return take(owner, Command.of("take"));
  }

  /** Works like {@link #take(String)}, and stores what the claim stands for if it was free. */
  public CompletionStage<Boolean> take(String owner, String value) {
    return take(owner, Command.of("take").with("value", value));
  }

  private CompletionStage<Boolean> take(String owner, Command command) {
    return Later.map(
        entities.run(id, command.with("owner", owner), Write.FINAL),
        entity -> owner(entity).equals(Optional.of(owner)));
  }

  /** Frees the claim if this owner holds it, and returns who holds it afterwards. */
  public CompletionStage<Optional<String>> release(String owner) {
    return Later.map(
        entities.run(id, Command.of("release").with("owner", owner), Write.FINAL),
        ClaimClient::owner);
  }
}
