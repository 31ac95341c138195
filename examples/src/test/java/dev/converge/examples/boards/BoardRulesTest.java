package dev.converge.examples.boards;

import static org.assertj.core.api.Assertions.assertThat;

import dev.converge.node.config.InvalidConfigException;
import dev.converge.node.rules.RulesTestKit;
import dev.converge.node.rules.RulesTestKit.Caller;
import java.time.Instant;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Tests the rules and schemas of {@code boards/node.conf} without a node. Ann owns the board {@code
 * b1}, Bob edits it, Vic views it, and Cleo is invited. Bob owns {@code b2}, and Eve {@code b3}.
 */
class BoardRulesTest {
  private static final String EXPIRY = "2030-01-08T00:00:00Z";

  private final RulesTestKit kit;

  BoardRulesTest() throws InvalidConfigException {
    kit =
        RulesTestKit.of(new Boards().settings())
            .at(Instant.parse("2030-01-01T00:00:00Z"))
            .given("board", "b1", board("ann"))
            .given("board", "b2", board("bob"))
            .given("board", "b3", board("eve"))
            .given("invitation", "bob", membership("bob", "editor"))
            .given("invitation", "vic", membership("vic", "viewer"))
            .given("invitation", "cleo", invitation("cleo", "viewer"))
            .given("card", "c1", card("b1"))
            .given("comment", "m1", comment("bob"));
  }

  private Caller user(String name) {
    return kit.as(name, "everyone", "email:" + name + "@example.com");
  }

  private static String json(String withApostrophes) {
    return withApostrophes.replace('\'', '"');
  }

  private static String board(String owner) {
    return json("{'owner': '%s', 'title': 'Plans'}".formatted(owner));
  }

  private static String invitation(String name, String role) {
    return json(
        "{'board': 'b1', 'title': 'Plans', 'email': '%s@example.com', 'role': '%s', 'expires': '%s'}"
            .formatted(name, role, EXPIRY));
  }

  private static String membership(String name, String role) {
    return invitation(name, role).replace("}", json(", 'user': '%s'}".formatted(name)));
  }

  private static String card(String board) {
    return json("{'board': '%s', 'column': 'todo', 'rank': 'V', 'title': 'Plan'}".formatted(board));
  }

  private static String comment(String author) {
    return json(
        "{'card': 'c1', 'author': '%s', 'text': 'Yes', 'at': '%s'}".formatted(author, EXPIRY));
  }

  /** Returns the names of the users for whom a check holds. */
  private List<String> who(Predicate<Caller> check) {
    return Stream.of("ann", "bob", "vic", "cleo", "eve")
        .filter(it -> check.test(user(it)))
        .toList();
  }

  private List<String> readers(String type, String id) {
    return who(it -> it.mayRead(type, id));
  }

  private List<String> writers(String type, String id, String patch) {
    return who(it -> it.mayWrite(type, id, json(patch)));
  }

  @Test
  void onlyMembersReadABoardWithItsCardsAndCommentsEvenIfItIsPublic() {
    kit.given("board", "b1", json("{'owner': 'ann', 'title': 'Plans', 'public': true}"));

    assertThat(readers("board", "b1")).containsExactly("ann", "bob", "vic");
    assertThat(readers("card", "c1")).containsExactly("ann", "bob", "vic");
    assertThat(readers("comment", "m1")).containsExactly("ann", "bob", "vic");
    assertThat(who(it -> it.mayReadHistory("card", "c1"))).isEmpty();
  }

  @Test
  void aLinkShowsAPublicBoardAndItsCardsButNoCommentsOrInvitations() {
    assertThat(kit.isPublic("card", "c1")).isFalse();

    kit.given("board", "b1", json("{'owner': 'ann', 'title': 'Plans', 'public': true}"));

    assertThat(kit.isPublic("board", "b1")).isTrue();
    assertThat(kit.isPublic("card", "c1")).isTrue();
    assertThat(kit.isPublic("comment", "m1")).isFalse();
    assertThat(kit.isPublic("invitation", "bob")).isFalse();
  }

  @Test
  void onlyTheOwnerChangesABoardAndCannotForceItOnAnother() {
    assertThat(writers("board", "new", board("eve"))).containsExactly("eve");
    assertThat(writers("board", "b1", "{'title': 'x', 'public': true}")).containsExactly("ann");
    assertThat(writers("board", "b1", "{'owner': 'bob'}")).isEmpty();
    assertThat(who(it -> it.mayDelete("board", "b1"))).containsExactly("ann");
  }

  @Test
  void aDeletedBoardHidesEverythingAndOnlyItsOwnerRestoresIt() {
    kit.givenDeleted("board", "b1", board("ann"));

    assertThat(readers("card", "c1")).isEmpty();
    assertThat(readers("comment", "m1")).isEmpty();
    assertThat(readers("invitation", "cleo")).isEmpty();
    assertThat(writers("card", "new", card("b1"))).isEmpty();
    assertThat(writers("board", "b1", board("bob"))).isEmpty();
    assertThat(writers("board", "b1", board("ann"))).containsExactly("ann");
  }

  @Test
  void editorsWriteCards() {
    assertThat(writers("card", "new", card("b1"))).containsExactly("ann", "bob");
    assertThat(writers("card", "c1", "{'column': 'done'}")).containsExactly("ann", "bob");
    assertThat(who(it -> it.mayDelete("card", "c1"))).containsExactly("ann", "bob");
  }

  @Test
  void aMoveNeedsAnEditorOfBothBoardsAndTakesTheCommentsAlong() {
    kit.given("board", "b4", board("vic"));
    assertThat(writers("card", "c1", "{'board': 'b2'}")).containsExactly("bob");
    assertThat(writers("card", "c1", "{'board': 'b3'}")).isEmpty();
    assertThat(writers("card", "c1", "{'board': 'b4'}")).isEmpty();

    kit.given("card", "c1", card("b2"));

    assertThat(readers("comment", "m1")).containsExactly("bob");
  }

  @Test
  void aViewerCannotTakeTheCommentsOfADeletedCardByRecreatingIt() {
    kit.given("board", "b4", board("vic")).givenDeleted("card", "c1", card("b1"));

    assertThat(writers("card", "c1", card("b4"))).isEmpty();
    assertThat(writers("card", "c1", card("b1"))).containsExactly("ann", "bob");
  }

  @Test
  void aDescriptionHasThePermissionsOfItsCard() {
    assertThat(writers("ydoc", "c1", "{'chunks': {}}")).containsExactly("ann", "bob");
    kit.given("ydoc", "c1", json("{'chunks': {}}"));
    assertThat(readers("ydoc", "c1")).containsExactly("ann", "bob", "vic");
  }

  @Test
  void aCommentCannotBeForgedOrChanged() {
    assertThat(writers("comment", "new", comment("bob"))).containsExactly("bob");
    assertThat(writers("comment", "new", comment("vic"))).isEmpty();
    assertThat(writers("comment", "m1", "{'text': 'No'}")).isEmpty();
    assertThat(who(it -> it.mayDelete("comment", "m1"))).containsExactly("ann", "bob");
    kit.given("comment", "m2", comment("ann"));
    assertThat(who(it -> it.mayDelete("comment", "m2"))).containsExactly("ann");
  }

  @Test
  void onlyTheOwnerInvitesForAtMostAMonthAndNobodyJoinsUnasked() {
    String invitation = invitation("eve", "editor");
    assertThat(writers("invitation", "new", invitation)).containsExactly("ann");
    assertThat(writers("invitation", "new", invitation.replace("2030-01", "2030-02"))).isEmpty();
    assertThat(writers("invitation", "new", membership("eve", "editor"))).isEmpty();
    assertThat(writers("invitation", "cleo", "{'user': 'eve'}")).isEmpty();
  }

  @Test
  void onlyTheAddresseeAcceptsAndOnlyInTime() {
    assertThat(readers("invitation", "cleo")).containsExactly("ann", "cleo");
    assertThat(writers("invitation", "cleo", "{'user': 'cleo'}")).containsExactly("cleo");
    assertThat(writers("invitation", "cleo", "{'user': 'cleo', 'role': 'editor'}")).isEmpty();
    assertThat(writers("invitation", "cleo", "{'expires': '2030-01-09T00:00:00Z'}")).isEmpty();

    kit.at(Instant.parse(EXPIRY));

    assertThat(writers("invitation", "cleo", "{'user': 'cleo'}")).isEmpty();
  }

  @Test
  void aMembershipStaysWithItsUserAndItsBoard() {
    Caller heir = kit.as("heir", "email:bob@example.com");
    assertThat(heir.mayRead("invitation", "bob")).isFalse();
    assertThat(heir.mayWrite("invitation", "bob", json("{'user': 'heir'}"))).isFalse();
    assertThat(writers("invitation", "bob", "{'board': 'b2'}")).isEmpty();
    assertThat(writers("invitation", "bob", "{'user': null}")).isEmpty();
    assertThat(writers("invitation", "vic", "{'role': 'editor'}")).containsExactly("ann");
  }

  @Test
  void aRemovedMemberCannotReturn() {
    assertThat(who(it -> it.mayDelete("invitation", "bob"))).containsExactly("ann", "bob");
    assertThat(who(it -> it.mayDelete("invitation", "cleo"))).containsExactly("ann", "cleo");

    kit.givenDeleted("invitation", "bob", membership("bob", "editor"));

    assertThat(readers("card", "c1")).containsExactly("ann", "vic");
    assertThat(writers("invitation", "bob", membership("bob", "editor"))).isEmpty();
    assertThat(writers("invitation", "bob", invitation("bob", "editor"))).containsExactly("ann");
  }

  @Test
  void anAddressRevealsItsBoardOnlyToMembersAndIsOpenToAllWhenFree() {
    String claim = "{'owner': 'ann', 'value': 'b1'}";
    assertThat(writers("claim", "address/plans", claim)).contains("ann");
    assertThat(writers("claim", "address/Plans", claim)).isEmpty();
    assertThat(writers("claim", "seat/7", claim)).isEmpty();

    kit.given("claim", "address/plans", json(claim));
    assertThat(readers("claim", "address/plans")).containsExactly("ann", "bob", "vic");

    kit.given("claim", "address/plans", "{}");
    assertThat(writers("claim", "address/plans", "{'owner': 'eve', 'value': 'b3'}"))
        .contains("eve");
  }

  @Test
  void theSchemasRejectWhatWouldBreakOtherDevicesOrTheRules() {
    assertThat(writers("card", "c1", "{'rank': 'V0'}")).isEmpty();
    assertThat(writers("card", "c1", "{'column': 'later'}")).isEmpty();
    assertThat(writers("card", "c1", "{'title': null}")).isEmpty();
    assertThat(writers("board", "b1", "{'public': 'yes'}")).isEmpty();
    assertThat(writers("invitation", "new", invitation("Eve", "editor"))).isEmpty();
    assertThat(writers("invitation", "new", invitation("eve", "owner"))).isEmpty();
  }
}
