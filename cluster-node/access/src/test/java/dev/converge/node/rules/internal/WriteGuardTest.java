package dev.converge.node.rules.internal;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.typesafe.config.ConfigFactory;
import dev.converge.engine.event.OriginId;
import dev.converge.engine.fold.EventContext;
import dev.converge.entity.internal.builtin.Document;
import dev.converge.entity.internal.types.Keys;
import dev.converge.node.ConvergeNode;
import dev.converge.node.config.ConfigLoader;
import dev.converge.node.config.LoadedConfig;
import dev.converge.node.entity.HostedType;
import dev.converge.node.json.Fields;
import dev.converge.node.json.Json;
import dev.converge.node.security.access.AccessDeniedException;
import dev.converge.node.security.access.AccessRules;
import dev.converge.node.security.access.Chain.Link;
import dev.converge.node.security.access.EntitySource;
import dev.converge.node.security.access.InvalidDocumentException;
import dev.converge.node.security.access.TreeIndex;
import dev.converge.node.security.access.User;
import dev.converge.pekko.Choice;
import dev.converge.pekko.CommandAuthor;
import dev.converge.pekko.CommandUser;
import dev.converge.pekko.Effect;
import dev.converge.pekko.EntityAnswer;
import dev.converge.pekko.EntityDamagedException;
import dev.converge.pekko.EntityRef;
import dev.converge.pekko.EntityType;
import dev.converge.pekko.EntityUnavailableException;
import dev.converge.pekko.OpenConflict;
import dev.converge.pekko.ReadLevel;
import dev.converge.pekko.ReplicatedEntity;
import dev.converge.pekko.RunOptions;
import dev.converge.pekko.SessionToken;
import dev.converge.replica.entity.command.CommandGuard;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Rules and schemas on the entities of a real node with several partitions. */
@Tag("integration")
@Timeout(120)
class WriteGuardTest {
  private static final User ANN = User.of("ann", List.of("lead:a"));
  private static final User BOB = User.of("bob", List.of());
  private static final User EVE = User.of("eve", List.of("lead:b"));
  private static final String DELETE = "{'command':'delete'}";
  private static final AtomicBoolean IS_LAGGING = new AtomicBoolean();

  private static final HostedType<Sign, Sign, String> GUEST_BOOK =
      HostedType.of(EntityType.<Sign, Sign, String>of("guests", Sign.class, id -> new GuestBook()));

  private static ConvergeNode node;
  private static AccessRules rules;
  private static EntitySource entities;

  public record Sign(String text) {}

  /** Its state is the last caller. */
  static final class GuestBook extends ReplicatedEntity<Sign, Sign, String> {
    @Override
    public String emptyState() {
      return "";
    }

    @Override
    public Effect<Sign> onCommand(String state, Sign command) {
      return Effect.persist(command);
    }

    @Override
    public Effect<Sign> onCommand(String state, Sign command, CommandAuthor<String> author) {
      CommandUser user = author.user().orElse(new CommandUser("nobody", Set.of()));
      return Effect.persist(new Sign(user.id() + new TreeSet<>(user.groups())));
    }

    @Override
    public String onEvent(String state, Sign event, EventContext context) {
      return event.text();
    }
  }

  @BeforeAll
  static void start(@TempDir Path directory) throws Exception {
    Map<String, Object> own =
        Map.of(
            "converge.node.name", "a",
            "converge.node.data-dir", directory.toString(),
            "converge.partitions.count", 4,
            "converge.access.guests.readers", "['lead:a']",
            "converge.access.guests.update", "doc != old");
    LoadedConfig config =
        ConfigLoader.load(
            ConfigFactory.parseMap(own)
                .withFallback(
                    WorkOrders.SETTINGS.withFallback(
                        ConfigFactory.parseString(ParentsTest.BOARDS))));
    node = ConvergeNode.builder(config).serve(GUEST_BOOK).withoutHttp().start();
    entities = node.entities()::get;
    rules =
        new CelRulesProvider()
            .compile(
                config.node().rules(), config.node().documents(), node.types(), IS_LAGGING::get);
    await().atMost(Duration.ofSeconds(60)).until(node::isReady);
  }

  @AfterAll
  static void stop() {
    node.stop();
  }

  private static <T> T join(CompletionStage<T> stage) {
    return stage.toCompletableFuture().join();
  }

  @SuppressWarnings("unchecked") // its own parser makes its commands
  private static HostedType<Object, Object, Object> type(String name) {
    return (HostedType<Object, Object, Object>)
        node.types().stream().filter(it -> it.type().name().equals(name)).findFirst().orElseThrow();
  }

  private static EntityRef<Object, Object, Object> ref(
      @Nullable User user, String type, String id) {
    return rules.guard(type(type), id, user, entities);
  }

  private static Object command(String type, String json) {
    JsonNode body = Json.read(json.replace('\'', '"').getBytes(UTF_8));
    Fields fields = Fields.of("the command", body);
    return type(type).command(fields.text("command"), fields);
  }

  private static EntityAnswer<Object> run(
      @Nullable User user, String type, String id, String json, RunOptions options) {
    return join(ref(user, type, id).run(command(type, json), options));
  }

  private static EntityAnswer<Object> job(@Nullable User user, String id, String json) {
    return run(user, "job", id, json, RunOptions.DEFAULT);
  }

  private static String patch(String fields) {
    return "{'command':'patch','fields':{" + fields + "}}";
  }

  private static EntityAnswer<Object> assignToBob(String id) {
    return job(ANN, id, patch("'team':'a','assignee':'bob','secret':1"));
  }

  private static void assertDenied(ThrowingCallable write) {
    assertThatThrownBy(write).hasCauseInstanceOf(AccessDeniedException.class);
  }

  @Test
  void aRejectedWriteLeavesNoEventAndTheEntityUsable() {
    EntityAnswer<Object> created = assignToBob("rejected");

    assertDenied(() -> job(BOB, "rejected", patch("'assignee':'eve'")));
    assertThatThrownBy(() -> job(null, "rejected", patch("'hours':41")))
        .hasCauseInstanceOf(InvalidDocumentException.class)
        .hasMessageContaining("/hours");

    assertThat(join(ref(null, "job", "rejected").get()).version()).isEqualTo(created.version());
    assertThat(job(BOB, "rejected", patch("'state':'done'")).written().get(0).sequence())
        .isEqualTo(2);
  }

  @Test
  void aWriteIsJudgedByThePresentStateAndNotByWhatItsAuthorSaw() {
    RunOptions offline = RunOptions.DEFAULT.withSeen(assignToBob("moved").token());
    job(ANN, "moved", patch("'assignee':'cy'"));

    assertDenied(() -> run(BOB, "job", "moved", patch("'state':'done'"), offline));
    RunOptions blind = RunOptions.DEFAULT.withSeen(SessionToken.EMPTY);
    assertDenied(() -> run(EVE, "job", "moved", patch("'team':'b','assignee':'eve'"), blind));
  }

  @Test
  void aRuleCannotBeSatisfiedByThePartOfAWriteThatLoses() {
    String draft = patch("'state':'draft','price':5");
    RunOptions early =
        RunOptions.DEFAULT.withSeen(run(null, "offer", "o", draft, RunOptions.DEFAULT).token());
    run(null, "offer", "o", patch("'state':'signed'"), RunOptions.DEFAULT);
    Object cheap = type("offer").madeAt(command("offer", patch("'state':'draft','price':1")), 1);
    Object noted = type("offer").madeAt(command("offer", patch("'state':'draft','note':1")), 1);

    assertDenied(() -> join(ref(BOB, "offer", "o").run(cheap, early)));
    Object state = join(ref(BOB, "offer", "o").run(noted, early)).state();
    assertThat(((Document.State) state).values())
        .hasToString("{note=1, price=5, state=\"signed\"}");
  }

  @Test
  void anAppliedRequestIsRecognizedAfterItsAuthorLostAccess() {
    assignToBob("repeated");
    RunOptions named = RunOptions.DEFAULT.withRequest(new OriginId("once"));
    EntityAnswer<Object> first = run(BOB, "job", "repeated", patch("'hours':1"), named);
    job(ANN, "repeated", patch("'assignee':'cy'"));

    assertThat(run(BOB, "job", "repeated", patch("'hours':1"), named).written())
        .isEqualTo(first.written());
  }

  @Test
  void aStrangerLearnsNothingFromPreconditionsOrFromCommandsWithoutEffect() {
    assignToBob("foreign");
    Object delete = command("job", DELETE);

    assertDenied(
        () -> join(ref(EVE, "job", "foreign").runIf(now -> false, delete, RunOptions.LOCAL)));
    assertDenied(() -> job(EVE, "foreign", DELETE));
    assertDenied(() -> job(EVE, "missing", DELETE));
  }

  @Test
  void aRefusalNamesItsRuleButNotWhetherAForeignEntityExists() {
    assignToBob("named");
    assertThatThrownBy(() -> job(BOB, "named", patch("'assignee':'eve'")))
        .hasMessageEndingWith("job 'named': refused by the rule job.update");
    assertThatThrownBy(() -> job(BOB, "named", DELETE)).hasMessageEndingWith("rule job.delete");
    for (String id : List.of("named", "unnamed")) {
      assertThatThrownBy(() -> job(EVE, id, patch("'team':'a'")))
          .hasMessageEndingWith("rule create if the entity is new, and otherwise by readers");
    }
  }

  @Test
  void aDeletedDocumentStaysWithItsReaders() {
    RunOptions offline = RunOptions.DEFAULT.withSeen(assignToBob("deleted").token());
    assertDenied(() -> job(BOB, "deleted", DELETE));
    job(ANN, "deleted", DELETE);

    assertThat(join(rules.readersOf("job", "deleted", entities)))
        .containsExactlyInAnyOrder("lead:a", "user:bob");
    assertDenied(() -> job(EVE, "deleted", patch("'team':'b','assignee':'eve'")));
    assertDenied(() -> job(BOB, "deleted", patch("'team':'a','assignee':'bob','secret':1")));
    assertDenied(() -> run(BOB, "job", "deleted", patch("'state':'done'"), offline));
    Object revived = run(ANN, "job", "deleted", patch("'state':'done'"), offline).state();
    assertThat(((Document.State) revived).values()).containsKeys("secret", "state");
  }

  @Test
  void aWriteThatHasNotSeenADeletionCannotTakeTheDocumentOver() {
    User both = User.of("bob", List.of("lead:b"));
    RunOptions offline = RunOptions.DEFAULT.withSeen(assignToBob("taken").token());
    job(ANN, "taken", DELETE);
    String replace = "{'command':'replace','fields':{'team':'b','assignee':'bob'}}";

    for (RunOptions seen :
        List.of(offline, RunOptions.DEFAULT.withSeen(SessionToken.EMPTY), RunOptions.DEFAULT)) {
      assertDenied(() -> run(both, "job", "taken", replace, seen));
    }
    assertThat(assignToBob("taken").written()).hasSize(1);
  }

  @Test
  void aDeletedMembershipGrantsNothing() {
    String invitation = patch("'team':'a','user':'bob','role':'worker'");
    Object member = run(ANN, "member", "m", invitation, RunOptions.DEFAULT).state();
    Object removed = run(null, "member", "m", DELETE, RunOptions.DEFAULT).state();

    assertThat(rules.grants("member", "m", member))
        .isEqualTo(Map.of("bob", Set.of("team:a", "worker:a")));
    assertThat(rules.grants("member", "m", removed)).isEmpty();
  }

  @Test
  void aDecisionIsJudgedByTheSideThatItChooses() {
    SessionToken seen = run(null, "contract", "c", patch("'price':1"), RunOptions.DEFAULT).token();
    RunOptions concurrent = RunOptions.DEFAULT.withSeen(seen);
    var low = run(BOB, "contract", "c", patch("'price':100"), concurrent).written().get(0);
    var high = run(ANN, "contract", "c", patch("'price':200"), concurrent).written().get(0);
    EntityRef<Object, Object, Object> asBob = ref(BOB, "contract", "c");
    OpenConflict<Object> open = join(asBob.conflicts()).get(0);
    var conflict = open.escalation().id();

    assertDenied(() -> join(asBob.decide(conflict, new Choice.Side<>(high), RunOptions.DEFAULT)));
    join(asBob.decide(conflict, new Choice.Side<>(low), RunOptions.DEFAULT));
    assertThat(join(asBob.conflicts())).isEmpty();
  }

  @Test
  void aTextFollowsItsJob() {
    String typed = "{'command':'splice','index':0,'text':'hi','author':'bob'}";
    assertDenied(() -> run(BOB, "text", "noted", typed, RunOptions.DEFAULT));
    assignToBob("noted");

    assertThat(run(BOB, "text", "noted", typed, RunOptions.DEFAULT).written()).isNotEmpty();
    assertDenied(() -> run(EVE, "text", "noted", typed, RunOptions.DEFAULT));
    assertThatThrownBy(() -> run(EVE, "text", "noted", typed, RunOptions.DEFAULT))
        .hasMessageEndingWith("it needs an existing job with the same id that you may read");
    assertThat(join(rules.mayReadHistory("text", "noted", ANN, entities))).isTrue();
    assertThat(join(rules.mayReadHistory("text", "noted", BOB, entities))).isFalse();

    join(node.entities().erase(type("job").type(), "noted", "a test", RunOptions.DEFAULT));
    assertThat(join(rules.readersOf("text", "noted", entities))).isEmpty();
    assertDenied(() -> run(BOB, "text", "noted", typed, RunOptions.DEFAULT));
  }

  @Test
  void otherTypesAreJudgedByTheJsonOfTheirState() {
    String add = "{'command':'increment'}";
    run(BOB, "counter", "bob/visits", add, RunOptions.DEFAULT);

    assertThat(run(BOB, "counter", "bob/visits", add, RunOptions.DEFAULT).state()).hasToString("2");
    assertDenied(() -> run(EVE, "counter", "bob/visits", add, RunOptions.DEFAULT));
    assertDenied(() -> run(EVE, "counter", "bob/new", add, RunOptions.DEFAULT));
  }

  @Test
  void aJavaEntityLearnsWhoSentACommand() {
    Sign sign = new Sign("");
    EntityRef<Sign, Sign, String> plain = rules.guard(GUEST_BOOK, "g", null, entities);
    EntityRef<Sign, Sign, String> asAnn = rules.guard(GUEST_BOOK, "g", ANN, entities);

    assertThat(join(plain.run(sign)).state()).isEqualTo("nobody[]");
    assertThat(join(plain.run(sign, RunOptions.DEFAULT.by("ops"))).state()).isEqualTo("ops[]");
    assertThat(join(asAnn.run(sign)).state()).isEqualTo("ann[lead:a, user:ann]");
    assertDenied(() -> join(asAnn.run(sign)));
  }

  private static EntityAnswer<Object> put(
      @Nullable User user, String type, String id, String fields) {
    return run(user, type, id, patch(fields), RunOptions.DEFAULT);
  }

  @Test
  void aMoveReadsBothParentsAndKeepsThePartitionKey() {
    User user =
        User.of(
            "ann", List.of("viewer:t/a", "editor:t/a", "viewer:t/b", "editor:t/b", "viewer:t/c"));
    for (String board : List.of("t/a", "t/b", "t/c", "u/a")) {
      put(null, "board", board, "'owner':'x'");
    }
    put(user, "card", "t/1", "'board':'t/a'");
    put(user, "comment", "t/m", "'card':'t/1','author':'ann'");
    assertThat(put(user, "card", "t/1", "'board':'t/b'").written().get(0).sequence()).isEqualTo(2);
    assertThat(join(rules.chain("comment", "t/m", entities)).ancestors())
        .containsExactly("card|t/1", "board|t/b");

    assertThatThrownBy(() -> put(user, "card", "t/1", "'board':'t/c'"))
        .hasMessageEndingWith("card.update under the new parent");
    for (User caller : Arrays.asList(user, null)) {
      assertThatThrownBy(() -> put(caller, "card", "t/1", "'board':'u/a'"))
          .hasMessageContainingAll("card 't/1' has the partition key 't'", "starts with 'u/'");
    }
    assertThatThrownBy(() -> put(user, "card", "v", "'board':'t/a'"))
        .hasMessageContaining("with the same partition key 'v'");
  }

  @Test
  void aReadAtDepth32AsksNoMoreEntitiesThanOneAtDepth2() {
    put(null, "folder", "f/0", "'owner':'bob'");
    for (int i = 1; i <= 32; i++) {
      put(BOB, "folder", "f/" + i, "'up':'f/" + (i - 1) + "'");
    }
    AtomicInteger reads = new AtomicInteger();
    EntitySource counted =
        new EntitySource() {
          @Override
          public <C, E, S> EntityRef<C, E, S> get(EntityType<C, E, S> type, String id) {
            reads.incrementAndGet();
            return entities.get(type, id);
          }
        };
    Map<String, CompletionStage<Link>> known = new ConcurrentHashMap<>();
    rules.use(
        new TreeIndex() {
          @Override
          public CompletionStage<Link> link(
              String key, Function<ReadLevel, CompletionStage<Link>> read) {
            return known.computeIfAbsent(key, first -> read.apply(ReadLevel.local()));
          }
        });
    try {
      join(rules.readersOf("folder", "f/32", entities));
      for (String id : List.of("f/2", "f/32")) {
        assertThat(join(rules.readersOf("folder", id, counted))).containsExactly("user:bob");
        assertThat(reads.getAndSet(0)).isOne();
      }
    } finally {
      rules.use(TreeIndex.NONE);
    }
  }

  @Test
  void theErrorOfADamagedAncestorTellsOnlyItsType() {
    put(null, "card", "d/c", "'board':'d/merger'");
    put(null, "secret", "d/s", "'card':'d/c','to':'bob'");
    EntitySource damaged =
        new EntitySource() {
          @Override
          public <C, E, S> EntityRef<C, E, S> get(EntityType<C, E, S> type, String id) {
            if (id.equals("d/merger")) {
              throw new EntityDamagedException("board/d/merger is damaged");
            }
            return entities.get(type, id);
          }
        };
    assertThatThrownBy(() -> rules.readersOf("secret", "d/s", damaged).toCompletableFuture().join())
        .rootCause()
        .isInstanceOf(EntityDamagedException.class)
        .hasMessage("an ancestor of type 'board' cannot be read on this node");
    assertThatThrownBy(() -> join(rules.readersOf("board", "d/merger", damaged)))
        .hasMessageContaining("board/d/merger is damaged");
  }

  /** Calls the guards as the runtime does, for parts that replace their documents. */
  @SuppressWarnings("unchecked") // all parts are documents
  private static int batch(User user, String... keysAndFields) {
    List<String> keys = new ArrayList<>();
    List<EntityAnswer<Object>> before = new ArrayList<>();
    List<Object> after = new ArrayList<>();
    for (int i = 0; i < keysAndFields.length; i += 2) {
      String key = keysAndFields[i];
      keys.add(key);
      before.add(join(ref(null, Keys.typeOf(key), Keys.idOf(key)).get()));
      after.add(put(null, "contract", UUID.randomUUID().toString(), keysAndFields[i + 1]).state());
    }
    AtomicInteger attempts = new AtomicInteger();
    return join(
        rules.guardBatch(
            keys,
            user,
            entities,
            guards -> {
              attempts.incrementAndGet();
              for (int i = 0; i < keys.size(); i++) {
                Object next = after.get(i);
                ((CommandGuard<Object>) guards.get(i))
                    .admit(before.get(i).state(), !before.get(i).version().isEmpty())
                    .persisting(() -> next);
              }
              return CompletableFuture.completedFuture(attempts.get());
            }));
  }

  @Test
  void aPartOfABatchSeesTheParentsAndNewGrantsOfEarlierPartsOnly() {
    String owned = "'owner':'bob'";
    String onBoard = "'board':'n/b'";
    String comment = "'card':'n/c','author':'bob'";
    assertThat(batch(BOB, "board|n/b", owned, "card|n/c", onBoard, "comment|n/m", comment)).isOne();
    assertDenied(() -> batch(BOB, "card|n/c", onBoard, "board|n/b", owned));
    assertDenied(() -> batch(BOB, "board|n/b", owned + ",'archived':1", "card|n/c", onBoard));

    put(null, "board", "n/b", "'owner':'ann'");
    User viewer = BOB.with(List.of("viewer:n/b"));
    assertDenied(() -> batch(viewer, "board|n/b", owned, "card|n/c", onBoard));
    User editor = viewer.with(List.of("editor:n/b"));
    assertThat(batch(editor, "card|n/c", onBoard, "card|n/d", onBoard)).isEqualTo(2);
  }

  @Test
  void aLaggingNodeAdmitsNoUser() {
    IS_LAGGING.set(true);
    try {
      assertThatThrownBy(() -> assignToBob("lagging"))
          .hasCauseInstanceOf(EntityUnavailableException.class);
      assertThat(job(null, "lagging", patch("'team':'a'")).written()).hasSize(1);
    } finally {
      IS_LAGGING.set(false);
    }
  }
}
