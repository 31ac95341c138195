package dev.converge.entity.internal.builtin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.TextNode;
import dev.converge.crdt.clock.Dot;
import dev.converge.node.entity.JsonRig;
import dev.converge.node.json.Json;
import dev.converge.pekko.Effect;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

class SortedTreeTest {

  private int measured;
  private final SortedTree.Measure<Integer> value =
      (key, number) -> {
        measured++;
        return number;
      };

  private static long sum(Map<String, Integer> map) {
    return map.values().stream().mapToLong(it -> it).sum();
  }

  @Test
  void itBehavesLikeATreeMapAndLeavesEarlierVersionsUnchanged() {
    Random random = new Random(1);
    TreeMap<String, Integer> model = new TreeMap<>();
    SortedTree<Integer> tree = SortedTree.empty();
    for (int i = 0; i < 3_000; i++) {
      SortedTree<Integer> before = tree;
      Map<String, Integer> was = new TreeMap<>(model);
      String key = "k" + random.nextInt(150);
      Integer next = random.nextInt(3_000) < i ? null : Integer.valueOf(i);
      tree = tree.with(key, next);
      model.compute(key, (same, old) -> next);

      assertThat(List.copyOf(tree.entrySet())).isEqualTo(List.copyOf(model.entrySet()));
      assertThat(was).isEqualTo(before).hasSameHashCodeAs(before);
      assertThat(tree.headMap(key)).isEqualTo(model.headMap(key));
      assertThat(tree.sum(value)).isEqualTo(sum(model));
      assertThat(tree.sumBefore(key, value)).isEqualTo(sum(model.headMap(key)));
      assertThat(tree.unsharedKeys(before)).isEqualTo(was.equals(model) ? Set.of() : Set.of(key));
    }
  }

  @Test
  void aChangeMeasuresFewEntriesInWhateverOrderTheKeysCame() {
    for (int direction : new int[] {1, -1}) {
      SortedTree<Integer> tree = SortedTree.empty();
      for (int i = 0; i < 20_000; i++) {
        measured = 0;
        tree = tree.with("k" + (500_000 + direction * i), 30);
        assertThat(tree.sum(value)).isEqualTo(30L * (i + 1));
        assertThat(measured).isLessThan(60);
      }
    }
  }

  @Test
  void aPatchReadsNoneOfTheOtherLargeFieldsAndTheLimitStaysExact() {
    JsonRig<Document.Command, DocumentEvent, Document.State> note =
        new JsonRig<>("a", JsonRig.documents(DocumentPolicy.Resolver.FIELD_MERGE));
    note.run(1, "{'command':'patch','fields':{'a':1}}");
    Dot dot = note.rig.state().fields().get("a").dot();
    JsonNode counting =
        new TextNode("x".repeat(1_017)) {
          private static final long serialVersionUID = 1L;

          @Override
          public String textValue() {
            measured++;
            return super.textValue();
          }
        };
    SortedMap<String, Document.Field> fields = new TreeMap<>();
    for (int i = 0; i < 1_024; i++) {
      fields.put("f" + (1_000 + i), new Document.Field(counting, dot));
    }
    Document.State full = new Document.State(Document.Status.LIVE, fields, new TreeSet<>());
    var document =
        JsonRig.documents(DocumentPolicy.Resolver.FIELD_MERGE).type().factory().apply("n");

    assertThatThrownBy(() -> document.onCommand(full, patch(1_018)))
        .hasMessageContaining("would have 1048577");
    measured = 0;
    assertThat(document.onCommand(full, patch(1_017))).isInstanceOf(Effect.Persist.class);
    assertThat(measured).isZero();
  }

  private static Document.Command patch(int length) {
    return new Document.Command.Patch(Map.of("f1500", Json.text("y".repeat(length))));
  }
}
