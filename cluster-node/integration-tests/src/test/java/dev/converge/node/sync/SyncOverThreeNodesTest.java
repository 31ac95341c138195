package dev.converge.node.sync;

import static dev.converge.node.testing.Requests.HTTP;
import static org.assertj.core.api.Assertions.assertThat;

import dev.converge.edge.protocol.Frame;
import dev.converge.edge.protocol.Verdict;
import dev.converge.edge.protocol.Verdict.Is;
import dev.converge.edge.protocol.internal.Filter;
import dev.converge.edge.protocol.internal.WriteItem;
import dev.converge.node.ConvergeNode;
import dev.converge.node.config.NodeConfig.Endpoint;
import dev.converge.node.config.NodeConfig.Peer;
import dev.converge.node.entity.CartType;
import dev.converge.node.json.Json;
import dev.converge.node.recording.LiveRecording;
import dev.converge.node.testing.FirstStart;
import dev.converge.node.testing.Waits;
import dev.converge.node.testkit.internal.NodeGroup;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A device that goes from one gateway to another, some of them cut off. */
@Tag("integration")
@Tag("any-partitions")
class SyncOverThreeNodesTest {
  @TempDir static Path folder;
  private static final NodeGroup GROUP = new NodeGroup(3);
  private static final List<Peer> PEERS = GROUP.peers();
  private static final List<ConvergeNode> NODES = new ArrayList<>();

  @BeforeAll
  static void start() throws Exception {

    for (Peer self : PEERS) {

      NODES.add(
          ConvergeNode.start(
              GROUP.config(PEERS.indexOf(self)).dataDir(folder.resolve(self.name())).build(),
              FirstStart.of(self, PEERS)));
    }
    Phone phone = new Phone("first", Filter.of("cart", "first"));
    phone.writeUntilDecided(at(0), phone.item("cart", "first", add("tea"), ""));
    await(() -> {
      for (int i = 0; i < 3; i++) {
        if (phone.changes(at(i), null, 1_000).items().isEmpty()) {
          return false;
        }
      }
      return true;
    });
  }

  /** The nodes reconnect some time after healing, and the next test may forward at once. */
  @AfterEach
  void heal() throws Exception {
    NODES.forEach(node -> node.faults().heal());
    for (int other = 1; other < NODES.size(); other++) {
      awaitForwarding(at(other), at(0));
      awaitForwarding(at(0), at(other));
    }
  }

  private static void awaitForwarding(Endpoint entry, Endpoint home) throws Exception {
    await(() -> {
      Phone phone = new Phone("probe", Filter.of("cart", "probe"));
      phone.connect(home);
      phone.share(home, entry);
      return phone.say(entry, new Frame.Got(1, null, List.of(), 0)).stream()
          .anyMatch(Frame.Changes.class::isInstance);
    });
  }

  @AfterAll
  static void stop() {
    NODES.forEach(ConvergeNode::stop);
  }

  private static Endpoint at(int node) {
    return PEERS.get(node).http();
  }

  private static String add(String item) {
    return "{'command':'add','item':'" + item + "'}";
  }

  private static void await(Callable<Boolean> condition) {
    Waits.await("the condition").until(condition);
  }

  @Test
  void everyGatewayServesASessionAndSaysSoIfItCannot() throws Exception {
    Phone phone = new Phone("balanced", Filter.of("cart", "balanced"));
    phone.connect(at(0));
    phone.share(at(0), at(1));
    phone.share(at(0), at(2));
    String from = phone.changes(at(1), null, 0).from();
    // Larger than a frame of the link between nodes.
    WriteItem large = phone.item("cart", "other", add("x".repeat(240_000)), "");
    WriteItem small = phone.item("cart", "balanced", add("tea"), "");
    assertThat(phone.write(at(2), large, small).get(1).is()).isEqualTo(Is.APPLIED);
    assertThat(phone.changes(at(1), from, 20_000).items()).hasSize(1);

    cutOffTheFirst();
    Frame.Got got = new Frame.Got(1, from, List.of(), 0);
    await(() ->
        phone.say(at(1), got).get(0) instanceof Frame.Problem problem
            && "session".equals(problem.field()));
    assertThat(phone.changes(at(0), from, 0).items()).hasSize(1);
  }

  private static void cutOffTheFirst() {
    NODES.get(0).faults().cut(Set.of("node-2", "node-3"));
  }

  private static String items(Phone phone, int node) throws Exception {
    Frame.Changes changes = phone.changes(at(node), null, 0);
    return changes.items().isEmpty()
        ? ""
        : String.valueOf(changes.items().get(0).state()).replace('"', '\'');
  }

  @Test
  void cursors_presence_and_revocation_reach_the_other_nodes() throws Exception {
    try (SyncSocketClient anna = new SyncSocketClient(at(0), "");
        SyncSocketClient ben = new SyncSocketClient(at(1), "")) {
      anna.say(
          SyncSocketClient.hello("anna"), new Frame.Presence("cart", "room", Json.text("at 1")));
      ben.say(SyncSocketClient.hello("ben"), new Frame.Presence("cart", "room", Json.text("at 2")));
      await(() ->
          anna.next(Frame.Peers.class)
              .peers()
              .equals(List.of(new Frame.Peer("ben", "run", Json.text("at 2")))));

      HttpRequest.Builder third =
          HttpRequest.newBuilder(URI.create("http://" + at(2) + "/v1/devices/ben"));
      await(() ->
          HTTP.send(third.build(), BodyHandlers.ofString())
              .body()
              .contains("\"online\":true,\"node\":\"node-2\""));
      assertThat(HTTP.send(third.DELETE().build(), BodyHandlers.discarding()).statusCode())
          .isEqualTo(204);
      assertThat(ben.next(Frame.Problem.class).code()).isEqualTo("revoked");
      await(() -> anna.next(Frame.Peers.class).peers().isEmpty());
    }
  }

  @Test
  void a_write_that_two_gateways_took_counts_once_with_what_was_made_on_top_of_it()
      throws Exception {
    Phone phone = new Phone("moving", Filter.of("cart", "m"));
    LiveRecording recording = new LiveRecording("http://" + at(1), "moving", 4);
    cutOffTheFirst();
    WriteItem tea = phone.item("cart", "m", add("tea"), "");
    assertThat(phone.write(at(0), tea).get(0).is()).isEqualTo(Is.APPLIED);
    // The answer is lost: it goes on at another gateway.
    WriteItem gone = phone.item("cart", "m", "{'command':'remove','item':'tea'}", "", tea);
    WriteItem milk = phone.item("cart", "m", add("milk"), "", gone);
    assertThat(
            phone.write(at(1), Phone.tried(tea, System.currentTimeMillis() + 15_000), gone, milk))
        .extracting(Verdict::is)
        .containsOnly(Is.APPLIED);
    NODES.get(0).faults().heal();
    for (int i = 0; i < 3; i++) {
      int node = i;
      await(() -> items(phone, node).contains("{'items':{'milk':1}"));
    }
    phone.write(at(1), phone.item("cart", "m", add("honey"), "", milk));
    assertThat(LiveRecording.replay(recording.text(), List.of(new CartType())))
        .contains("4 replayed with the same outcome", "The replay matches the recording.");
  }

  @Test
  void a_refusal_waits_until_no_other_gateway_can_have_taken_the_write() throws Exception {
    Phone phone = new Phone("refused", Filter.of("cart", "r"));
    Phone shop = new Phone("shop");
    shop.write(at(1), shop.item("cart", "r", add("tea"), ""));
    await(() -> items(phone, 0).contains("tea"));
    String seen = phone.changes(at(0), null, 0).items().get(0).seen();
    cutOffTheFirst();
    WriteItem more = phone.item("cart", "r", add("milk"), seen);
    long until = System.currentTimeMillis() + 3_000;
    assertThat(phone.write(at(0), until, more).get(0).is()).isEqualTo(Is.APPLIED);
    // Meanwhile the others have checked the cart out, on which nobody may add.
    Frame.Changes there = phone.changes(at(1), null, 0);
    WriteItem checkout =
        shop.item("cart", "r", "{'command':'checkout'}", there.items().get(0).seen());
    assertThat(shop.write(at(1), checkout).get(0).is()).isEqualTo(Is.APPLIED);
    String after = phone.changes(at(1), null, 0).items().get(0).seen();

    WriteItem blind = phone.item("cart", "r", add("honey"), after);
    Verdict no = phone.write(at(1), blind).get(0);
    assertThat(no.is()).as("never sent before").isEqualTo(Is.REFUSED);
    Phone copy = new Phone("refused", Filter.of("cart", "r"));
    WriteItem again = Phone.tried(copy.item("cart", "r", add("milk"), after), until);
    Verdict unsure = copy.write(at(1), again).get(0);
    assertThat(unsure.is()).isEqualTo(Is.WAIT);
    assertThat(unsure.why()).contains("another gateway may have accepted it");
    NODES.get(0).faults().heal();
    await(() -> copy.write(at(1), again).get(0).is() != Is.WAIT);
    assertThat(copy.write(at(1), again).get(0).place())
        .as("the other one had taken it")
        .isNotNull();
  }

  @Test
  void a_repeated_write_is_refused_in_a_quiet_cluster_without_another_write() throws Exception {
    Phone phone = new Phone("quiet", Filter.of("cart", "q"));
    phone.write(at(0), phone.item("cart", "q", "{'command':'checkout'}", ""));
    Frame.Changes closed = phone.changes(at(0), null, 0);
    await(() -> phone.changes(at(0), null, 0).finalTo() >= closed.items().get(0).time());
    // Later than any promise that is still planned.
    long tried = System.currentTimeMillis() + 500;
    WriteItem late =
        Phone.tried(phone.item("cart", "q", add("tea"), closed.items().get(0).seen()), tried);
    assertThat(phone.write(at(0), late).get(0).is()).isNotEqualTo(Is.APPLIED);

    await(() -> phone.write(at(0), late).get(0).is() == Is.REFUSED);
  }

  @Test
  void a_write_made_on_a_state_that_a_gateway_lacks_waits_there() throws Exception {
    Phone phone = new Phone("ahead", Filter.of("cart", "a"));
    cutOffTheFirst();
    phone.write(at(0), phone.item("cart", "a", add("tea"), ""));
    String seen = phone.changes(at(0), null, 0).items().get(0).seen();
    WriteItem next = phone.item("cart", "a", "{'command':'remove','item':'tea'}", seen);
    Verdict waits = phone.write(at(1), next).get(0);
    assertThat(waits.is()).isEqualTo(Is.WAIT);
    assertThat(waits.why()).contains("was not replicated to this node");
    NODES.get(0).faults().heal();
    await(() -> phone.write(at(1), next).get(0).is() == Is.APPLIED);
    await(() -> items(phone, 0).contains("{'items':{}"));
  }
}
