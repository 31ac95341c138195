package dev.converge.entity.internal.builtin;

import static dev.converge.node.entity.JsonRig.json;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.converge.entity.internal.builtin.YDocType.Add;
import dev.converge.entity.internal.builtin.YDocType.State;
import dev.converge.node.entity.JsonRig;
import dev.converge.node.json.BadInputException;
import dev.converge.pekko.TypeFixture;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;

class YDocTest {
  private final JsonRig<Add, Add, State> a = new JsonRig<>("a", new YDocType());
  private final JsonRig<Add, Add, State> b = new JsonRig<>("b", new YDocType());

  private static String add(String id, String others) {
    return "{'command':'add','id':'%s',%s}".formatted(id, others);
  }

  @Test
  void a_chunk_replaces_others_only_once_all_its_pieces_are_present() {
    a.run(1, add("u1", "'bytes':'AAAA'"));
    a.run(2, add("u2", "'bytes':'BBBB'"));
    a.run(3, add("s", "'piece':1,'pieces':2,'bytes':'DDDD','replaces':['u1']"));
    assertThat(a.shown())
        .isEqualTo(
            json(
                "{'chunks':{'s':[null,'DDDD'],'u1':['AAAA'],'u2':['BBBB']},'replaces':{'s':['u1']}}"));
    a.run(4, add("s", "'pieces':2,'bytes':'CCCC','replaces':['u2']"));
    assertThat(a.shown()).isEqualTo(json("{'chunks':{'s':['CCCC','DDDD']},'replaces':{}}"));
  }

  @Test
  void concurrent_snapshots_and_the_chunks_that_they_have_not_seen_survive() {
    a.run(1, add("u1", "'bytes':'AAAA'"));
    a.meet(b, "chunks");
    b.run(2, add("u2", "'bytes':'BBBB'"));
    a.run(3, add("s1", "'bytes':'CCCC','replaces':['u1']"));
    b.run(4, add("s2", "'bytes':'DDDD','replaces':['u1']"));
    assertThat(a.meet(b, "chunks")).isEqualTo("{'s1':['CCCC'],'s2':['DDDD'],'u2':['BBBB']}");
  }

  @Test
  void an_id_keeps_its_first_content() {
    a.run(1, add("u", "'bytes':'AAAA'"));
    b.run(2, add("u", "'pieces':2,'piece':1,'bytes':'BBBB'"));
    assertThat(a.meet(b, "chunks")).isEqualTo("{'u':['AAAA']}");
    assertThatThrownBy(() -> a.run(3, add("u", "'bytes':'CCCC'")))
        .hasMessageContaining("exists with other content");
  }

  @Test
  void a_full_document_refuses_the_first_piece_of_new_content_but_can_be_compacted() {
    String mebibyte = "'bytes':'" + "A".repeat(1 << 20) + "'";
    for (int i = 0; i < 7; i++) {
      a.run(i + 1, add("u" + i, mebibyte));
    }
    assertThatThrownBy(
            () -> a.run(8, add("more", "'pieces':4096,'bytes':'" + "A".repeat(400) + "'")))
        .hasMessageContaining("limited to " + YDoc.MAX_CHARACTERS);
    a.run(9, add("s", mebibyte + ",'replaces':['u0','u1','u2','u3','u4','u5','u6']"));
    assertThat(a.shown().get("chunks").size()).isOne();
  }

  @Test
  void an_invalid_command_names_its_field() {
    Map.of(
            add("a b", "'bytes':''"), "'id'",
            add("u", "'bytes':'AAA'"), "'bytes'",
            add("u", "'bytes':'A=AA'"), "'bytes'",
            add("u", "'bytes':'','piece':1"), "'piece'",
            add("u", "'bytes':'','pieces':4294967297"), "'pieces'",
            add("u", "'bytes':'','replaces':['u']"), "'replaces'")
        .forEach((command, field) ->
            assertThatThrownBy(() -> a.run(1, command))
                .isInstanceOf(BadInputException.class)
                .hasMessageStartingWith(field));
  }

  @Test
  void stored_documents_stay_readable() {
    State state =
        TypeFixture.verify(Path.of("src/test/resources/fixtures/ydoc-1.json"), YDocType.TYPE)
            .refolded();
    assertThat(new YDocType().state(state))
        .isEqualTo(json("{'chunks':{'s1':['CCCC'],'s2':[null,'DDDD']},'replaces':{'s2':['s1']}}"));
  }
}
