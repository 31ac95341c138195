package dev.converge.pekko.entity.command;

import dev.converge.pekko.CommandAuthor;
import dev.converge.pekko.CommandUser;
import java.util.Optional;

/** The author of a request, as the command handler sees it. Subclasses supply the seen state. */
abstract class RequestAuthor<S> implements CommandAuthor<S> {
  private final CommandRequest request;

  RequestAuthor(CommandRequest request) {
    this.request = request;
  }

  @Override
  public boolean hasLoaded() {
    return request.hasLoaded();
  }

  @Override
  public Optional<CommandUser> user() {
    return request.user();
  }
}
