package dev.converge.node.cli.transfer;

import static dev.converge.node.cli.transfer.Fixtures.NOTE;
import static dev.converge.node.cli.transfer.Fixtures.json;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.converge.node.cli.transfer.Fixtures.Reading;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** JSON that is not one row on each line. */
class JsonImportTest {
  @TempDir Path folder;

  private Reading read(String content, String... options) throws IOException {
    return Fixtures.read(
        NOTE, Files.writeString(folder.resolve("rows.json"), json(content)), options);
  }

  private static String replace(String id, String fields) {
    return json(id + " {'command':'replace','fields':{" + fields + "}}");
  }

  @Test
  void every_layout_gives_the_same_commands_and_batches() throws IOException {
    String a = "{'id':'a','n':0.12345678901234567890123,'list':[{'s':'],\\n'}]}";
    String b = "{'id':2}";
    Reading lines = read(a + "\n" + b);
    assertThat(lines.steps().get(0)).contains("0.12345678901234567890123");
    for (String layout :
        List.of(
            "[A,B]",
            "[\n A,\n B,\n]\n",
            "[A]\n[B]",
            "```json\n[A,B]\n```",
            "{'count':2,'data':[A,B]}")) {
      for (String first : List.of(a, a.replace("{", "{\n  "))) {
        Reading read = read(layout.replace("A", first).replace("B", b));
        assertThat(read.steps()).as(layout).isEqualTo(lines.steps());
        assertThat(read.survey().fingerprint()).isEqualTo(lines.survey().fingerprint());
      }
    }
    assertThat(read(a.replace("{", "{\n") + "\n" + b).steps()).isEqualTo(lines.steps());
  }

  @Test
  void an_invalid_element_is_rejected_alone_and_by_its_position() throws IOException {
    assertThat(read("[{'id':'a'},7,{'id':'b','id':'c'}]").survey().problems())
        .satisfiesExactly(
            problem -> assertThat(problem).startsWith("element 2: "),
            problem -> assertThat(problem).startsWith("element 3: ").contains("Duplicate"));
    assertThat(read("[\n{'id':'a'},\n\n{}]").survey().problems().get(0)).startsWith("line 4: ");
  }

  @Test
  void broken_or_ambiguous_files_stop_the_import() throws IOException {
    assertThatThrownBy(() -> read("[{'id':'a'},{'id':'b'},")).hasMessageContaining("ends before");
    assertThatThrownBy(() -> read("[{'id':'a'}\n{'id':'b'}]")).hasMessageContaining("line 2");
    assertThatThrownBy(() -> read("[[" + "'xxxxxxxx',".repeat(200_000) + "1]]"))
        .hasMessageContaining("a row has more than");
    String two = "{'old':[{'id':'a'}],'new':[{'id':'b'}]}";
    assertThatThrownBy(() -> read(two)).hasMessageContaining("--array with one of: old, new");
    assertThat(read(two, "--array", "new").steps()).containsExactly(replace("b", ""));
    assertThatThrownBy(() -> read(two, "--array", "x")).hasMessageContaining("no array 'x'");
  }

  @Test
  void json_lines_that_resemble_other_layouts_stay_json_lines() throws IOException {
    assertThat(read("{'docs':[{'x':1}],'id':'a'}").steps())
        .containsExactly(replace("a", "'docs':[{'x':1}]"));
    assertThat(read("{'_id':'a','_rev':'1-a'}").steps())
        .containsExactly(replace("a", "'_rev':'1-a'"));
    assertThat(read("{'id':'a',\n{'id':'b'}").steps()).hasSize(2).endsWith(replace("b", ""));
  }

  @Test
  void every_dump_of_couchdb_gives_the_present_documents() throws IOException {
    String winner =
        "{'_id':'a','_rev':'10-a','_revisions':{},'id':7,'_attachments':{'f':{'length':1,'data':'AA=='}}}";
    String others = "{'_id':'_design/v','_rev':'1-a'},{'_id':'gone','_rev':'2-a','_deleted':true}";
    for (String dump :
        List.of(
            "{'new_edits':false,'docs':[" + winner + "," + others + "]}",
            "{'name':'@cloudant/couchbackup','mode':'full'}\n["
                + winner
                + ",{'_id':'a','_rev':'9-b'}]\n["
                + others
                + "]",
            "{'total_rows':1,'rows':[{'id':'a','key':'a','value':{'rev':'10-a'},'doc':"
                + winner
                + "},{'id':'x','key':'x','value':{'rev':'2-a','deleted':true},'doc':null}],'offset':0}")) {
      Reading read = read(dump);
      assertThat(read.steps())
          .as(dump)
          .containsExactly(replace("a", "'_attachments':{'f':{'length':1}},'id':7"));
      assertThat(String.join("\n", read.notices())).contains("deleted", "Attachments");
    }
  }

  @Test
  void an_array_of_mongoexport_gives_plain_values() throws IOException {
    String uuid = "{'$binary':{'base64':'AAAAAAAAAAAAAAAAAAAABQ==','subType':'04'}}";
    assertThat(read("[{'_id':" + uuid + ",'n':{'$numberLong':'9007199254740993'}}]").steps())
        .containsExactly(replace("00000000-0000-0000-0000-000000000005", "'n':9007199254740993"));
  }

  @Test
  void extended_json_needs_no_id_of_mongodb_but_an_export_stays_exact() throws IOException {
    String price = "'price':{'$numberDecimal':'19.99'}";
    assertThat(read("{'sku':'a'," + price + "}", "--id", "sku").steps())
        .containsExactly(replace("a", "'price':19.99"));
    assertThat(read("{'id':'a','state':{'deleted':false,'fields':{" + price + "}}}").steps().get(0))
        .contains(json(price));
  }

  @Test
  void every_id_of_mongodb_becomes_a_string() throws IOException {
    assertThat(
            read("{'_id':1.0}\n{'_id':1.5}\n{'_id':{'shop':'a','day':1}}\n{'_id':{'$binary':{'base64':'AAAAAAAAAAAAAAAAAAAABQ==','subType':'03'}}}")
                .steps())
        .containsExactly(
            replace("1", ""),
            replace("1.5", ""),
            replace("{'shop':'a','day':1}", ""),
            replace("00000000-0000-0000-0000-000000000005", ""));
  }

  @Test
  void views_and_changes_of_couchdb_give_their_documents() throws IOException {
    String doc = "'doc':{'_id':'a','_rev':'1-x','n':1}";
    for (String dump :
        List.of(
            "{'total_rows':2,'rows':[{'id':'a','key':[1],'value':null,DOC},{'id':'b','key':2,'value':1,'doc':null}]}",
            "{'id':'a','key':'k','value':1,DOC}",
            "{'results':[{'seq':'1','id':'a','changes':[{'rev':'1-x'}],DOC}],'last_seq':'1','pending':0}")) {
      assertThat(read(dump.replace("DOC", doc)).steps())
          .as(dump)
          .containsExactly(replace("a", "'n':1"));
    }
  }

  @Test
  void a_resumed_backup_is_read_without_its_torn_line() throws IOException {
    String start =
        "{'name':'@cloudant/couchbackup','version':'2.11.0'}\n[{'_id':'a','_rev':'1-x'}]\n[{'_id':'b','_rev':'1-x'},{'_i";
    String rest = "\r\n[{'_id':'b','_rev':'1-x'},{'_id':'c','_rev':'1-x'}]\n";
    assertThat(read(start + "{'marker':'@cloudant/couchbackup:resume'}" + rest).steps())
        .containsExactly(replace("a", ""), replace("b", ""), replace("c", ""));
    assertThatThrownBy(() -> read(start + rest)).hasMessageContaining("cannot be read as JSON");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "{'id':'j1','at':{'$date':'2027-01-01T00:00:00Z'}}",
        "{'_id':'j1','at':{'$binary':{'base64':'AAAAAAAAAAAAAAAAAAAAAA==','subType':'03'}}}",
        "{'id':'j1','key':5,'value':{'$':1},'doc':{'_id':'j1','_rev':'1-a','at':1}}"
      })
  void wrappers_are_removed_from_every_kind_of_row(String line) throws IOException {
    Path file = Files.writeString(folder.resolve("wrapped.jsonl"), json(line));
    assertThat(Fixtures.read(NOTE, file).steps().get(0)).startsWith("j1 ").doesNotContain("$");
  }
}
