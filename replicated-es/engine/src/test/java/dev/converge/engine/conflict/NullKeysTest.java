package dev.converge.engine.conflict;

import static dev.converge.engine.support.Events.event;
import static org.assertj.core.api.Assertions.assertThat;

import dev.converge.engine.internal.fold.NaiveFold;
import dev.converge.engine.support.Models.Model;
import dev.converge.engine.support.Note;
import java.util.Collections;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class NullKeysTest {
  static Stream<ConflictResolver<Integer, Note>> resolvers() {
    Function<Note, String> none = note -> null;
    return Stream.of(
        Resolvers.lastWriterWins(none),
        Resolvers.firstWriterWins(none),
        Resolvers.addWins(none, note -> true),
        Resolvers.removeWins(none, note -> true),
        Resolvers.deleteUpdate(DeletePolicy.DELETE_WINS, none, note -> true),
        Resolvers.createCreate(CreatePolicy.MERGE, none, note -> true),
        Resolvers.createCreate(none, note -> true, (first, second) -> first),
        Resolvers.byPriority(none, note -> 1),
        Resolvers.fieldMerge(note -> null),
        Resolvers.fieldMerge(note -> Collections.singletonMap(null, 1), (note, only) -> note),
        Resolvers.mergeByIntent("list", note -> null, (note, edits) -> note),
        Resolvers.escalate(note -> null, false),
        Resolvers.escalate(note -> Collections.singleton(null), false),
        Resolvers.custom(note -> null, conflict -> Decision.discard("conflict")),
        Resolvers.inTurn(List.of(Resolvers.firstWriterWins(none))));
  }

  @ParameterizedTest
  @MethodSource("resolvers")
  void anEventWhoseKeyIsNullConflictsWithNothing(ConflictResolver<Integer, Note> resolver) {
    Note note = Note.on("board", "closed");
    Model<Integer> counting = new Model<>(0, (count, event, context) -> count + 1, resolver, false);

    assertThat(resolver.conflictKeys(note)).isEmpty();
    resolver.kinds(note);
    assertThat(
            NaiveFold.fold(counting, List.of(event("a:1", 1, note), event("b:1", 2, note))).state())
        .isEqualTo(2);
  }
}
