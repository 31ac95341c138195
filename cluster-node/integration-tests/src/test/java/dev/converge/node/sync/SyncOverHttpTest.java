package dev.converge.node.sync;

import static dev.converge.node.testing.Requests.HTTP;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import dev.converge.edge.protocol.Frame;
import dev.converge.edge.protocol.Verdict;
import dev.converge.edge.protocol.Verdict.Is;
import dev.converge.edge.protocol.WriteName;
import dev.converge.edge.protocol.internal.EntityState;
import dev.converge.edge.protocol.internal.Filter;
import dev.converge.edge.protocol.internal.FrameCodec;
import dev.converge.edge.protocol.internal.Limits;
import dev.converge.edge.protocol.internal.WriteItem;
import dev.converge.entity.internal.builtin.CounterType;
import dev.converge.node.ConvergeNode;
import dev.converge.node.config.NodeConfig.DocumentTypeConfig;
import dev.converge.node.config.NodeConfig.Endpoint;
import dev.converge.node.config.NodeConfig.OnCreateCreate;
import dev.converge.node.config.NodeConfig.OnDeleteUpdate;
import dev.converge.node.config.NodeConfig.Resolver;
import dev.converge.node.testkit.internal.NodeGroup;
import dev.converge.pekko.SessionToken;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A device and one whole node. */
@Tag("any-partitions")
class SyncOverHttpTest {
  @TempDir static Path folder;
  private static Endpoint at;
  private static ConvergeNode node;

  @BeforeAll
  static void start() throws Exception {
    NodeGroup group = new NodeGroup(1);
    at = group.peers().get(0).http();
    node =
        ConvergeNode.start(
            group
                .config(0)
                .dataDir(folder)
                .documents(
                    Map.of(
                        "note",
                        new DocumentTypeConfig(
                            Resolver.FIELD_MERGE, OnDeleteUpdate.UPDATE_WINS, OnCreateCreate.MERGE),
                        "job",
                        new DocumentTypeConfig(
                            Resolver.FIELD_MERGE,
                            OnDeleteUpdate.DELETE_WINS,
                            OnCreateCreate.MERGE)))
                .build(),
            ConfigFactory.empty());
  }

  @AfterAll
  static void stop() {
    node.stop();
  }

  private static String patch(String field, String value) {
    return "{'command':'patch','fields':{'" + field + "':'" + value + "'}}";
  }

  private static String shown(List<EntityState> items) {
    StringBuilder all = new StringBuilder();
    items.forEach(item -> all.append(item.id()).append(item.state()).append(' '));
    return all.toString().replace('"', '\'').strip();
  }

  @Test
  void what_was_written_offline_becomes_events_once_and_comes_back_as_a_state() throws Exception {
    Phone phone = new Phone("phone-a", Filter.of("note", "a1", "a2"));
    Frame.Welcome welcome = phone.connect(at);
    assertThat(welcome.node()).isEqualTo("node-1");
    assertThat(welcome.types()).containsEntry("note", new Frame.Versions(1, 1));
    assertThat(welcome.remember()).isEqualTo(30L * 86_400_000);

    WriteItem first = phone.item("note", "a1", patch("title", "old"), "");
    WriteItem second = phone.item("note", "a1", patch("title", "new"), "", first);
    WriteItem third = phone.item("note", "a1", patch("text", "x"), "", second);
    List<Verdict> verdicts = phone.writeUntilDecided(at, first, second, third);
    assertThat(verdicts).extracting(Verdict::is).containsOnly(Is.APPLIED);
    assertThat(phone.write(at, first, second, third)).as("sent again").isEqualTo(verdicts);

    Frame.Changes changes = phone.changes(at, null, 0);
    assertThat(shown(changes.items()))
        .isEqualTo("a1{'fields':{'text':'x','title':'new'},'deleted':false}");
    SessionToken seen = SessionToken.parse(changes.items().get(0).seen());
    for (Verdict verdict : verdicts) {
      assertThat(seen.covers(SessionToken.parse(String.valueOf(verdict.place())))).isTrue();
    }
    assertThat(phone.changes(at, changes.from(), 0).items()).as("nothing new").isEmpty();
    assertThat(shown(phone.changes(at, changes.from(), 0, Filter.of("note", "a2")).items()))
        .as("asked for, though nobody wrote it")
        .isEqualTo("a2{'fields':{},'deleted':false}");
  }

  @Test
  void an_answer_waits_for_a_change_of_what_the_device_wants() throws Exception {
    Phone phone = new Phone("phone-b", Filter.of("note", "b1"));
    String from = phone.changes(at, null, 0).from();
    CompletableFuture<Frame.Changes> next =
        CompletableFuture.supplyAsync(() -> {
          try {
            return phone.changes(at, from, 50_000);
          } catch (Exception e) {
            throw new IllegalStateException(e);
          }
        });
    Phone other = new Phone("phone-c");
    other.writeUntilDecided(at, other.item("note", "b2", patch("title", "not wanted"), ""));
    other.writeUntilDecided(at, other.item("note", "b1", patch("title", "wanted"), ""));
    assertThat(shown(next.join().items())).contains("wanted").doesNotContain("b2");
  }

  @Test
  void a_device_hears_what_is_safe_and_what_is_wrong_of_each_write_by_itself() throws Exception {
    Phone phone = new Phone("phone-d", Filter.of("cart", "d1"));
    WriteItem good = phone.item("cart", "d1", "{'command':'add','item':'tea'}", "");
    WriteItem unknown = phone.item("cart", "d1", "{'command':'fly'}", "", good);
    WriteItem forged =
        new WriteItem(
            new WriteName("run", 77),
            good.type(),
            "d2",
            good.command(),
            "",
            List.of(),
            0,
            good.how(),
            1,
            0,
            good.sum());
    WriteItem elsewhere = phone.item("boat", "x", "{'command':'sail'}", "");
    WriteItem newer =
        new WriteItem(
            new WriteName("run", 78),
            good.type(),
            good.id(),
            good.command(),
            "",
            List.of(),
            0,
            good.how(),
            9,
            0,
            good.sum());
    WriteItem last = phone.item("cart", "d1", "{'command':'add','item':'milk'}", "", good, unknown);
    phone.connect(at);
    Frame.Verdicts decided =
        Objects.requireNonNull(
            Phone.verdicts(
                phone.say(
                    at,
                    phone.frame(
                        System.currentTimeMillis() + 15_000,
                        good,
                        unknown,
                        forged,
                        elsewhere,
                        newer,
                        last))));
    List<Verdict> verdicts = decided.items();
    assertThat(verdicts)
        .extracting(Verdict::is)
        .containsExactly(Is.APPLIED, Is.REFUSED, Is.REFUSED, Is.WAIT, Is.WAIT, Is.APPLIED);
    assertThat(verdicts)
        .extracting(Verdict::rule)
        .containsExactly(null, "command", "bad-checksum", "schema", "schema", null);
    assertThat(verdicts.get(1).why()).contains("fly").contains("add");
    List<WriteName> safe = new ArrayList<>(decided.safe());
    String from = null;
    for (int i = 0; i < 5 && safe.size() < 2; i++) {
      List<Frame> answer = phone.say(at, new Frame.Got(1, from, List.of(), 20_000));
      Frame.Verdicts told = Phone.verdicts(answer);
      safe.addAll(told == null ? List.of() : told.safe());
      from = ((Frame.Changes) answer.get(answer.size() - 1)).from();
    }
    assertThat(safe).containsExactly(good.name(), last.name());
  }

  @Test
  void a_name_that_was_used_for_something_else_and_a_batch_behind_its_time_are_told()
      throws Exception {
    Phone phone = new Phone("phone-e");
    WriteItem one = phone.item("note", "e1", patch("title", "one"), "");
    assertThat(phone.write(at, one).get(0).is()).isEqualTo(Is.APPLIED);
    WriteItem two = phone.item("note", "e1", patch("title", "two"), "");
    WriteItem copied =
        new WriteItem(
            one.name(),
            two.type(),
            two.id(),
            two.command(),
            "",
            List.of(),
            0,
            two.how(),
            1,
            0,
            two.sum());
    assertThat(phone.write(at, copied).get(0).is()).isEqualTo(Is.RENAMED);
    Verdict late = phone.write(at, 1_000, two).get(0);
    assertThat(late.is()).isEqualTo(Is.AGAIN);
    assertThat(late.rule()).isEqualTo("late-batch");
    WriteItem blind = phone.item("note", "e1", patch("title", "three"), "", two);
    Verdict lacks = phone.write(at, blind).get(0);
    assertThat(lacks.is()).isEqualTo(Is.AGAIN);
    assertThat(lacks.rule()).isEqualTo("own");
  }

  @Test
  void a_forged_number_neither_replaces_nor_blocks_any_write() throws Exception {
    String increment = "{'command':'increment'}";
    Phone honest = new Phone("phone-s");
    Phone forger = new Phone("phone-t");
    WriteItem first = honest.item("counter", "forged", increment, "");
    WriteItem genuine = forger.item("counter", "forged", increment, "");
    WriteItem other = forger.item("counter", "forged", "{'command':'increment','by':100}", "");
    assertThat(genuine.name()).isEqualTo(first.name());

    WriteItem farAhead = numbered(genuine, 1_000_000_000_000L);
    assertThat(forger.writeUntilDecided(at, farAhead).get(0).is()).isEqualTo(Is.APPLIED);
    assertThat(forger.writeUntilDecided(at, genuine).get(0).is())
        .as("a lower number")
        .isEqualTo(Is.APPLIED);
    assertThat(honest.writeUntilDecided(at, first).get(0).is())
        .as("another device")
        .isEqualTo(Is.APPLIED);
    assertThat(forger.writeUntilDecided(at, numbered(other, genuine.name().number())).get(0).is())
        .as("a used number with another command")
        .isEqualTo(Is.RENAMED);

    Frame.Answer answer =
        (Frame.Answer) honest.say(at, new Frame.Read(1, "counter", "forged", false, null)).get(0);
    EntityState counter = Objects.requireNonNull(answer.item());
    assertThat(Objects.requireNonNull(counter.state()).path("value").asInt()).isEqualTo(3);
  }

  private static WriteItem numbered(WriteItem item, long number) {
    return new WriteItem(
        new WriteName(item.name().run(), number),
        item.type(),
        item.id(),
        item.command(),
        item.seen(),
        item.own(),
        item.at(),
        item.how(),
        item.schema(),
        item.tried(),
        item.sum());
  }

  @Test
  void a_long_list_comes_in_parts_and_goes_on_where_it_was() throws Exception {
    TreeSet<String> ids = new TreeSet<>();
    Phone writer = new Phone("phone-f");
    List<WriteItem> items = new ArrayList<>();
    for (int i = 100; i < 300; i++) {
      ids.add("f" + i);
      items.add(writer.item("note", "f" + i, patch("text", "x".repeat(3_000)), ""));
    }
    writer.writeUntilDecided(at, items.toArray(new WriteItem[0]));
    Phone phone = new Phone("phone-g", new Filter("note", ids));
    List<String> got = new ArrayList<>();
    String from = null;
    int parts = 0;
    boolean more = true;
    while (more) {
      Frame.Changes part = phone.changes(at, from, 0);
      part.items().forEach(item -> got.add(item.id()));
      from = part.from();
      more = part.more();
      parts++;
    }
    assertThat(parts).isGreaterThan(1);
    assertThat(got).containsExactlyElementsOf(ids);
    assertThat(phone.changes(at, from, 0).items()).isEmpty();
  }

  @Test
  void a_device_reads_an_entity_that_it_does_not_have() throws Exception {
    Phone phone = new Phone("phone-h");
    phone.writeUntilDecided(at, phone.item("note", "h1", patch("title", "here"), ""));
    for (boolean strong : new boolean[] {false, true}) {
      Frame.Answer answer =
          (Frame.Answer) phone.say(at, new Frame.Read(3, "note", "h1", strong, null)).get(0);
      assertThat(shown(List.of(Objects.requireNonNull(answer.item())))).contains("here");
    }
  }

  @Test
  void a_device_hears_why_what_it_wrote_does_not_count() throws Exception {
    Phone one = new Phone("phone-l");
    Phone two = new Phone("phone-m");
    one.writeUntilDecided(at, one.item("note", "l1", patch("title", "x"), ""));
    Frame.Answer answer =
        (Frame.Answer) one.say(at, new Frame.Read(1, "note", "l1", false, null)).get(0);
    String seen = Objects.requireNonNull(answer.item()).seen();
    one.writeUntilDecided(at, one.item("note", "l1", patch("title", "y"), seen));
    Verdict deletion = two.write(at, two.item("note", "l1", "{'command':'delete'}", seen)).get(0);
    assertThat(deletion.is()).isEqualTo(Is.APPLIED);
    assertThat(deletion.rule()).isEqualTo("update-wins");
    assertThat(deletion.why()).contains("the deletion is concurrent with");
  }

  @Test
  void aWriteToADocumentThatIsNotLoadedHasItsEffectOrSaysWhyNot() throws Exception {
    String delete = "{'command':'delete'}";
    Phone other = new Phone("phone-o");
    other.writeUntilDecided(
        at,
        other.item("job", "o1", patch("title", "x"), ""),
        other.item("note", "o1", patch("title", "x"), ""));
    Phone phone = new Phone("phone-p", Filter.of("job", "o1"));
    assertThat(
            phone.writeUntilDecided(
                at,
                phone.item("job", "o1", delete, ""),
                phone.item("note", "o1", delete, ""),
                phone.item("job", "never", delete, "")))
        .extracting(Verdict::rule)
        .containsExactly(null, "not-loaded", "no-effect");
    EntityState deleted = phone.changes(at, null, 0).items().get(0);
    assertThat(shown(List.of(deleted))).contains("'deleted':true");

    Verdict blind = other.write(at, other.item("job", "o1", patch("title", "y"), "")).get(0);
    assertThat(blind.is()).isEqualTo(Is.REFUSED);
    assertThat(blind.rule()).isEqualTo("not-loaded");
    other.writeUntilDecided(at, other.item("job", "o1", patch("title", "y"), deleted.seen()));
    assertThat(shown(phone.changes(at, null, 0).items())).contains("'title':'y'");
  }

  @Test
  void theLastWriteOfARunStandsForTheEarlierOnesBesideAnotherWriter() throws Exception {
    Phone phone = new Phone("phone-q", Filter.of("text", "q1"));
    Phone other = new Phone("phone-r");
    String splice = "{'command':'splice','index':%s,'delete':0,'text':'%s','author':'%s'}";
    StringBuilder typed = new StringBuilder();
    WriteItem[] last = {};
    for (int batch = 0; batch < 4; batch++) {
      other.writeUntilDecided(
          at, other.item("text", "q1", splice.formatted(0, "-", "r" + batch), ""));
      WriteItem[] items = new WriteItem[30];
      for (int i = 0; i < items.length; i++) {
        char next = (char) ('a' + typed.length() % 26);
        items[i] = phone.item("text", "q1", splice.formatted(typed.length(), next, "q"), "", last);
        last = new WriteItem[] {items[i]};
        typed.append(next);
      }
      assertThat(phone.write(at, items)).extracting(Verdict::is).containsOnly(Is.APPLIED);
    }
    String text =
        Objects.requireNonNull(phone.changes(at, null, 0).items().get(0).state())
            .path("text")
            .asText();
    assertThat(text).contains(typed).hasSize(typed.length() + 4);
  }

  @Test
  void a_message_that_comes_twice_gets_the_same_answer_though_it_would_be_another_one_now()
      throws Exception {
    Phone phone = new Phone("phone-n");
    phone.connect(at);
    WriteItem one = phone.item("note", "n1", patch("title", "x"), "");
    WriteItem two = phone.item("note", "n1", patch("title", "y"), "", one);
    Frame.Write message = phone.frame(System.currentTimeMillis() + 15_000, two);
    List<Frame> answer = phone.say(at, message);
    assertThat(Objects.requireNonNull(Phone.verdicts(answer)).items().get(0).is())
        .isEqualTo(Is.AGAIN);
    phone.writeUntilDecided(at, one);
    assertThat(phone.say(at, message)).isEqualTo(answer);
    assertThat(phone.write(at, two).get(0).is()).as("another message").isEqualTo(Is.APPLIED);
  }

  @Test
  void what_is_too_large_is_told_and_nothing_else_suffers() throws Exception {
    Phone phone = new Phone("phone-k");
    WriteItem large = phone.item("note", "k1", patch("text", "x".repeat(300_000)), "");
    WriteItem small = phone.item("note", "k1", patch("title", "x"), "", large);
    List<Verdict> verdicts = phone.write(at, large, small);
    assertThat(verdicts).extracting(Verdict::is).containsExactly(Is.REFUSED, Is.APPLIED);
    assertThat(verdicts.get(0).rule()).isEqualTo("too-large");
    WriteItem[] many = new WriteItem[501];
    for (int i = 0; i < many.length; i++) {
      many[i] = phone.item("note", "k2", patch("title", "x"), "");
    }
    assertThat(problem(phone.say(at, phone.frame(0, many)))).isEqualTo("too-large");
    byte[] endless = "[".repeat(1 << 21).getBytes(UTF_8);
    assertThat(Phone.post(at, null, endless).statusCode()).isEqualTo(413);
  }

  @Test
  void versions_have_an_entry_for_each_node_and_none_for_a_device() throws Exception {
    for (int i = 0; i < 30; i++) {
      Phone phone = new Phone("crowd-" + i);
      phone.writeUntilDecided(at, phone.item("counter", "crowd", "{'command':'increment'}", ""));
    }
    var counter =
        node.entities().get(new CounterType().type(), "crowd").get().toCompletableFuture().join();
    assertThat(node.entities().names().display(counter.version()))
        .containsExactly(Map.entry("node-1", 30L));
  }

  @Test
  void nobody_else_uses_the_names_of_devices() throws Exception {
    HttpRequest request =
        HttpRequest.newBuilder(URI.create("http://" + at + "/v1/entities/counter/j1"))
            .header("Content-Type", "application/json")
            .header("Idempotency-Key", "~phone-j.run.1")
            .POST(BodyPublishers.ofString("{\"command\":\"increment\"}"))
            .build();
    HttpResponse<String> answer = HTTP.send(request, BodyHandlers.ofString());
    assertThat(answer.statusCode()).isEqualTo(400);
    assertThat(answer.body()).contains("reserved for devices");
  }

  @Test
  void messages_that_are_none_are_answered_by_their_problem() throws Exception {
    Phone phone = new Phone("phone-i");
    assertThat(problem(phone.say(at, phone.frame(0)))).isEqualTo("hello-first");
    assertThat(problem(phone.say(at, phone.hello(2, 3)))).isEqualTo("upgrade-required");
    phone.connect(at);
    assertThat(problem(phone.say(at, new Frame.Got(1, "nonsense", List.of(), 0))))
        .isEqualTo("bad-frame");
    assertThat(
            problem(
                phone.say(at, new Frame.Unknown("later"), new Frame.Got(1, null, List.of(), 0))))
        .isEqualTo("unknown-frame");
    for (String message : List.of("", "{}", "[{]", "[{\"frame\":\"hello\"}]")) {
      byte[] answer = Phone.post(at, null, message.getBytes(UTF_8)).body();
      assertThat(problem(FrameCodec.read(answer, Limits.DEFAULT))).isEqualTo("bad-frame");
    }
  }

  private static String problem(List<Frame> answer) {
    return ((Frame.Problem) answer.get(0)).code();
  }
}
