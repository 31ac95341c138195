package dev.converge.pekko;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

class EntityKeyTest {
  /** As texts, {@code note-x/a} comes before {@code note/b}: '-' is less than '/'. */
  @Test
  void whatComesBehindAKeyIsFoundFromItsText() {
    TreeSet<EntityKey> keys =
        new TreeSet<>(
            List.of(
                new EntityKey("note-x", "a"),
                new EntityKey("note", "b/c"),
                new EntityKey("note", "😀"),
                new EntityKey("note", "ｱ")));
    assertThat(keys)
        .extracting(EntityKey::toString)
        .containsExactly("note/b/c", "note/ｱ", "note/😀", "note-x/a");
    assertThat(keys).allSatisfy(key -> assertThat(EntityKey.of(key.toString())).isEqualTo(key));
    assertThat(keys.first()).isGreaterThan(EntityKey.of(""));
  }
}
