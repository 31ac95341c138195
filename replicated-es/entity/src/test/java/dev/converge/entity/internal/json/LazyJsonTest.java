package dev.converge.entity.internal.json;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.converge.node.json.Json;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class LazyJsonTest {
  private static LazyJson text(String text) {
    List<Supplier<String>> parts = new ArrayList<>();
    int[] codePoints = text.codePoints().toArray();
    for (int from = 0; from < codePoints.length; from += 1_000) {
      String part = new String(codePoints, from, Math.min(1_000, codePoints.length - from));
      parts.add(() -> part);
    }
    return LazyJson.text(text.length(), parts);
  }

  private static String written(LazyJson json, boolean isNumbersAsText) {
    ByteArrayOutputStream all = new ByteArrayOutputStream();
    for (Iterator<byte[]> pieces = json.pieces(isNumbersAsText); pieces.hasNext(); ) {
      byte[] piece = pieces.next();
      assertThat(piece.length).isLessThan(200_000);
      all.writeBytes(piece);
    }
    return all.toString(StandardCharsets.UTF_8);
  }

  private static String shown(JsonNode tree) {
    return new String(Json.show(tree), StandardCharsets.UTF_8);
  }

  @Test
  void piecesAreTheWholeAsItIsShown() {
    JsonNode small =
        Json.read(
            "{\"a\":[1.50,1e3,null,true],\"\\u0001\\\"\":\"\uD83D\uDE00\"}"
                .getBytes(StandardCharsets.UTF_8));
    for (String unit :
        List.of("x", "\u0001\"\\/\u007f", "ü\u2028", "\uD83D\uDE00", "a\uD83D\uDE00")) {
      for (int length : new int[] {0, 2, 1_000, 100_000}) {
        String text = unit.repeat(length);
        Map<String, LazyJson> fields = new TreeMap<>();
        fields.put("text", text(text));
        fields.put("\"\n", LazyJson.array(List.of(text(text), text("")), null, each -> each));
        fields.put("small", LazyJson.of(10, () -> small));
        fields.put("none", LazyJson.array(List.<LazyJson>of(), null, each -> each));
        LazyJson all = LazyJson.object(fields.entrySet(), null, each -> each);
        assertThat(written(all, false)).isEqualTo(shown(all.tree()));
        assertThat(written(all, true)).isEqualTo(shown(Numbers.asTexts(all.tree())));
      }
    }
  }

  @Test
  void elementsAndFieldsComeInTheirOrder() {
    LazyJson array =
        LazyJson.array(List.of(3, 1, 2), Comparator.naturalOrder(), i -> LazyJson.of(Json.tree(i)));
    assertThat(written(array, false)).isEqualTo("[1,2,3]");
    LazyJson object =
        LazyJson.object(
            List.of(Map.entry("b", 1), Map.entry("a", 2)), Map.Entry.comparingByKey(), i -> array);
    assertThat(object.tree()).hasToString("{\"a\":[1,2,3],\"b\":[1,2,3]}");
  }

  @Test
  void aSizeIsCountedNoFurtherThanAsked() {
    int[] seen = {0};
    Iterable<Integer> many = () -> IntStream.range(0, 1_000_000).peek(i -> seen[0]++).iterator();
    LazyJson array =
        LazyJson.array(
            many,
            Comparator.reverseOrder(),
            i -> {
              return text("ten chars.");
            });
    LazyJson nested =
        LazyJson.array(Stream.generate(() -> array).limit(100).toList(), null, a -> a);
    assertThat(nested.fits(10_000)).isFalse();
    assertThat(seen[0]).isLessThan(1_000);
    assertThat(text("ten chars.").fits(10)).isTrue();
  }
}
