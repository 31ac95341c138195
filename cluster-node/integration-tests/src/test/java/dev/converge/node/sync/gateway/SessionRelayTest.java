package dev.converge.node.sync.gateway;

import static dev.converge.node.sync.gateway.Caller.item;
import static dev.converge.node.sync.gateway.Caller.user;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.converge.edge.protocol.Frame;
import dev.converge.edge.protocol.Verdict;
import dev.converge.edge.protocol.internal.Filter;
import dev.converge.edge.protocol.internal.Parts;
import dev.converge.edge.protocol.internal.WriteItem;
import dev.converge.node.json.Json;
import dev.converge.node.security.access.Principal;
import dev.converge.node.security.access.PrincipalJson;
import dev.converge.node.security.access.Role;
import dev.converge.node.security.access.Scopes;
import dev.converge.node.security.access.User;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** A device without any capability, behind a balancer that takes another gateway each time. */
class SessionRelayTest {
  private final SimulatedLinks links = new SimulatedLinks();
  private final List<SimulatedNode> nodes = new ArrayList<>();
  private final List<SimulatedGateway> servers = List.of(server("node-1"), server("node-2"));
  private int requests;
  private final Caller phone = new Caller(() -> servers.get(requests++ % 2).gateway);

  SessionRelayTest() {
    phone.can = Set.of();
    phone.who = user("ada", Role.WRITE, "tags:a");
    phone.hello(Filter.all("tags", "a"));
  }

  private SimulatedGateway server(String name) {
    SimulatedGateway server =
        new SimulatedGateway(new SimulatedNode(name, () -> 1_000_000, nodes), links.connect(name));
    return server;
  }

  @Test
  void partsWritesAndPresenceReachTheSessionsGateway() {
    JsonNode command = Json.object().put("command", "add").put("tag", "x".repeat(100));
    for (int at = 0; at < 150; at += 50) {
      assertThat(((Frame.Have) phone.ask(Parts.piece(1, command, at, 50))).upTo())
          .isGreaterThan(at);
    }
    WriteItem large = item(1, "a", "", 0).withCommand(Parts.reference(command));
    assertThat(phone.write(large).get(0).is()).isEqualTo(Verdict.Is.APPLIED);
    assertThat(phone.write(item(2, "b", "", 0)).get(0).rule()).isEqualTo("not-allowed");
    for (int i = 0; i < 2; i++) {
      assertThat(phone.ask(new Frame.Presence("tags", "a", Json.text("here"))))
          .isInstanceOf(Frame.Peers.class);
    }
    assertThat(nodes.get(1).journal()).isEmpty();
  }

  @Test
  void aLongPollBringsTheSafeNoticeAndHoldsNoQuestionOfTheLinkMeanwhile() {
    phone.write(item(1, "a", "", 0));
    String from = phone.changes(null).from();
    CompletableFuture<List<Frame>> poll = phone.send(new Frame.Got(2, from, List.of(), 50_000));
    assertThat(poll).isNotDone();
    assertThat(links.open).isZero();
    nodes.get(1).pull(nodes.get(0), 1);
    assertThat(((Frame.Verdicts) poll.join().get(0)).safe()).hasSize(1);
  }

  @Test
  void inAPartitionAPollEndsAndTheDeviceIsToldToRepeatItsMessage() {
    CompletableFuture<List<Frame>> poll = phone.send(new Frame.Got(2, null, List.of(), 50_000));
    links.isPartitioned = () -> true;
    servers.get(1).gateway.expire(1_000_000);
    assertThat(((Frame.Problem) poll.join().get(0)).code()).isEqualTo("overloaded");

    requests = 1;
    Frame.Write write = phone.batch(item(1, "a", "", 0));
    assertThat(phone.ask(write)).isEqualTo(Sessions.ELSEWHERE);
    assertThat(phone.ask(write)).isInstanceOf(Frame.Verdicts.class);
  }

  @Test
  void anotherCallerDoesNotGetTheSession() {
    phone.who = user("ben", Role.WRITE, "tags:a");
    assertThat(phone.ask(new Frame.Got(1, null, List.of(), 0))).isEqualTo(Sessions.UNKNOWN);
  }

  @Test
  void theFormatOfAForwardedRequestIsFixed() {
    Principal who =
        new Principal(
            "a",
            Role.READ,
            new Scopes(List.of("k"), List.of("t")),
            Optional.of(Instant.EPOCH),
            Optional.of("d"));
    byte[] bytes =
        HexFormat.of()
            .parseHex(
                "0107016e0173016104524541440101"
                    + "6b01017414313937302d30312d30315430303a30303a30305a0164025b5d");
    assertThat(new RelayedMessage(7, "n", "s", who, new byte[] {'[', ']'}).encode())
        .isEqualTo(bytes);
    assertThat(RelayedMessage.decode(bytes).who()).isEqualTo(who);

    Principal subject = who.withSubject(true);
    byte[] longer = new RelayedMessage(7, "n", "s", subject, new byte[] {'[', ']'}).encode();
    assertThat(longer).startsWith(bytes).hasSize(bytes.length + 1);
    assertThat(RelayedMessage.decode(longer).who()).isEqualTo(subject);
    assertThat(PrincipalJson.read(PrincipalJson.write(subject))).isEqualTo(subject);
  }

  @Test
  void claimsFollowTheMessage() {
    User plain = User.of("ann", List.of("email:ann@example.com"));
    User user = plain.withClaims(Map.of("org", Map.of("levels", List.of(1, 2.5, "é\ud800"))));
    byte[] before = new RelayedMessage(7, "n", "s", callerOf(plain), new byte[0]).encode();
    byte[] bytes = new RelayedMessage(7, "n", "s", callerOf(user), new byte[0]).encode();

    assertThat(bytes).startsWith(before);
    assertThat(RelayedMessage.decode(bytes).who()).isEqualTo(callerOf(user));
    assertThat(PrincipalJson.read(PrincipalJson.write(callerOf(user)))).isEqualTo(callerOf(user));
    assertThat(PrincipalJson.write(callerOf(plain)).has("claims")).isFalse();
  }

  private static Principal callerOf(User user) {
    return new Principal(
        "ann", Role.WRITE, Scopes.ALL, Optional.empty(), Optional.empty(), Optional.of(user), true);
  }
}
