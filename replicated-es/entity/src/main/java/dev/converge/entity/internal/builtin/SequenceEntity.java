package dev.converge.entity.internal.builtin;

import dev.converge.crdt.algebra.Crdt;
import dev.converge.crdt.causal.DotConflictException;
import dev.converge.crdt.clock.Dot;
import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.internal.Sha256;
import dev.converge.crdt.sequence.Pending;
import dev.converge.engine.conflict.Conflict;
import dev.converge.engine.conflict.ConflictResolver;
import dev.converge.engine.conflict.Decision;
import dev.converge.engine.fold.EventContext;
import dev.converge.entity.internal.types.DeltaEntity;
import dev.converge.entity.internal.types.NamedRequest;
import dev.converge.entity.internal.value.BuiltInCode;
import dev.converge.node.json.Fields;
import dev.converge.node.json.Json;
import dev.converge.pekko.CommandAuthor;
import dev.converge.pekko.Effect;
import dev.converge.pekko.ReplicatedEntity;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Set;
import java.util.stream.Collectors;

/** A text or a list as an entity: events are deltas of the CRDT, and the state is their merge. */
final class SequenceEntity<S extends Crdt<S>, C>
    extends ReplicatedEntity<SequenceCommand, SequenceDelta, S>
    implements DeltaEntity, BuiltInCode {
  private static final String REMEDY = "; give each writer its own 'author'";

  private final SequenceKind<S, C> kind;

  SequenceEntity(SequenceKind<S, C> kind) {
    this.kind = kind;
  }

  @Override
  public S emptyState() {
    return kind.ofRuns(Json.object());
  }

  @Override
  public Effect<SequenceDelta> onCommand(S state, SequenceCommand command) {
    return onCommand(state, command, () -> state);
  }

  @Override
  public Effect<SequenceDelta> onCommand(
      S state, SequenceCommand command, CommandAuthor<S> author) {
    SequenceDelta delta = delta(command, author);
    if (delta.runs().isEmpty() && delta.deletions().isEmpty()) {
      return Effect.none();
    }
    S after;
    try {
      after = kind.merge(state, delta);
    } catch (DotConflictException e) {
      return Effect.refuse(
          "id-taken", "the id " + e.dot() + " already identifies another element" + REMEDY);
    }
    Pending before = kind.pending(state);
    Pending pending = kind.pending(after);
    if (pending.elements() > before.elements() || pending.deletions() > before.deletions()) {
      return Effect.refuse(
          "unknown-elements",
          "the change refers to unknown elements; send the earlier changes first");
    }
    if (!delta.runs().isEmpty() && kind.characters(after) > Document.MAX_CHARACTERS) {
      return Effect.refuse(
          "a text or list is limited to " + Document.MAX_CHARACTERS + " characters");
    }
    return Effect.persist(delta);
  }

  /** A delta names elements by id; only positions depend on what the author saw. */
  @Override
  public boolean usesContext(SequenceCommand command) {
    return command instanceof SequenceCommand.Splice;
  }

  /** Turns positions into ids. */
  SequenceDelta delta(SequenceCommand command, CommandAuthor<S> author) {
    if (!(command instanceof SequenceCommand.Splice splice)) {
      return ((SequenceCommand.Merge) command).delta();
    }
    S seen = author.state();
    int length = kind.size(seen);
    if (splice.index() < 0 || splice.delete() < 0 || splice.delete() > length - splice.index()) {
      throw new IllegalArgumentException(
          "index "
              + splice.index()
              + " and delete "
              + splice.delete()
              + " are out of range for length "
              + length);
    }
    C content =
        kind.read(Fields.of("the command", Json.object().set(kind.field, splice.content())));
    String name = splice.author() != null ? splice.author() : derivedName(author);
    S inserted = kind.insert(seen, ReplicaId.of(name), splice.index(), content);
    return kind.delta(inserted.merge(kind.delete(seen, splice.index(), splice.delete())));
  }

  /** Returns an author name for one request. */
  private static String derivedName(CommandAuthor<?> author) {
    String request = author instanceof NamedRequest named ? named.requestName() : "";
    byte[] hash = Sha256.of(request.getBytes(StandardCharsets.UTF_8));
    return "_" + Long.toUnsignedString(ByteBuffer.wrap(hash).getLong(), 36);
  }

  @Override
  public S onEvent(S state, SequenceDelta event, EventContext context) {
    try {
      return kind.merge(state, event);
    } catch (DotConflictException e) {
      // The resolver is not asked where the other use of the id is too old to be a rival.
      return state;
    }
  }

  /** Discards, with a reason, the later of two changes that gave one id to different elements. */
  @Override
  public ConflictResolver<S, SequenceDelta> conflicts() {
    return new ConflictResolver<>() {
      @Override
      public Set<String> conflictKeys(SequenceDelta event) {
        return event
            .runs()
            .propertyStream()
            .map(run -> Dot.parse(run.getKey()).replica().name())
            .collect(Collectors.toSet());
      }

      @Override
      public Decision<SequenceDelta> decide(Conflict<S, SequenceDelta> conflict) {
        try {
          kind.merge(conflict.state(), conflict.event().payload());
          return Decision.apply("merged");
        } catch (DotConflictException e) {
          return Decision.discard(
              "author-reused: the id " + e.dot() + " stands for another element" + REMEDY);
        }
      }
    };
  }
}
