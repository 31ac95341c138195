package dev.converge.node.rules.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import dev.converge.node.config.InvalidConfigException;
import dev.converge.node.rules.RulesTestKit;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The meaning of rules, without a node. */
class RulesTestKitTest {
  private final RulesTestKit kit =
      RulesTestKit.of(WorkOrders.SETTINGS)
          .given("member", "m1", json("{'team':'a','user':'ann','role':'lead'}"))
          .given("member", "m2", json("{'team':'a','user':'bob','role':'worker'}"))
          .given("job", "j1", json("{'team':'a','assignee':'bob','state':'open','price':5}"));
  private final RulesTestKit.Caller ann = kit.as("ann");
  private final RulesTestKit.Caller bob = kit.as("bob");
  private final RulesTestKit.Caller eve = kit.as("eve", "lead:b");

  RulesTestKitTest() throws InvalidConfigException {}

  private static String json(String text) {
    return text.replace('\'', '"');
  }

  private static RulesTestKit notes(String rules) throws InvalidConfigException {
    return RulesTestKit.of(
        ConfigFactory.parseString("converge { documents.note {}, access.note {" + rules + "} }"));
  }

  @Test
  void groupsComeFromTheSubjectTheTokenAndGrants() {
    assertThat(ann.groups()).containsExactlyInAnyOrder("user:ann", "team:a", "lead:a");
    assertThat(eve.groups()).containsExactlyInAnyOrder("user:eve", "lead:b");
  }

  @Test
  void onlyReadersReadAndHistoryNeedsItsOwnRule() {
    assertThat(bob.mayRead("job", "j1")).isTrue();
    assertThat(eve.mayRead("job", "j1")).isFalse();
    assertThat(ann.mayRead("job", "missing")).isFalse();
    assertThat(ann.mayReadHistory("job", "j1")).isTrue();
    assertThat(bob.mayReadHistory("job", "j1")).isFalse();
    assertThat(ann.mayReadHistory("member", "m1")).isFalse();
  }

  @Test
  void changedListsFieldsThatAreSetToAnotherValueOrRemoved() {
    assertThat(bob.mayWrite("job", "j1", json("{'state':'done','price':5}"))).isTrue();
    assertThat(bob.mayWrite("job", "j1", json("{'price':6}"))).isFalse();
    assertThat(bob.mayWrite("job", "j1", json("{'price':null}"))).isFalse();
    assertThat(bob.mayWrite("job", "j1", json("{'bonus':1}"))).isFalse();
  }

  @Test
  void eachKindOfWriteNeedsItsRule() {
    String invitation = json("{'team':'a','user':'eve','role':'worker'}");
    assertThat(ann.mayWrite("member", "m3", invitation)).isTrue();
    assertThat(bob.mayWrite("member", "m3", invitation)).isFalse();
    assertThat(ann.mayWrite("member", "m2", json("{'role':'lead'}"))).isFalse();
    assertThat(bob.mayDelete("member", "m2")).isTrue();
    assertThat(bob.mayDelete("member", "m1")).isFalse();
    assertThat(ann.mayWrite("job", "j1", json("{'team':'b'}"))).isFalse();
  }

  @Test
  void aRuleThatHoldsDoesNotLetAStrangerWrite() throws Exception {
    RulesTestKit open =
        notes("readers = \"['user:' + doc.owner]\", update = \"true\"")
            .given("note", "n", json("{'owner':'ann'}"));
    assertThat(open.as("ann").mayWrite("note", "n", json("{'owner':'eve'}"))).isTrue();
    assertThat(open.as("eve").mayWrite("note", "n", json("{'owner':'eve'}"))).isFalse();
  }

  @Test
  void aTypeThatIsLikeAnotherFollowsTheEntityOfTheSameId() {
    assertThat(bob.mayRead("text", "j1")).isTrue();
    assertThat(bob.mayWrite("text", "j1", "{}")).isTrue();
    assertThat(eve.mayWrite("text", "j1", "{}")).isFalse();
    assertThat(ann.mayWrite("text", "missing", "{}")).isFalse();
  }

  @Test
  void recreatingNeedsTheRuleForDeletingUnlessItHasItsOwn() throws Exception {
    String rules =
        """
        readers = "['all']", create = "doc.owner == user.id", delete = "old.owner == user.id"
        history = "true"
        """;
    String anns = json("{'owner':'ann'}");
    String eves = json("{'owner':'eve'}");
    RulesTestKit strict = notes(rules).givenDeleted("note", "n", anns);
    assertThat(strict.as("ann", "all").mayWrite("note", "n", anns)).isTrue();
    assertThat(strict.as("ann", "all").mayReadHistory("note", "n")).isTrue();
    assertThat(strict.as("ann", "all").mayWrite("note", "n", eves)).isFalse();
    assertThat(strict.as("eve", "all").mayWrite("note", "n", eves)).isFalse();
    assertThat(strict.as("eve", "all").mayReadHistory("note", "n")).isFalse();

    RulesTestKit open = notes(rules + "recreate = \"true\"").givenDeleted("note", "n", anns);
    assertThat(open.as("eve", "all").mayWrite("note", "n", eves)).isTrue();
    assertThat(open.as("eve").mayWrite("note", "n", eves)).isFalse();
  }

  @Test
  void aRemovedLeadCannotRestoreTheMembershipWithTheGroupsThatItGranted() {
    String lead = json("{'team':'a','user':'cy','role':'lead'}");
    kit.givenDeleted("member", "m9", lead);
    assertThat(kit.as("cy").mayWrite("member", "m9", lead)).isFalse();
    assertThat(ann.mayWrite("member", "m9", lead)).isTrue();
  }

  @Test
  void theFollowersOfADeletedDocumentHaveNoReaders() {
    kit.givenDeleted("job", "j1", json("{'team':'a','assignee':'bob'}"));
    assertThat(ann.mayRead("job", "j1")).isTrue();
    assertThat(ann.mayRead("text", "j1")).isFalse();
    assertThat(ann.mayReadHistory("text", "j1")).isFalse();
  }

  @Test
  void aFailingRuleDeniesAndAWriteMayNotMakeReadersFail() {
    kit.given("job", "j2", json("{'team':'a'}"));
    assertThat(ann.mayRead("job", "j2")).isFalse();
    assertThat(ann.mayWrite("job", "j3", json("{'team':'a'}"))).isFalse();
    assertThat(ann.mayWrite("job", "j1", json("{'assignee':7}"))).isFalse();
    assertThat(ann.mayWrite("job", "j1", json("{'assignee':'cy'}"))).isTrue();
  }

  @Test
  void rulesSeeEveryKindOfJsonValue() throws Exception {
    RulesTestKit values =
        notes(
            """
            readers = "has(doc.shared) ? doc.shared.map(user, 'user:' + user) : []"
            create = "doc.n == 1 && doc.x > 1 && doc.on && doc.o.none == null && doc['a-b'] == ''"
            """);
    String note = "{'n':1,'x':1.5,'on':true,'o':{'none':null},'a-b':''}";
    assertThat(values.as("ann").mayWrite("note", "n", json(note))).isTrue();
    assertThat(values.as("ann").mayWrite("note", "n", json(note.replace("1.5", "1")))).isFalse();
    values.given("note", "n", json("{'shared':['bob']}"));
    assertThat(values.as("bob").mayRead("note", "n")).isTrue();
  }

  @Test
  void anEntityHasALimitedNumberOfGroups() throws Exception {
    RulesTestKit shared = notes("readers = \"doc.groups\", create = \"true\"");
    assertThat(shared.as("ann").mayWrite("note", "n", withGroups(TypeRules.MAX_GROUPS))).isTrue();
    assertThat(shared.as("ann").mayWrite("note", "n", withGroups(TypeRules.MAX_GROUPS + 1)))
        .isFalse();
  }

  private static String withGroups(int count) {
    return IntStream.range(0, count)
        .mapToObj(i -> "\"g" + i + "\"")
        .collect(Collectors.joining(",", "{\"groups\":[", "]}"));
  }

  @Test
  void anUpdateThatDependsOnTheTimeOrOnClaimsIsNotCached() throws Exception {
    String note = json("{'until':'2030-01-01T00:00:00Z'}");
    RulesTestKit timed =
        notes("readers = \"['user:ann']\", update = \"now < timestamp(old.until)\"")
            .given("note", "n", note);
    Instant end = Instant.parse("2030-01-01T00:00:00Z");
    assertThat(timed.at(end.minusMillis(1)).as("ann").mayWrite("note", "n", note)).isTrue();
    assertThat(timed.at(end).as("ann").mayWrite("note", "n", note)).isFalse();

    RulesTestKit.Caller user =
        notes("readers = \"['user:ann']\", update = \"2 in user.claims.org.levels\"")
            .given("note", "n", note)
            .as("ann");
    for (int level : List.of(2, 3)) {
      Map<String, ?> claims = Map.of("org", Map.of("levels", List.of(level)));
      assertThat(user.withClaims(claims).mayWrite("note", "n", note)).isEqualTo(level == 2);
    }
    assertThat(user.mayWrite("note", "n", note)).isFalse();
  }

  @Test
  void aLinkReachesOnlyLivePublicEntitiesOfTheListedTypes() throws Exception {
    Config rules =
        ConfigFactory.parseString(
            """
            converge.documents { board {}, card {}, invitation {} }
            converge.access {
              board.readers = "doc.public ? ['public'] : ['user:ann']"
              card.parent { type = board, id = "doc.board" }
              invitation.parent { type = board, id = "doc.board" }
            }
            """);
    Config links =
        ConfigFactory.parseString("converge.security.public-links.types = [board, card]");
    String open = json("{'public':true}");
    RulesTestKit linked =
        RulesTestKit.of(rules.withFallback(links))
            .given("board", "b", open)
            .given("card", "c", json("{'board':'b'}"))
            .given("invitation", "i", json("{'board':'b'}"));
    assertThat(linked.isPublic("board", "b")).isTrue();
    assertThat(linked.isPublic("card", "c")).isTrue();
    assertThat(linked.isPublic("invitation", "i")).isFalse();
    assertThat(linked.isPublic("board", "missing")).isFalse();
    assertThat(linked.as("eve", "public").mayRead("board", "b")).isFalse();
    assertThatThrownBy(() -> linked.isPublic("boards", "b")).hasMessageContaining("'boards'");

    assertThat(linked.given("board", "b", json("{'public':false}")).isPublic("card", "c"))
        .isFalse();
    assertThat(linked.givenDeleted("board", "b", open).isPublic("board", "b")).isFalse();
    assertThat(linked.isPublic("card", "c")).isFalse();

    RulesTestKit withoutLinks = RulesTestKit.of(rules).given("board", "b", open);
    assertThat(withoutLinks.isPublic("board", "b")).isFalse();
    assertThat(withoutLinks.as("eve", "public").mayRead("board", "b")).isTrue();
  }

  @Test
  void theSchemaAppliesToo() {
    assertThat(bob.mayWrite("job", "j1", json("{'state':42}"))).isFalse();
    assertThat(kit.errors("job", json("{'team':'a','hours':41}")))
        .singleElement()
        .asString()
        .startsWith("/hours: ");
  }

  @Test
  void aMisspelledTypeIsNoDenial() {
    assertThatThrownBy(() -> eve.mayRead("jobs", "j1"))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("'jobs'");
  }
}
