package dev.converge.node.sync;

import static dev.converge.node.sync.TestDevice.DELETE;
import static dev.converge.node.sync.TestDevice.json;
import static dev.converge.node.sync.TestDevice.patch;
import static dev.converge.node.sync.TestDevice.replace;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.converge.node.RuledNode;
import dev.converge.node.json.Json;
import dev.converge.node.sync.BoardModel.Doc;
import dev.converge.node.sync.BoardModel.Name;
import dev.converge.node.sync.TestDevice.Verdict;
import dev.converge.node.sync.TestDevices.Language;
import dev.converge.node.testing.SentStates;
import dev.converge.node.testing.SentStates.Membership;
import java.net.http.HttpResponse;
import java.security.MessageDigest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.IntSupplier;
import org.awaitility.core.ThrowingRunnable;

/**
 * One random history of three users with real clients, compared with the {@link BoardModel}. One
 * device uploads at a time, so the model knows the order in which the rules must see all writes.
 */
final class BoardHistory implements AutoCloseable {
  private static final int ROUNDS = 24;
  private static final List<String> ALL_TYPES = List.of("board", "seat", "card", "text");
  private static final String LARGE = "x".repeat(20_000);

  private final BoardModel model = new BoardModel();
  private final List<User> users = new ArrayList<>();
  private final List<User> everyDevice = new ArrayList<>();
  private final List<String> boards = new ArrayList<>();
  private final List<String> cards = new ArrayList<>();
  private final Set<Name> names = new HashSet<>();
  private final RuledNode node;
  private final TestDevices devices;
  private final Random random;
  private final String prefix;
  private final boolean hasHubs;
  private final SentStates sent;
  private final List<Membership> memberships = new ArrayList<>();

  /** When the last upload had ended. The model's groups were the node's then. */
  private long syncedAt;

  private int counter;

  /** What has happened, for the report of a failure. */
  final List<String> steps = new ArrayList<>();

  private record User(String id, TestDevice device, List<Write> unsent) {}

  /**
   * A write.
   *
   * @param seen what the device showed before it. Each {@code replace} sets the field {@code life}
   *     to a new number, so this tells which creation the author had seen, if any
   */
  private record Write(int number, Name name, JsonNode command, JsonNode seen) {
    String life() {
      return seen.at("/fields/life").asText();
    }

    boolean is(String kind) {
      return command.path("command").asText().equals(kind);
    }
  }

  BoardHistory(RuledNode node, TestDevices devices, long seed, boolean hasHubs) {
    this.hasHubs = hasHubs;
    this.node = node;
    this.random = new Random(seed * 0x9E3779B97F4A7C15L);
    this.prefix = (hasHubs ? "h" : "s") + seed + "-";
    this.devices = devices;
    this.sent = new SentStates(node.url(), RuledNode.OPERATOR);
    for (int i = 0; i < 3; i++) {
      users.add(withNewDevice(prefix + "u" + i));
    }
  }

  private User withNewDevice(String id) {
    Language language =
        hasHubs ? Language.TERMINAL : any(List.of(Language.JAVA, Language.JAVASCRIPT));
    TestDevice device = devices.open(language, node.writer(id), BoardModel.TYPES);
    User user = new User(id, device, new ArrayList<>());
    everyDevice.add(user);
    List<String> wanted = ALL_TYPES.stream().filter(type -> random.nextBoolean()).toList();
    wanted.forEach(type -> device.want(type, prefix));
    steps.add(id + " opens a device in " + language + " and subscribes to " + wanted);
    return user;
  }

  void run() throws Exception {
    for (int round = 0; round < ROUNDS; round++) {
      int turn = random.nextInt(users.size());
      if (round > 3 && random.nextInt(7) == 0) {
        // It has loaded nothing. The old one keeps its unsent writes until the end.
        users.set(turn, withNewDevice(users.get(turn).id()));
      }
      User user = users.get(turn);
      boolean isOnline = random.nextInt(3) == 0;
      if (isOnline) {
        sync(user);
      }
      for (int left = 1 + random.nextInt(5); left > 0; left--) {
        act(user, isOnline);
        if (isOnline) {
          sync(user);
        }
      }
      if (!isOnline && random.nextInt(3) > 0) {
        sync(user);
      }
      user.device().pause();
    }
    for (User user : everyDevice) {
      ALL_TYPES.forEach(type -> user.device().want(type, prefix));
      sync(user);
    }
    checkNode();
    for (User user : everyDevice) {
      user.device().sync();
      eventually(() -> checkDevice(user));
    }
    noteGroups(Long.MAX_VALUE);
    assertThat(sent.judge(memberships, Map.of())).as("the sent states").isPositive();
  }

  /** Notes that the model's present groups may have held at any time since the last upload. */
  private void noteGroups(long until) {
    users.forEach(
        it -> memberships.add(new Membership(it.id(), model.groups(it.id()), syncedAt, until)));
  }

  private <T> T any(List<T> all) {
    return all.get(random.nextInt(all.size()));
  }

  /** Prefers ids that the user has a right to, as most writes would be refused otherwise. */
  private String pick(User user, String type, List<String> ids) {
    List<String> near =
        ids.stream()
            .filter(id ->
                model.mayRead(user.id(), new Name(type, id))
                    || user.unsent().stream().anyMatch(it -> it.name().id().equals(id)))
            .toList();
    return any(near.isEmpty() || random.nextInt(8) == 0 ? ids : near);
  }

  private String fresh(List<String> ids) {
    ids.add(prefix + ++counter);
    return ids.get(ids.size() - 1);
  }

  private String note() {
    return "'note':'" + ++counter + (random.nextInt(4) == 0 ? LARGE : "") + "'";
  }

  private String create(String fields) {
    return replace(fields + ",'life':" + ++counter + "," + note());
  }

  private void act(User user, boolean isOnline) {
    String owner = "'owner':'" + user.id() + "'";
    if (boards.isEmpty() || random.nextInt(4 + 6 * boards.size()) == 0) {
      write(user, "board", fresh(boards), create(owner));
      return;
    }
    String board = pick(user, "board", boards);
    String onBoard = "'board':'" + board + "'";
    String other = any(users).id();
    String seat = board + "-" + other;
    String role = "'role':'" + any(List.of("edit", "edit", "view")) + "'";
    if (user.device().view("board", board).path("deleted").asBoolean()) {
      write(user, "board", board, create(owner));
      return;
    }
    switch (random.nextInt(cards.isEmpty() ? 12 : 22)) {
      case 0, 1, 2, 3 ->
          write(user, "seat", seat, create(onBoard + ",'user':'" + other + "'," + role));
      case 4, 5 -> write(user, "seat", seat, patch(role));
      case 6 -> write(user, "seat", seat, DELETE);
      case 7, 8 -> write(user, "board", board, isShared(board) ? DELETE : patch(note()));
      case 9, 10 -> write(user, "card", fresh(cards), create(onBoard + ",'title':'new'"));
      case 11 -> {
        String card = fresh(cards);
        write(user, "card", card, create(onBoard + ",'title':7"));
        if (!isOnline) {
          write(user, "card", card, patch(onBoard));
        }
      }
      default -> editCard(user, pick(user, "card", cards), onBoard);
    }
  }

  private boolean isShared(String board) {
    return users.stream().filter(it -> model.mayRead(it.id(), new Name("board", board))).count()
        > 1;
  }

  private void editCard(User user, String card, String onBoard) {
    String word = "w" + ++counter;
    ObjectNode content = Json.object().put("content", word);
    int choice = random.nextInt(10);
    boolean attaches = choice == 5 || choice == 6;
    // A hub has no attachments.
    switch (hasHubs && attaches ? 0 : choice) {
      case 0, 1 -> write(user, "card", card, patch(note()));
      case 2 -> write(user, "card", card, patch(onBoard));
      case 3 -> write(user, "card", card, patch("'archived':true"));
      case 4 -> write(user, "card", card, DELETE);
      case 5, 6 ->
          add(
              user,
              new Name("card", card),
              content.put("command", "attach"),
              () -> user.device().attach("card", card, word));
      default -> {
        String text = word + (random.nextInt(3) == 0 ? LARGE : "") + " ";
        add(user, new Name("text", card), content, () -> user.device().prepend(card, text));
      }
    }
  }

  private void write(User user, String type, String id, String command) {
    add(user, new Name(type, id), json(command), () -> user.device().write(type, id, command));
  }

  private void add(User user, Name name, JsonNode command, IntSupplier write) {
    JsonNode seen = user.device().view(name.type(), name.id());
    names.add(name);
    user.unsent().add(new Write(write.getAsInt(), name, command, seen));
  }

  private void sync(User user) {
    user.device().sync();
    long now = System.currentTimeMillis();
    noteGroups(now);
    List<Write> refused = new ArrayList<>();
    for (Write write : user.unsent()) {
      Verdict verdict = user.device().verdict(write.number());
      steps.add(
          "%s: %s/%s %s on life '%s' -> %s"
              .formatted(
                  user.id(),
                  write.name().type(),
                  write.name().id(),
                  write.command(),
                  write.life(),
                  verdict)
              .replace(LARGE, "(large)"));
      List<Write> basis = refused.stream().filter(it -> it.name().equals(write.name())).toList();
      if (write.name().type().equals("text")) {
        judgeText(user, write, verdict, basis);
      } else {
        judge(user, write, verdict, basis);
      }
      if (verdict.isRefused()) {
        refused.add(write);
      }
      noteGroups(now);
    }
    syncedAt = now;
    user.unsent().clear();
    user.device().dropRefused();
  }

  private void judgeText(User user, Write write, Verdict verdict, List<Write> refused) {
    boolean isPermitted = model.mayWriteText(user.id(), write.name().id());
    if (verdict.isRefused()) {
      // The node cannot place an insertion beside one that it has refused.
      require(
          !isPermitted || (!refused.isEmpty() && verdict.rule().equals("command")),
          "a permitted write was refused");
    } else {
      require(isPermitted, "a forbidden write was applied");
      model.words(write.name().id()).add(write.command().path("content").asText());
    }
  }

  /** Judges a write, given the earlier ones to its document that this upload has had refused. */
  private void judge(User user, Write write, Verdict verdict, List<Write> refused) {
    Doc next = model.after(write.name(), write.command());
    boolean isApplied = !verdict.isRefused() && verdict.rule().isEmpty();
    if (next == null) {
      return; // there is nothing to delete
    }
    boolean isPermitted = model.permits(user.id(), write.name(), next);
    if (isApplied) {
      require(isPermitted, "a forbidden write was applied");
      require(
          write.is("replace")
              || model.live(write.name()) != null
              || refused.stream()
                  .noneMatch(it ->
                      it.is("replace")
                          && it.command().at("/fields/life").asText().equals(write.life())),
          "a write that builds on a refused creation stored a fragment");
      model.docs.put(write.name(), next);
    } else if (isPermitted) {
      require(
          isExcused(write, verdict, refused),
          verdict.isRefused() ? "a permitted write was refused" : "an acknowledged write was lost");
    }
  }

  private boolean isExcused(Write write, Verdict verdict, List<Write> refused) {
    Doc present = model.docs.get(write.name());
    if (verdict.rule().equals("needs")) {
      return !refused.isEmpty();
    }
    // Without its refused creation, a write is made on nothing.
    boolean sawLife =
        !write.life().isEmpty()
            && refused.stream()
                .noneMatch(it -> it.command().at("/fields/life").asText().equals(write.life()));
    if (verdict.rule().equals("not-loaded")) {
      return present != null && !sawLife;
    }
    // A patch can create a deleted document again, and then sets no new life.
    boolean sawDeleted = write.seen().path("deleted").asBoolean();
    // The document was deleted or created while the author saw it otherwise.
    boolean isConcurrent =
        present != null
            && (present.isDeleted() || sawDeleted || !present.get("life").equals(write.life()));
    boolean sawDocument =
        !write.life().isEmpty() || sawDeleted || write.seen().path("fields").has("board");
    return isConcurrent
        && sawDocument
        && verdict.rule().matches("delete-wins|first-wins|concurrent|no-effect|not-allowed");
  }

  private static void require(boolean condition, String fault) {
    if (!condition) {
      throw new AssertionError(fault);
    }
  }

  private void checkNode() throws Exception {
    for (Name name : names) {
      String path = "/v1/entities/" + name.type() + "/" + name.id();
      JsonNode state = RuledNode.json(node.send(RuledNode.OPERATOR, "GET", path, "")).path("state");
      assertThat(contents(name, state)).as("%s at the node", name).isEqualTo(expected(name));
      for (JsonNode file : state.at("/fields/files")) {
        String url = path + "/files/" + hashOf(file);
        eventually(() -> {
          HttpResponse<String> response = node.send(RuledNode.OPERATOR, "GET", url, "");
          assertThat(response.statusCode()).as("the content of %s", url).isEqualTo(200);
        });
      }
    }
  }

  private void checkDevice(User user) throws Exception {
    for (Name name : names) {
      Name deciding = name.type().equals("text") ? new Name("card", name.id()) : name;
      boolean isReadable = model.live(deciding) != null && model.mayRead(user.id(), deciding);
      assertThat(contents(name, user.device().view(name.type(), name.id())))
          .as("%s on the device of %s", name, user.id())
          .isEqualTo(isReadable ? expected(name) : Set.of());
    }
  }

  /** Returns the fields and file hashes of a document, or the words of a text. */
  private static Set<String> contents(Name name, JsonNode state) {
    Set<String> contents = new TreeSet<>();
    if (name.type().equals("text")) {
      contents.addAll(List.of(state.path("text").asText().replace(LARGE, "").split(" ")));
      contents.remove("");
      return contents;
    }
    state.path("fields").properties().stream()
        .filter(field -> !field.getKey().equals("files"))
        .forEach(field -> contents.add(field.toString().replace(LARGE, "(large)")));
    state.at("/fields/files").forEach(file -> contents.add(hashOf(file)));
    return contents;
  }

  private static String hashOf(JsonNode reference) {
    return reference.path("$file").asText().replaceFirst(".*:", "");
  }

  private Set<String> expected(Name name) throws Exception {
    Doc doc = model.live(name);
    if (doc == null) {
      return name.type().equals("text") ? model.words(name.id()) : Set.of();
    }
    ObjectNode fields = doc.fields().deepCopy();
    JsonNode files = Objects.requireNonNullElse(fields.remove("files"), Json.array());
    Set<String> expected = contents(name, Json.object().set("fields", fields));
    for (JsonNode file : files) {
      byte[] hash = MessageDigest.getInstance("SHA-256").digest(file.asText().getBytes(UTF_8));
      expected.add(HexFormat.of().formatHex(hash));
    }
    return expected;
  }

  private static void eventually(ThrowingRunnable assertion) {
    await()
        .pollInSameThread()
        .pollDelay(Duration.ZERO)
        .atMost(RuledNode.LIMIT)
        .untilAsserted(assertion);
  }

  @Override
  public void close() {
    everyDevice.forEach(user -> user.device().close());
    sent.close();
  }
}
