package dev.converge.node.rules.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.ConfigFactory;
import dev.converge.node.config.ConfigLoader;
import dev.converge.node.config.InvalidConfigException;
import dev.converge.node.config.LoadedConfig;
import dev.converge.node.rules.RulesTestKit;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The meaning of parents, without a node. */
class ParentsTest {
  static final String BOARDS =
      """
      converge.documents {
        board { resolver = field-merge, on-create-create = first-wins }
        card.resolver = field-merge
        comment {}
        secret {}
        folder {}
      }
      converge.access {
        board {
          readers = "['viewer:' + id]"
          grants = "{doc.owner: ['viewer:' + id, 'editor:' + id]}"
          create = "doc.owner == user.id"
          update = "doc.owner == user.id"
        }
        card {
          parent { type = board, id = "doc.board" }
          create = "'editor:' + doc.board in user.groups && !has(parent.archived)"
          update = "'editor:' + doc.board in user.groups && !has(parent.archived)"
          delete = "parent.owner == user.id"
          history = "true"
        }
        comment { parent { type = card, id = "doc.card" }, create = "doc.author == user.id" }
        secret { parent { type = card, id = "doc.card" }, readers = "['user:' + doc.to]" }
        text.like = card
        folder {
          parent { type = folder, id = "has(doc.up) ? doc.up : ''" }
          readers = "['user:' + doc.owner]"
          create = "parent != null || doc.owner == user.id"
          update = "true"
        }
      }
      """;

  private final RulesTestKit kit =
      kit("")
          .given("board", "a", json("{'owner':'ann'}"))
          .given("board", "b", json("{'owner':'bob'}"))
          .given("card", "c", json("{'board':'a'}"))
          .given("comment", "m", json("{'card':'c'}"))
          .given("secret", "s", json("{'card':'c','to':'sue'}"));
  private final RulesTestKit.Caller ann = kit.as("ann");
  private final RulesTestKit.Caller bob = kit.as("bob");

  ParentsTest() throws InvalidConfigException {}

  private static RulesTestKit kit(String more) throws InvalidConfigException {
    return RulesTestKit.of(ConfigFactory.parseString(BOARDS + more));
  }

  private static String json(String text) {
    return text.replace('\'', '"');
  }

  @Test
  void descendantsFollowAMoveUnlessTheyHaveReadersOfTheirOwn() {
    assertThat(ann.mayRead("comment", "m")).isTrue();
    assertThat(ann.mayWrite("text", "c", "{}")).isTrue();
    assertThat(ann.mayRead("secret", "s")).isFalse();
    assertThat(bob.mayRead("comment", "m")).isFalse();

    kit.given("card", "c", json("{'board':'b'}"));
    assertThat(ann.mayRead("comment", "m")).isFalse();
    assertThat(ann.mayRead("text", "c")).isFalse();
    assertThat(ann.mayReadHistory("text", "c")).isFalse();
    assertThat(bob.mayRead("comment", "m")).isTrue();
    assertThat(bob.mayReadHistory("text", "c")).isTrue();
    assertThat(kit.as("sue").mayRead("secret", "s")).isTrue();
  }

  @Test
  void aDeletedOrUnknownAncestorHidesAllBelowIt() {
    RulesTestKit.Caller viewer = kit.as("sue", "viewer:a", "viewer:unknown");
    kit.givenDeleted("board", "a", json("{'owner':'ann'}"));
    assertThat(viewer.mayRead("board", "a")).isTrue();
    assertThat(viewer.mayRead("comment", "m")).isFalse();
    assertThat(viewer.mayRead("secret", "s")).isFalse();
    assertThat(viewer.mayWrite("comment", "n", json("{'card':'c','author':'sue'}"))).isFalse();

    kit.given("board", "a", json("{'owner':'ann'}"));
    assertThat(viewer.mayRead("comment", "m")).isTrue();
    for (String card : new String[] {"{'board':'unknown'}", "{'board':7}", "{'board':''}", "{}"}) {
      kit.given("card", "c", json(card));
      assertThat(viewer.mayRead("card", "c")).as(card).isFalse();
      assertThat(viewer.mayRead("comment", "m")).as(card).isFalse();
    }
  }

  @Test
  void onlyAReaderOfTheParentAddsAChildAndRulesSeeTheParent() {
    assertThat(ann.mayWrite("comment", "n", json("{'card':'c','author':'ann'}"))).isTrue();
    assertThat(bob.mayWrite("comment", "n", json("{'card':'c','author':'bob'}"))).isFalse();
    assertThat(ann.mayWrite("comment", "n", json("{'card':'','author':'ann'}"))).isFalse();
    assertThat(ann.mayDelete("card", "c")).isTrue();
    assertThat(kit.as("vic", "viewer:a").mayDelete("card", "c")).isFalse();

    assertThat(ann.mayWrite("card", "c", json("{'title':'x'}"))).isTrue();
    kit.given("board", "a", json("{'owner':'ann','archived':'yes'}"));
    assertThat(ann.mayWrite("card", "c", json("{'title':'x'}"))).isFalse();
    assertThat(ann.mayWrite("card", "d", json("{'board':'a'}"))).isFalse();
    assertThat(ann.mayWrite("text", "c", "{}")).isFalse();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      value = {
        "'editor:' + doc.board in user.groups",
        "'editor:' + old.board in user.groups",
        "parent.editors.exists(e, 'editor:' + e in user.groups)"
      })
  void aMoveMustPassUnderBothParentsHoweverTheRuleNamesThem(String rule) throws Exception {
    RulesTestKit boards =
        kit("converge.access.card.update = \"%s\"".formatted(rule))
            .given("board", "a", json("{'owner':'x','editors':['a']}"))
            .given("board", "b", json("{'owner':'x','editors':['b']}"))
            .given("card", "c", json("{'board':'a'}"));
    String move = json("{'board':'b'}");
    assertThat(boards.as("u", "viewer:a", "viewer:b", "editor:a").mayWrite("card", "c", move))
        .isFalse();
    assertThat(boards.as("u", "viewer:a", "viewer:b", "editor:b").mayWrite("card", "c", move))
        .isFalse();
    assertThat(boards.as("u", "viewer:a", "editor:a", "editor:b").mayWrite("card", "c", move))
        .isFalse();
    RulesTestKit.Caller both = boards.as("u", "viewer:a", "viewer:b", "editor:a", "editor:b");
    assertThat(both.mayWrite("card", "c", move)).isTrue();
    assertThat(both.mayWrite("card", "c", json("{'board':null}"))).isFalse();
  }

  private static RulesTestKit wiki() throws InvalidConfigException {
    return kit("""
    converge.access.folder {
      parent { type = [board, folder], id = "doc.up", inherit = "!has(doc.private) || !doc.private" }
      readers = "has(doc.guest) ? ['user:' + doc.guest] : []"
      update = "'editor:' + rootId in user.groups && !has(root.archived)"
      restore = "root.owner == user.id"
    }
    """)
        .given("board", "a", json("{'owner':'ann'}"))
        .given("board", "b", json("{'owner':'bob'}"))
        .given("folder", "top", json("{'up':'board/a'}"))
        .given("folder", "mid", json("{'up':'folder/top'}"))
        .given("folder", "low", json("{'up':'folder/mid'}"));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      value = {
        "'private':false | true | false",
        "'guest':'gus' | true | true",
        "'guest':'gus','private':true | false | true",
        "'private':'invalid' | false | false"
      })
  void aFolderInheritsExtendsOrReplacesItsReaders(String fields, boolean owner, boolean guest)
      throws Exception {
    RulesTestKit wiki = wiki().given("folder", "mid", json("{'up':'folder/top'," + fields + "}"));
    assertThat(wiki.as("ann").mayRead("folder", "low")).isEqualTo(owner);
    assertThat(wiki.as("gus").mayRead("folder", "low")).isEqualTo(guest);
    assertThat(wiki.as("gus").mayRead("folder", "top")).isFalse();
  }

  @Test
  void writeRulesFollowTheRootOfAMovedTree() throws Exception {
    RulesTestKit wiki = wiki();
    RulesTestKit.Caller viewer = wiki.as("ann", "viewer:b");
    String edit = json("{'title':'x'}");
    assertThat(viewer.mayWrite("folder", "low", edit)).isTrue();
    for (String refused :
        new String[] {"'up':'board/b'", "'up':'card/a'", "'up':'a'", "'private':'invalid'"}) {
      assertThat(viewer.mayWrite("folder", "low", json("{" + refused + "}"))).as(refused).isFalse();
    }
    wiki.given("folder", "top", json("{'up':'board/b'}"));
    assertThat(viewer.mayWrite("folder", "low", edit)).isFalse();
    assertThat(wiki.as("bob").mayWrite("folder", "low", edit)).isTrue();
    wiki.given("board", "b", json("{'owner':'bob','archived':'yes'}"));
    assertThat(wiki.as("bob").mayWrite("folder", "low", edit)).isFalse();
  }

  @Test
  void restoringNeedsItsRuleOrTheRightsToDoItByHand() throws Exception {
    RulesTestKit wiki =
        wiki()
            .givenDeleted("folder", "mid", json("{'up':'folder/top'}"))
            .givenDeleted("card", "c", json("{'board':'a'}"));
    assertThat(wiki.as("ann").mayRestore("folder", "mid")).isTrue();
    assertThat(wiki.as("vic", "viewer:a").mayRestore("folder", "mid")).isFalse();
    assertThat(wiki.as("ann").mayWrite("folder", "mid", json("{'up':'board/a'}"))).isFalse();
    assertThat(wiki.as("ann").mayRestore("card", "c")).isTrue();
    assertThat(wiki.as("vic", "viewer:a", "editor:a").mayRestore("card", "c")).isFalse();
    wiki.givenDeleted("folder", "top", json("{'up':'board/a'}"));
    assertThat(wiki.as("ann").mayRestore("folder", "mid")).isFalse();
  }

  @Test
  void aDeletionPolicyWithoutEffectIsReported() throws Exception {
    for (String policy : List.of("", "on-delete-update = delete-wins")) {
      String settings =
          "converge { node.name = a, documents.page { resolver = last-edit-wins, %s } }"
              .formatted(policy);
      LoadedConfig config = ConfigLoader.load(ConfigFactory.parseString(settings));
      assertThat(config.node().warnings())
          .filteredOn(it -> it.toString().contains("has no effect with last-edit-wins"))
          .hasSize(policy.isEmpty() ? 0 : 1);
    }
  }

  @Test
  void onlyAFolderAtTheTopNeedsTheFieldsOfItsReaders() {
    kit.given("folder", "top", json("{'owner':'ann'}"));
    assertThat(ann.mayWrite("folder", "sub", json("{'up':'top'}"))).isTrue();

    kit.given("folder", "sub", json("{'up':'top'}"));
    assertThat(ann.mayWrite("folder", "sub", json("{'up':null}"))).isFalse();
    assertThat(ann.mayWrite("folder", "sub", json("{'up':null,'owner':'ann'}"))).isTrue();
  }

  @Test
  void foldersInheritAtAnyDepthButNotInACycle() {
    kit.given("folder", "f0", json("{'owner':'ann'}"));
    for (int i = 1; i <= 66; i++) {
      String folder = json("{'up':'f%s','owner':'bob'}".formatted(i - 1));
      assertThat(ann.mayWrite("folder", "f" + i, folder)).isEqualTo(i <= 64);
      kit.given("folder", "f" + i, folder);
      assertThat(ann.mayRead("folder", "f" + i)).isTrue();
      assertThat(bob.mayRead("folder", "f" + i)).isFalse();
    }
    assertThat(ann.mayWrite("folder", "f1", json("{'up':'f2'}"))).isFalse();
    assertThat(ann.mayWrite("folder", "f1", json("{'up':'f1'}"))).isFalse();
    assertThat(ann.mayWrite("folder", "f3", json("{'up':'f0'}"))).isTrue();
    assertThat(ann.mayWrite("folder", "f3", json("{'up':null,'owner':'ann'}"))).isTrue();

    kit.given("folder", "f3", json("{'owner':'bob','up':null}"));
    assertThat(bob.mayRead("folder", "f4")).isTrue();

    kit.given("folder", "f0", json("{'owner':'ann','up':'f1'}"));
    assertThat(ann.mayRead("folder", "f0")).isFalse();
    assertThat(ann.mayRead("folder", "f2")).isFalse();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          access.card.parent.id = "string(now)"        | card.parent.id is not a valid CEL
          access.card.parent.id = "size(id)"           | must give an id
          access.card.parent.id = null                 | must have a type and an id
          access.card.parent.type = boards             | has the parent type 'boards', which has no
          access.card.parent.type = comment            | or they form a cycle
          access.folder.parent.type = [board, folder]  | set parent.inherit
          access.card.parent.inherit = "true"          | has parent.inherit, and so needs readers
          access.folder.parent.inherit = "id"          | must give true or false
          access.folder.readers = null                 | needs readers for the entities at the top
          access.board.delete = "parent.a"             | its variables are id, old, user, now
          access.secret.readers = "[parent.a]"         | its variables are id, doc
          documents.board.sealed = [archived]          | uses the sealed field 'archived'
          documents.board.on-parent-deleted = delete   | set converge.access.board.parent.type to a document type
          documents.card.on-parent-deleted = remove    | hide, delete
          """)
  void invalidSettingsAreReported(String setting, String message) {
    assertThatThrownBy(() -> kit("converge." + setting))
        .isInstanceOf(InvalidConfigException.class)
        .hasMessageContaining(message);
  }
}
