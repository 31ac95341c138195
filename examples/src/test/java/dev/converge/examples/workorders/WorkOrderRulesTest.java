package dev.converge.examples.workorders;

import static org.assertj.core.api.Assertions.assertThat;

import dev.converge.node.config.InvalidConfigException;
import dev.converge.node.rules.RulesTestKit;
import org.junit.jupiter.api.Test;

/** Tests the rules and schemas of {@code work-orders/node.conf} without a node. */
class WorkOrderRulesTest {
  private static final String JOB =
      """
      {"team": "North", "title": "Fix the pump", "site": "", "due": "2030-01-31",
       "assignee": "worker-1", "state": "open"}
      """;

  private final RulesTestKit kit;

  WorkOrderRulesTest() throws InvalidConfigException {
    kit =
        RulesTestKit.of(new WorkOrders().settings())
            .given("member", "m1", member("North", "lead", "lead", true))
            .given("member", "m2", member("North", "worker-1", "worker", true))
            .given("member", "m3", member("North", "worker-2", "worker", true))
            .given("member", "m4", member("South", "lead-2", "lead", true))
            .given("member", "invitation", member("North", "worker-3", "worker", false))
            .given("job", "j1", JOB);
  }

  private static String member(String team, String user, String role, boolean accepted) {
    return "{\"team\": \"%s\", \"user\": \"%s\", \"role\": \"%s\", \"accepted\": %s}"
        .formatted(team, user, role, accepted);
  }

  @Test
  void aJobIsVisibleToItsLeadAndItsAssignee() {
    assertThat(kit.as("lead").mayRead("job", "j1")).isTrue();
    assertThat(kit.as("worker-1").mayRead("job", "j1")).isTrue();
    assertThat(kit.as("worker-2").mayRead("job", "j1")).isFalse();
    assertThat(kit.as("lead-2").mayRead("job", "j1")).isFalse();
  }

  @Test
  void theAssigneeChangesOnlyTheStateAndThePhotos() {
    RulesTestKit.Caller worker = kit.as("worker-1");
    assertThat(worker.mayWrite("job", "j1", "{\"state\": \"done\"}")).isTrue();
    assertThat(worker.mayWrite("job", "j1", "{\"assignee\": \"worker-2\"}")).isFalse();
    assertThat(worker.mayWrite("job", "j1", "{\"photos\": []}")).isTrue();
    assertThat(worker.mayWrite("job", "j1", "{\"state\": \"done\", \"title\": \"x\"}")).isFalse();
    assertThat(worker.mayDelete("job", "j1")).isFalse();
  }

  @Test
  void aLeadManagesOnlyTheJobsOfItsTeam() {
    RulesTestKit.Caller lead = kit.as("lead");
    assertThat(lead.mayWrite("job", "j2", JOB)).isTrue();
    assertThat(lead.mayWrite("job", "j1", "{\"assignee\": \"worker-2\"}")).isTrue();
    assertThat(lead.mayDelete("job", "j1")).isTrue();
    assertThat(lead.mayWrite("job", "j1", "{\"team\": \"South\"}")).isFalse();
    assertThat(kit.as("lead-2").mayWrite("job", "j2", JOB)).isFalse();
    assertThat(kit.as("worker-1").mayWrite("job", "j2", JOB)).isFalse();
  }

  @Test
  void aReassignedJobMovesToTheNewAssigneeWithItsNote() {
    assertThat(kit.as("worker-1").mayWrite("text", "j1", "{}")).isTrue();

    kit.given("job", "j1", JOB.replace("worker-1", "worker-2"));

    assertThat(kit.as("worker-1").mayWrite("job", "j1", "{\"state\": \"done\"}")).isFalse();
    assertThat(kit.as("worker-1").mayRead("text", "j1")).isFalse();
    assertThat(kit.as("worker-1").mayWrite("text", "j1", "{}")).isFalse();
    assertThat(kit.as("worker-2").mayRead("text", "j1")).isTrue();
  }

  @Test
  void anAssigneeOutsideTheTeamHasNoAccess() {
    kit.given("job", "j1", JOB.replace("worker-1", "lead-2"));

    assertThat(kit.as("lead-2").mayRead("job", "j1")).isFalse();
    assertThat(kit.as("lead-2").mayWrite("job", "j1", "{\"state\": \"done\"}")).isFalse();
  }

  @Test
  void onlyALeadInvitesAndOnlyTheInviteeAccepts() {
    String invitation = member("North", "lead-2", "worker", false);
    assertThat(kit.as("lead").mayWrite("member", "m5", invitation)).isTrue();
    assertThat(kit.as("worker-1").mayWrite("member", "m5", invitation)).isFalse();
    assertThat(kit.as("lead-2").mayWrite("member", "m5", invitation)).isFalse();
    assertThat(kit.as("lead").mayWrite("member", "m5", member("North", "lead-2", "worker", true)))
        .isFalse();
    assertThat(kit.as("worker-3").mayWrite("member", "invitation", "{\"accepted\": true}"))
        .isTrue();
    assertThat(kit.as("lead").mayWrite("member", "invitation", "{\"accepted\": true}")).isFalse();
  }

  @Test
  void anInvitationGrantsNothingAndItsRoleIsFixed() {
    RulesTestKit.Caller invitee = kit.as("worker-3");
    assertThat(invitee.groups()).containsExactly("user:worker-3");
    assertThat(invitee.mayRead("member", "invitation")).isTrue();
    assertThat(invitee.mayRead("member", "m1")).isFalse();
    assertThat(invitee.mayWrite("member", "invitation", member("North", "worker-3", "lead", true)))
        .isFalse();
  }

  @Test
  void aMemberIsRemovedByALeadOrLeaves() {
    assertThat(kit.as("lead").mayDelete("member", "m2")).isTrue();
    assertThat(kit.as("worker-1").mayDelete("member", "m2")).isTrue();
    assertThat(kit.as("worker-2").mayDelete("member", "m2")).isFalse();
    assertThat(kit.as("lead-2").mayDelete("member", "m2")).isFalse();
  }

  @Test
  void theSchemasRejectInvalidFields() {
    assertThat(kit.errors("job", JOB)).isEmpty();
    assertThat(kit.errors("job", JOB.replace("open", "lost")))
        .singleElement()
        .asString()
        .startsWith("/state");
    assertThat(kit.as("lead").mayWrite("job", "j1", "{\"title\": \"\"}")).isFalse();
    assertThat(kit.as("lead").mayWrite("job", "j1", "{\"due\": \"soon\"}")).isFalse();
    assertThat(kit.as("worker-1").mayWrite("job", "j1", "{\"photos\": [1]}")).isFalse();
    assertThat(kit.errors("member", member("North", "worker-3", "owner", false))).isNotEmpty();
  }
}
