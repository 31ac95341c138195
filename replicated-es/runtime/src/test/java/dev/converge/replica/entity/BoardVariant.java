package dev.converge.replica.entity;

import dev.converge.engine.conflict.Conflict;
import dev.converge.engine.conflict.ConflictResolver;
import dev.converge.engine.conflict.Decision;
import dev.converge.engine.conflict.Resolvers;
import dev.converge.engine.fold.EventContext;
import dev.converge.pekko.Board;
import dev.converge.pekko.Choice;
import dev.converge.pekko.CommandAuthor;
import dev.converge.pekko.Effect;
import dev.converge.pekko.OpenConflict;
import dev.converge.pekko.ReplicatedEntity;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * A {@link Board} whose code asks other things about rivals, and whose commands use their author's
 * state.
 */
public final class BoardVariant extends ReplicatedEntity<Board.Command, Board.Event, Board.State> {
  public enum Kind {
    /** The handler lists all rivals, and the resolver escalates. */
    LISTING,
    /** The resolver asks for the first and the last rival only. */
    ENDS,
    /** The order of events does not matter, but which execution of a request counts does. */
    COMMUTING
  }

  private final Board board = new Board();
  private final Kind kind;

  public BoardVariant(Kind kind) {
    this.kind = kind;
  }

  @Override
  public Board.State emptyState() {
    return board.emptyState();
  }

  @Override
  public Effect<Board.Event> onCommand(Board.State state, Board.Command command) {
    return board.onCommand(state, command);
  }

  /** Writes the hash of what the author saw into the first event, where a test can check it. */
  @Override
  public Effect<Board.Event> onCommand(
      Board.State state, Board.Command command, CommandAuthor<Board.State> author) {
    List<String> texts = new ArrayList<>(command.texts());
    if (!texts.isEmpty()) {
      texts.set(0, texts.get(0) + saw(author.state()));
    }
    return onCommand(state, new Board.Command(command.place(), texts));
  }

  public static String saw(Board.State state) {
    return " saw " + state.hashCode();
  }

  @Override
  public Effect<Board.Event> onDecision(
      Board.State state, OpenConflict<Board.Event> conflict, Choice<Board.Command> choice) {
    return board.onDecision(state, conflict, choice);
  }

  @Override
  public boolean commutes() {
    return kind == Kind.COMMUTING;
  }

  @Override
  public Board.State onEvent(Board.State state, Board.Event event, EventContext context) {
    if (kind == Kind.LISTING) {
      return board.onEvent(state, event, context);
    }
    SortedMap<String, String> places = new TreeMap<>(state.places());
    if (kind == Kind.COMMUTING) {
      places.put(context.dot().toString(), event.text());
    } else {
      String before = places.getOrDefault(event.place(), "");
      List<Object> read =
          List.of(before, event.text(), context.dependencies().size(), context.concurrent());
      places.put(event.place(), String.valueOf(read.hashCode()));
    }
    return new Board.State(places, List.of());
  }

  @Override
  public ConflictResolver<Board.State, Board.Event> conflicts() {
    return switch (kind) {
      case LISTING -> board.conflicts();
      case COMMUTING -> Resolvers.none();
      case ENDS -> Resolvers.custom(event -> Set.of("all"), BoardVariant::byEnds);
    };
  }

  private static Decision<Board.Event> byEnds(Conflict<Board.State, Board.Event> conflict) {
    Board.Event event = conflict.event().payload();
    String ends =
        conflict.latestRival().dot()
            + (event.place().startsWith("e") ? " " + conflict.earliestRival().dot() : "");
    return event.place().equals("d1")
        ? Decision.discard(ends)
        : Decision.replace(
            new Board.Event(event.place(), event.text() + ends, null, List.of()), ends);
  }
}
