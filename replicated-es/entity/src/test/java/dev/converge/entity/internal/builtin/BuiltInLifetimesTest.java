package dev.converge.entity.internal.builtin;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.BooleanNode;
import com.fasterxml.jackson.databind.node.LongNode;
import com.fasterxml.jackson.databind.node.NullNode;
import com.fasterxml.jackson.databind.node.TextNode;
import dev.converge.entity.internal.builtin.Document.Command;
import dev.converge.entity.internal.builtin.DocumentPolicy.OnCreateCreate;
import dev.converge.entity.internal.builtin.DocumentPolicy.OnDeleteUpdate;
import dev.converge.entity.internal.builtin.DocumentPolicy.Resolver;
import dev.converge.node.entity.Cart;
import dev.converge.node.entity.CartEvent;
import dev.converge.node.entity.CartType;
import dev.converge.node.entity.PathEdit;
import dev.converge.node.entity.Rig;
import dev.converge.pekko.CommandRefusedException;
import dev.converge.pekko.Effect;
import dev.converge.pekko.EventCodec;
import java.math.BigInteger;
import java.time.Duration;
import java.time.Instant;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;
import org.junit.jupiter.api.Test;

class BuiltInLifetimesTest {
  private static final DocumentPolicy POLICY =
      new DocumentPolicy(Resolver.FIELD_MERGE, OnDeleteUpdate.DELETE_WINS, OnCreateCreate.MERGE);
  private static final Map<String, JsonNode> BOTH = Map.of("a", text("old"), "b", text("new"));

  private static JsonNode text(String value) {
    return TextNode.valueOf(value);
  }

  private static Command patch(String field, JsonNode value) {
    return new Command.Patch(Map.of(field, value));
  }

  private static Rig<Command, DocumentEvent, Document.State> rig(
      String name, DocumentPolicy policy) {
    return new Rig<>(name, new Document(policy), EventCodec.cbor(DocumentEvent.class));
  }

  /** Runs a test with each policy, and with the node's event before and after the other one. */
  private static void inEveryCase(BiConsumer<DocumentPolicy, Integer> test) {
    for (Resolver resolver : Resolver.values()) {
      for (OnDeleteUpdate deletions : OnDeleteUpdate.values()) {
        for (OnCreateCreate creations : OnCreateCreate.values()) {
          for (int time : List.of(10, 30)) {
            test.accept(new DocumentPolicy(resolver, deletions, creations), time);
          }
        }
      }
    }
  }

  /** Returns a document after one node's command at a time, and another's commands from 20 on. */
  private static Document.State race(
      DocumentPolicy policy, List<Command> before, int time, Command own, Command... others) {
    var node = rig("a", policy);
    var other = rig("b", policy);
    node.run(1, patch("a", text("old")));
    before.forEach(command -> node.run(2, command));
    other.pull(node);
    node.run(time, own);
    for (int i = 0; i < others.length; i++) {
      other.run(20 + i, others[i]);
    }
    Rig.meet(node, other);
    assertThat(node.state()).as("%s at %d", policy, time).isEqualTo(other.state());
    return node.state();
  }

  @Test
  void aWriteThatTheExpiryHadNotSeenKeepsTheWholeDocument() {
    inEveryCase((policy, time) ->
        assertThat(
                race(policy, List.of(), time, new Command.Expire(), patch("b", text("new")))
                    .values())
            .as("%s at %d", policy, time)
            .isEqualTo(BOTH));
  }

  @Test
  void anExpiryBesideADeletionOrAnotherExpiryLeavesADeletedDocument() {
    inEveryCase((policy, time) -> {
      for (Command other : List.of(new Command.Delete(), new Command.Expire())) {
        Document.State state = race(policy, List.of(), time, new Command.Expire(), other);
        assertThat(state.status()).isEqualTo(Document.Status.DELETED);
        assertThat(state.fields()).containsOnlyKeys("a");
      }
    });
  }

  @Test
  void aRestoreThatThePurgeHadNotSeenKeepsTheWholeDocument() {
    inEveryCase((policy, time) -> {
      List<Command> expired = List.of(new Command.Expire());
      Command purge = new Command.Purge();
      Command restore = new Command.Restore();
      assertThat(race(policy, expired, time, purge, restore, patch("b", text("new"))).values())
          .as("%s at %d", policy, time)
          .isEqualTo(BOTH);
      assertThat(race(policy, expired, time, purge, restore, new Command.Delete()).fields())
          .as("the fields behind a later deletion")
          .containsOnlyKeys("a");
    });
  }

  @Test
  void aPurgedDocumentCannotBeRestoredButCreatedAgain() {
    inEveryCase((policy, time) -> {
      List<Command> deleted = List.of(new Command.Delete());
      Document.State purged = race(policy, deleted, time, new Command.Purge(), new Command.Purge());
      assertThat(purged.isPurged()).isTrue();
      assertThat(new Document(policy).onCommand(purged, new Command.Restore()))
          .isInstanceOf(Effect.Refuse.class);
      assertThat(race(policy, deleted, time, new Command.Purge(), patch("b", text("new"))).values())
          .containsOnlyKeys("b");
    });
  }

  @Test
  void aChangeThatTheExpiryHadNotSeenKeepsTheWholeCart() {
    for (int time : List.of(10, 30)) {
      for (CartEvent change :
          List.of(new CartEvent.Added("milk", BigInteger.ONE), new CartEvent.CheckedOut())) {
        var node = new Rig<>("a", new Cart(), EventCodec.cbor(CartEvent.class));
        var other = new Rig<>("b", new Cart(), EventCodec.cbor(CartEvent.class));
        node.run(1, new CartEvent.Added("tea", BigInteger.ONE));
        other.pull(node);
        node.run(time, new CartEvent.Expired());
        assertThat(node.state().visible().items()).isEmpty();
        other.run(20, change);
        Cart.State used = other.state();
        Rig.meet(node, other);
        assertThat(node.state()).isEqualTo(other.state()).isEqualTo(used);
      }
    }
  }

  @Test
  void theStoredFormsStayReadableAndOlderNodesParkTheEvents() {
    byte[] expired = HexFormat.of().parseHex("bf656576656e746765787069726564ff");
    byte[] purged = HexFormat.of().parseHex("bf656576656e7466707572676564ff");
    var documents = new DocumentType("note", POLICY).type();
    var carts = new CartType().type();
    assertThat(List.of(expired, purged))
        .<DocumentEvent>extracting(documents.events()::decode)
        .containsExactly(new DocumentEvent.Expired(), new DocumentEvent.Purged())
        .allMatch(event -> documents.events().versionOf(event) == 3);
    assertThat(List.of(expired, purged))
        .<CartEvent>extracting(carts.events()::decode)
        .containsExactly(new CartEvent.Expired(), new CartEvent.Purged())
        .allMatch(event -> carts.events().versionOf(event) == 3);

    byte[] document = "{\"status\":\"DELETED\",\"deletions\":[],\"fields\":{}}".getBytes(UTF_8);
    assertThat(documents.states().decode(document, 1).isPurged()).isTrue();
    byte[] cart = "{\"checkouts\":[],\"items\":{},\"expiries\":[\"a~1:2\"]}".getBytes(UTF_8);
    Cart.State state = carts.states().decode(cart, 1);
    assertThat(state.isExpired()).isTrue();
    assertThat(carts.states().encode(state)).isEqualTo(cart);
  }

  @Test
  void everyUnambiguousSpellingGivesTheTimeOfExpiry() {
    Instant last = Instant.parse("2030-01-01T00:00:00Z");
    for (String spelling :
        List.of(
            "2030-06-01T02:00:00+02:00",
            "2030-06-01T02:00:00+0200",
            "2030-06-01 02:00:00+02",
            "2030-05-31 22:00:00 -0200",
            "2030-06-01 00:00:00Z",
            "2030-06-01t00:00z",
            "2030-06-01 00:00:00.000 UTC",
            "2030-06-01 00:00:00 +0000 UTC",
            "2030-06-01T00:00:00,0000000000Z",
            "2030-06-01T02:00+02:00[Europe/Berlin]",
            "20300601T000000Z",
            "1906502400000",
            "Sat, 1 Jun 2030 00:00:00 GMT")) {
      assertThat(due(text(spelling), last)).as(spelling).isEqualTo("2030-06-01T00:00:00Z");
    }
    assertThat(due(LongNode.valueOf(1_906_502_400_000L), last)).isEqualTo("2030-06-01T00:00:00Z");
    assertThat(due(NullNode.instance, last)).isEqualTo("2030-01-31T00:00:00Z");
  }

  @Test
  void anyOtherValueIsRefusedAndOnceStoredIsNeverDue() {
    Document document = new Document(POLICY, POLICY, new DocumentExpiry(true, "until"));
    for (JsonNode other :
        List.of(
            LongNode.valueOf(1_900_000_000L),
            LongNode.valueOf(1_906_502_400_000_000L),
            BooleanNode.TRUE,
            text("2030-06-01"),
            text("2030-06-01T00:00:00"),
            text("2030-06-01 00:00:00 CST"),
            text("2030-02-30T00:00:00Z"),
            text("15 Jun 30 09:00:00 GMT"),
            text("31 Feb 2030 09:00:00 GMT"),
            text("1900000000"),
            text(""))) {
      assertThatThrownBy(() -> due(other, Instant.EPOCH))
          .as("%s", other)
          .hasMessageContaining("'until'");
      for (Command write :
          List.of(
              patch("until", other),
              new Command.Replace(Map.of("until", other)),
              new Command.Edit(List.of(PathEdit.assign(List.of("until"), other))),
              new Command.Edit(List.of(PathEdit.assign(List.of("until", "inner"), other))))) {
        assertThatThrownBy(() -> document.onCommand(document.emptyState(), write))
            .isInstanceOfSatisfying(
                CommandRefusedException.class, e -> assertThat(e.code()).isEqualTo("invalid-time"));
      }
    }
  }

  private static String due(JsonNode until, Instant last) {
    var node = rig("a", POLICY);
    node.run(1, patch("until", until));
    return BuiltInLifetimes.ofDocuments(
            Optional.of(Duration.ofDays(30)), Optional.of("until"), Optional.empty())
        .expiry()
        .due()
        .apply(node.state(), last)
        .orElseThrow()
        .toString();
  }
}
