package dev.converge.replica.entity.command;

import dev.converge.crdt.clock.VersionVector;
import dev.converge.entity.internal.types.AuthorOnNode;
import dev.converge.entity.internal.types.Keys;
import dev.converge.entity.internal.types.NamedRequest;
import dev.converge.pekko.CommandAuthor;
import dev.converge.pekko.CommandUser;
import dev.converge.pekko.EntityUnavailableException;
import dev.converge.replica.clock.ClockVote;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The author of a request, as the command handler sees it. Subclasses supply the seen state. */
abstract class RequestAuthor<S>
    implements CommandAuthor<S>, SideEffects<S>, AuthorOnNode, NamedRequest {
  private final CommandRequest request;
  private final long parked;
  private final LiveEntity<?, ?, S> live;
  private @Nullable Consumer<S> sideEffects;

  RequestAuthor(LiveEntity<?, ?, S> live, CommandRequest request) {
    this.parked = live.memory().parked().count();
    this.request = request;
    this.live = live;
  }

  @Override
  public Now now() {
    ClockVote vote = live.clock().vote();
    if (!vote.isConfirmed()) {
      throw new EntityUnavailableException(
          "this node cannot tell the time for %s, because %s, or use another node"
              .formatted(Keys.shown(live.kind().type().key(live.id())), vote.doubt(name -> name)),
          null);
    }
    return new Now(vote.earliest(), vote.latest());
  }

  @Override
  public VersionVector version() {
    return live.version();
  }

  @Override
  public String requestName() {
    return request.name() != null
        ? "id " + request.name().value()
        : "at " + live.self() + " " + live.version().get(live.self());
  }

  @Override
  public boolean hasLoaded() {
    return request.hasLoaded();
  }

  @Override
  public Optional<CommandUser> user() {
    return request.user();
  }

  @Override
  public long parkedEventCount() {
    return parked;
  }

  @Override
  public void afterCommit(Consumer<S> action) {
    sideEffects = action;
  }

  @Nullable Consumer<S> sideEffects() {
    return sideEffects;
  }
}
