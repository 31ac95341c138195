package dev.converge.node.sync;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.IntNode;
import dev.converge.edge.protocol.Frame;
import dev.converge.edge.protocol.internal.EntityState;
import dev.converge.edge.protocol.internal.Filter;
import dev.converge.node.access.RuledDevice;
import dev.converge.node.security.SecuredCluster;
import dev.converge.node.testing.Waits;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What a write costs the devices that are up to date. Each test has users and ids of its own. */
@Tag("integration")
@Tag("any-partitions")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class SyncRoutingTest {
  private static final String RULES =
      """
      converge {
        documents {
          member { resolver = field-merge, on-create-create = first-wins }
          board.resolver = field-merge
          card.resolver = field-merge
          note.resolver = field-merge
        }
        access {
          member { readers = "[]", grants = "{doc.user: ['team:' + doc.team]}" }
          board.readers = "['team:' + doc.team]"
          card.parent { type = board, id = "doc.board" }
          note { parent { type = board, id = "doc.board" }, readers = "['team:' + doc.team]" }
        }
      }
      """;
  private static final long LONG = 50_000;
  private static final int LANES = 12;

  private SecuredCluster cluster;

  @BeforeAll
  void start(@TempDir Path folder) throws Exception {
    cluster = new SecuredCluster(folder, RULES);
  }

  @AfterAll
  void stop() {
    cluster.close();
  }

  private void run(String type, String id, String command) throws Exception {
    String path = "/v1/entities/" + type + "/" + id.replace("/", "%2F");
    HttpResponse<String> response = cluster.ask(0, SecuredCluster.OPERATOR, path, command);
    assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
  }

  private void put(String type, String id, String fields) throws Exception {
    run(type, id, "{'command':'patch','fields':{" + fields + "}}");
  }

  /** Creates a team with a member of its name and a board, and returns that user's token. */
  private String team(String name) throws Exception {
    put("member", name, "'user':'%s','team':'%s'".formatted(name, name));
    put("board", name + "/b", "'team':'" + name + "'");
    return cluster.issuer.token(name, "write");
  }

  private void card(String team, int id, int lane) throws Exception {
    put("card", team + "/" + id, "'board':'%s/b','lane':%s".formatted(team, lane));
  }

  private RuledDevice subscribed(String token, Filter filter) throws Exception {
    RuledDevice device =
        new RuledDevice(
            "phone",
            (body, headers) -> cluster.ask(0, token, "/v1/sync", body, headers),
            List.of(filter));
    device.hello();
    device.sync();
    device.poll(1);
    device.sync();
    return device;
  }

  private List<RuledDevice> lanes(String team, boolean hasRules) throws Exception {
    String token = team(team);
    List<RuledDevice> devices = new ArrayList<>();
    for (int lane = 0; lane < LANES; lane++) {
      Filter filter =
          Filter.all("card", team + "/").where("fields.lane", List.of(IntNode.valueOf(lane)));
      devices.add(subscribed(hasRules ? token : SecuredCluster.OPERATOR, filter));
    }
    return devices;
  }

  private static List<EntityState> poll(RuledDevice device, long delay) throws Exception {
    return ((Frame.Changes) device.poll(delay)).items();
  }

  private String indexLookups() throws Exception {
    return cluster
        .ask(0, SecuredCluster.OPERATOR, "/metrics", "")
        .body()
        .lines()
        .filter(line -> line.startsWith("converge_sync_lookups_total{source=\"index\"}"))
        .findFirst()
        .orElseThrow();
  }

  @Test
  void aUserGetsChangesWithoutAQueryOfTheIndex() throws Exception {
    RuledDevice ann = subscribed(team("ann"), Filter.all("card", ""));
    String before = indexLookups();

    for (int i = 0; i < 20; i++) {
      card("ann", i % 3, i);
      assertThat(poll(ann, i % 5 == 0 ? 0 : LONG))
          .extracting(EntityState::id)
          .containsExactly("ann/" + i % 3);
    }

    assertThat(indexLookups()).isEqualTo(before);
  }

  @Test
  void aRemovedUserGetsNoStateWhoseKeyWasAlreadyRouted() throws Exception {
    RuledDevice bob = subscribed(team("bob"), Filter.all("card", ""));
    RuledDevice other = subscribed(team("bob"), Filter.all("card", ""));
    card("bob", 1, 1);
    other.awaitKeys("card|bob/1");

    run("member", "bob", "{'command':'delete'}");

    assertThat(poll(bob, LONG)).isEmpty();
    assertThat(bob.groups).doesNotContain("team:bob");
  }

  @Test
  void aMovedParentTakesItsChildrenFromOneLongPollToAnother() throws Exception {
    RuledDevice cat = subscribed(team("cat"), Filter.all("card", ""));
    RuledDevice dan = subscribed(team("dan"), Filter.all("card", ""));
    card("cat", 1, 1);
    assertThat(poll(cat, LONG)).hasSize(1);

    put("board", "cat/b", "'team':'dan'");

    assertThat(poll(cat, LONG)).extracting(EntityState::gone).containsExactly(true);
    assertThat(poll(dan, LONG)).extracting(EntityState::gone).containsExactly(false);
  }

  @Test
  void aDeletedParentHidesAChildFromItsOwnReaders() throws Exception {
    team("eve");
    RuledDevice fay = subscribed(team("fay"), Filter.all("note", ""));
    put("note", "eve/n", "'board':'eve/b','team':'fay'");
    assertThat(poll(fay, LONG)).hasSize(1);

    run("board", "eve/b", "{'command':'delete'}");

    assertThat(poll(fay, LONG)).extracting(EntityState::gone).containsExactly(true);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void devicesWithOtherValuesHearNothingOfAChange(boolean hasRules) throws Exception {
    String team = "quiet-" + hasRules;
    List<RuledDevice> devices = lanes(team, hasRules);
    AtomicInteger cards = new AtomicInteger();

    // If the JVM stalls during a read, the router tells everybody.
    Waits.await("a move that only its two lanes hear of")
        .pollInSameThread()
        .until(() -> {
          int id = cards.incrementAndGet();
          card(team, id, 0);
          assertThat(poll(devices.get(0), LONG))
              .extracting(EntityState::gone)
              .containsExactly(false);
          card(team, id, 1);
          assertThat(poll(devices.get(0), LONG))
              .extracting(EntityState::gone)
              .containsExactly(true);
          assertThat(devices.get(1).sync()).contains("card|" + team + "/" + id);
          int notices = 0;
          for (RuledDevice other : devices.subList(2, LANES)) {
            notices += poll(other, 0).size();
          }
          return notices == 0;
        });
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void devicesThatPollDuringRandomMovesEndWithExactlyTheirMatches(boolean hasRules)
      throws Exception {
    String team = "busy-" + hasRules;
    List<RuledDevice> devices = lanes(team, hasRules);
    Random random = new Random(1);
    Map<String, Integer> lanes = new HashMap<>();
    ExecutorService threads = Executors.newCachedThreadPool();
    try {
      for (int round = 0; round < 15; round++) {
        List<Future<?>> polls = new ArrayList<>();
        devices.forEach(
            device -> polls.add(threads.submit(() -> List.of(device.poll(30), device.poll(30)))));
        for (int i = 0; i < 10; i++) {
          int id = random.nextInt(4);
          int lane = random.nextInt(LANES);
          card(team, id, lane);
          lanes.put("card|" + team + "/" + id, lane);
        }
        Map<String, Integer> held = new HashMap<>();
        for (int lane = 0; lane < LANES; lane++) {
          polls.get(lane).get();
          for (String key : devices.get(lane).sync()) {
            assertThat(held.put(key, lane)).as("another lane with %s", key).isNull();
          }
        }
        assertThat(held).isEqualTo(lanes);
      }
    } finally {
      threads.shutdownNow();
    }
  }
}
