package dev.converge.entity.internal.builtin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.node.IntNode;
import dev.converge.crdt.clock.HybridTimestamp;
import dev.converge.crdt.clock.ReplicaId;
import dev.converge.engine.event.EventFields;
import dev.converge.engine.event.ReplicatedEvent;
import dev.converge.engine.fold.Folded;
import dev.converge.engine.internal.fold.FoldOptions;
import dev.converge.engine.internal.fold.FoldRules;
import dev.converge.engine.internal.replica.EntityReplica;
import dev.converge.engine.internal.sync.SyncLimits;
import dev.converge.entity.internal.builtin.Document.Command;
import dev.converge.entity.internal.builtin.DocumentPolicy.OnCreateCreate;
import dev.converge.entity.internal.builtin.DocumentPolicy.OnDeleteUpdate;
import dev.converge.entity.internal.builtin.DocumentPolicy.Resolver;
import dev.converge.node.entity.PathEdit;
import dev.converge.pekko.Effect;
import dev.converge.pekko.EventCodec;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

/** A document event is judged by the settings that it names, whatever the reader's are. */
class NamedSettingsTest {
  private static final EventCodec<DocumentEvent> CODEC = EventCodec.cbor(DocumentEvent.class);
  private static final List<DocumentPolicy> POLICIES = policies();

  private static List<DocumentPolicy> policies() {
    List<DocumentPolicy> all = new ArrayList<>();
    for (OnCreateCreate creations : List.of(OnCreateCreate.MERGE, OnCreateCreate.FIRST_WINS)) {
      for (OnDeleteUpdate deletions :
          List.of(OnDeleteUpdate.DELETE_WINS, OnDeleteUpdate.UPDATE_WINS)) {
        for (Resolver resolver :
            List.of(
                Resolver.LAST_WRITER_WINS,
                Resolver.FIELD_MERGE,
                Resolver.MANUAL,
                Resolver.LAST_EDIT_WINS)) {
          all.add(new DocumentPolicy(resolver, deletions, creations));
        }
      }
    }
    return all;
  }

  @Test
  void the_codes_of_settings_never_change() {
    assertThat(POLICIES.stream().map(DocumentPolicy::code))
        .containsExactly(0, 1, 2, 3, 16, 17, 18, 19, 64, 65, 66, 67, 80, 81, 82, 83);
    assertThat(POLICIES.stream().map(policy -> DocumentPolicy.of(policy.code())))
        .isEqualTo(POLICIES);
    assertThatThrownBy(() -> DocumentPolicy.of(4)).hasMessageContaining("upgrade this node");
  }

  @Test
  void the_kinds_of_an_event_do_not_depend_on_the_settings_of_its_reader() {
    DocumentEvent whole = new DocumentEvent.Written(Map.of("price", IntNode.valueOf(1)), false);
    assertThat(POLICIES.stream().map(reader -> new Document(reader).conflicts().kinds(whole)))
        .containsOnly(Set.of(DocumentRules.WRITE, DocumentRules.FIELD + "price"));
  }

  @Test
  void every_reader_decides_as_the_writers_did() {
    for (DocumentPolicy written : POLICIES) {
      for (int seed = 0; seed < 10; seed++) {
        List<ReplicatedEvent<DocumentEvent>> events = history(new Random(seed), () -> written);
        List<Object> expected = outcome(new Document(written), events);
        for (DocumentPolicy reader : POLICIES) {
          assertThat(outcome(new Document(reader), events))
              .as("seed %s, written under %s, read under %s", seed, written, reader)
              .isEqualTo(expected);
        }
      }
    }
  }

  @Test
  void writers_with_different_settings_converge() {
    for (int seed = 0; seed < 300; seed++) {
      Random random = new Random(seed);
      Supplier<DocumentPolicy> any = () -> POLICIES.get(random.nextInt(POLICIES.size()));
      DocumentPolicy first = any.get();
      List<ReplicatedEvent<DocumentEvent>> events = history(random, any);
      assertThat(outcome(new Document(any.get(), first, DocumentExpiry.NONE), events))
          .as("seed %s", seed)
          .isEqualTo(outcome(new Document(any.get(), first, DocumentExpiry.NONE), events));
    }
  }

  /** Returns eight events, each by an author who has seen a random prefix of the others. */
  private static List<ReplicatedEvent<DocumentEvent>> history(
      Random random, Supplier<DocumentPolicy> policies) {
    List<ReplicatedEvent<DocumentEvent>> events = new ArrayList<>();
    while (events.size() < 8) {
      Document document = new Document(policies.get());
      var author = replica("r" + events.size(), document);
      author.load(events.subList(0, random.nextInt(events.size() + 1)));
      Command command = new Command.MadeAt(random.nextInt(100), command(random));
      if (document.onCommand(author.state(), command)
          instanceof Effect.Persist<DocumentEvent> effect) {
        DocumentEvent event = effect.events().get(0);
        EventFields fields =
            EventFields.of(FoldRules.NEWEST, null).withSettings(document.settings());
        HybridTimestamp time = new HybridTimestamp(100 + events.size(), 0);
        events.add(
            author.mint(event, CODEC.encode(event), time, 2, null, fields, author.context()));
      }
    }
    return events;
  }

  private static Command command(Random random) {
    String field = "f" + random.nextInt(2);
    IntNode value = IntNode.valueOf(random.nextInt(100));
    return switch (random.nextInt(5)) {
      case 0 -> new Command.Delete();
      case 1 -> new Command.Replace(Map.of(field, value));
      case 2 -> new Command.Edit(List.of(PathEdit.assign(List.of(field), value)));
      default -> new Command.Patch(Map.of(field, value));
    };
  }

  private static List<Object> outcome(
      Document document, List<ReplicatedEvent<DocumentEvent>> events) {
    var reader = replica("reader", document);
    reader.load(events);
    return List.of(
        reader.state(), reader.history(0, 100).events().stream().map(Folded::decision).toList());
  }

  private static EntityReplica<Document.State, DocumentEvent> replica(
      String name, Document document) {
    return new EntityReplica<>(
        ReplicaId.of(name),
        document.model(),
        100,
        SyncLimits.events(100),
        new FoldOptions(name, true));
  }
}
