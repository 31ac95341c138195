package dev.converge.node.http.server;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.converge.crdt.clock.Dot;
import dev.converge.crdt.clock.ReplicaId;
import dev.converge.entity.internal.builtin.CounterType;
import dev.converge.node.entity.CartType;
import dev.converge.node.http.ApiSpec;
import dev.converge.node.http.Described;
import dev.converge.node.http.HostedTypes;
import dev.converge.node.http.Requests;
import dev.converge.node.http.Requests.Answer;
import dev.converge.node.http.Router;
import dev.converge.node.http.StaticFiles;
import dev.converge.node.http.admin.RegionRoutes;
import dev.converge.node.http.auth.AccessGuard;
import dev.converge.node.http.entity.ConflictRoutes;
import dev.converge.node.http.entity.EntityRoutes;
import dev.converge.node.http.entity.FakeEntities;
import dev.converge.node.http.entity.FakeLists;
import dev.converge.node.http.entity.HookRoutes;
import dev.converge.node.http.entity.ListRoutes;
import dev.converge.node.http.entity.ScheduleRoutes;
import dev.converge.node.http.entity.TypeRoutes;
import dev.converge.node.http.rules.RuleCheck;
import dev.converge.node.http.store.RequestMemory;
import dev.converge.node.http.store.StoreRoutes;
import dev.converge.node.metrics.RegionView;
import dev.converge.node.schedule.ScheduleStatus;
import dev.converge.node.security.access.AccessRules;
import dev.converge.node.store.StoreType;
import dev.converge.node.store.internal.ReplicatedStore;
import dev.converge.node.store.internal.StoreLimits;
import dev.converge.pekko.EntityKey;
import dev.converge.pekko.FinalHooks;
import dev.converge.pekko.NodeClock;
import dev.converge.replica.remote.Region;
import io.swagger.v3.parser.OpenAPIV3Parser;
import java.math.BigInteger;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ForkJoinPool;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What the API says of itself, held to what it does. */
class OpenApiTest {
  private final FakeEntities entities = new FakeEntities();
  private final Router router = new Router();
  private final Requests requests = new Requests(router);
  private final HostedTypes types = new HostedTypes(List.of(new CounterType(), new CartType()));

  private static final class OneFailingHook implements FinalHooks {
    @Override
    public List<String> names() {
      return List.of("mail");
    }

    @Override
    public FinalHooks named(String name) {
      return this;
    }

    @Override
    public long waiting() {
      return 1;
    }

    @Override
    public List<Failure> failures() {
      Dot event = Dot.of(ReplicaId.of("n1"), 1);
      return List.of(new Failure(new EntityKey("cart", "c"), event, 1, Instant.EPOCH, "timeout"));
    }

    @Override
    public boolean retry(EntityKey entity) {
      return true;
    }

    @Override
    public CompletionStage<Long> skip(EntityKey entity) {
      return CompletableFuture.completedFuture(1L);
    }

    @Override
    public CompletionStage<Long> skipAll(EntityKey entity) {
      return skip(entity);
    }
  }

  @BeforeEach
  void routes() {
    entities.state = BigInteger.TEN;
    ReplicatedStore store =
        new ReplicatedStore(
            "n1",
            () -> 1,
            new NodeClock(() -> 1_000),
            1,
            StoreLimits.DEFAULT,
            ForkJoinPool.commonPool());
    new StoreRoutes(store, new RequestMemory(System::nanoTime)).addTo(router);
    new EntityRoutes(entities, types, RuleCheck.NONE, Optional.empty(), Runnable::run)
        .addTo(router);
    new ListRoutes(entities, new FakeLists(), types, RuleCheck.NONE, Runnable::run).addTo(router);
    new ConflictRoutes(entities, types, RuleCheck.NONE).addTo(router);
    new HookRoutes(
            new OneFailingHook(),
            entities.names(),
            () -> CompletableFuture.completedFuture(List.of()))
        .addTo(router);
    ScheduleStatus nightly =
        new ScheduleStatus(
            "nightly",
            "daily at 02:00 in UTC",
            Optional.of(Instant.EPOCH),
            Optional.empty(),
            Instant.EPOCH);
    new ScheduleRoutes(() -> CompletableFuture.completedFuture(List.of(nightly))).addTo(router);
    new TypeRoutes(types, AccessRules.NONE, List.of()).addTo(router);
    new SessionRoutes(AccessGuard.NONE, RuleCheck.NONE).addTo(router);
    Region.WorkerState worker = new Region.WorkerState("eu-1", 1, "Up", true, List.of(0), Map.of());
    new RegionRoutes(() -> Optional.of(RegionView.of("eu", "eu-1", 2, List.of(worker))))
        .addTo(router);
    OpenApi.addTo(router, types, AccessRules.NONE);
  }

  @AfterEach
  void close() {
    requests.close();
  }

  @Test
  void everyOperationAndCommandHasItsFieldsAsItsReaderTakesThem() {
    StringBuilder all = new StringBuilder();
    for (String name : StoreType.names()) {
      all.append(name);
      StoreType.named(name)
          .operations()
          .forEach((op, form) -> all.append(' ').append(op).append(form.names()));
      all.append('\n');
    }
    assertThat(all.toString())
        .isEqualTo(
            """
            gcounter increment[by]
            pncounter increment[by] decrement[by]
            gset add[element]
            orset add[element] remove[element]
            rwset add[element] remove[element]
            lwwset add[element] remove[element]
            lwwregister set[value]
            mvregister set[value]
            ewflag enable[] disable[]
            dwflag enable[] disable[]
            lwwmap put[field, value] remove[field]
            ormap update[field, update] remove[field]
            boundedcounter increment[by] decrement[by] transfer[by, to] take-over[from]
            rga insert[index, value] delete[count, index]
            text insert[index, text, units] delete[count, index, units]
            """);
    assertThat(TypeSchemas.commands(new CartType()).get("setQuantity"))
        .hasToString(
            "{\"type\":\"object\",\"required\":[\"command\",\"item\",\"quantity\"],\"properties\":{"
                + "\"command\":{\"type\":\"string\",\"enum\":[\"setQuantity\"],\"default\":\"setQuantity\"},"
                + "\"item\":{\"type\":\"string\"},"
                + "\"quantity\":{\"type\":\"integer\",\"format\":\"int64\",\"minimum\":0}},"
                + "\"additionalProperties\":false}");
  }

  @Test
  void aTypeSaysWhatCanBeAskedOfIt() throws Exception {
    JsonNode cart = requests.call("GET", "/v1/types/cart", "").body();
    assertThat(cart.at("/commands/add/properties/quantity/description").textValue())
        .isEqualTo("1 by default");
    assertThat(cart.at("/state/properties/items/type").textValue()).isEqualTo("object");
    JsonNode text = requests.call("GET", "/v1/types/text", "").body();
    assertThat(text.at("/operations/insert/properties/units/enum")).hasSize(2);
    assertThat(requests.call("GET", "/v1/types", "").text()).contains("[\"cart\",\"counter\"]");
    assertThat(requests.call("GET", "/v1/types/none", "").status()).isEqualTo(404);
  }

  @Test
  void theFileAndTheServedDocumentAreValidOpenApi() throws Exception {
    String file = new String(StaticFiles.resource(ApiSpec.FILE).orElseThrow(), UTF_8);
    assertThat(violations(file)).isEmpty();
    assertThat(violations(requests.call("GET", OpenApi.PATH, "").text())).isEmpty();
    assertThat(violations(file.replace("\"getKey\"", "\"getKeys\"")))
        .anyMatch(message -> message.contains("operationId"));
  }

  private static List<String> violations(String document) {
    return new OpenAPIV3Parser().readContents(document).getMessages();
  }

  @Test
  void servedOperationsAreSelfContainedAndLimitedToTheRoutesOfTheNode() throws Exception {
    JsonNode paths = requests.call("GET", OpenApi.PATH, "").body().path("paths");
    assertThat(paths.has("/v1/faults")).isFalse();
    JsonNode any = paths.path("/v1/entities/{type}/{id}").path("post");
    assertThat(any.path("parameters").findValuesAsText("name")).startsWith("type", "id", "write");
    assertThat(any.at("/responses/429/headers/Retry-After/schema/type").asText())
        .isEqualTo("integer");
    assertThat(any.path("x-access").asText()).isEqualTo("write");
    assertThat(any.path("security")).hasToString("[{\"token\":[]},{}]");

    JsonNode cart = paths.path("/v1/entities/cart/{id}").path("post");
    assertThat(cart.path("parameters").findValuesAsText("name")).startsWith("id", "write");
    assertThat(cart.findValuesAsText("$ref"))
        .containsOnly(
            "#/components/schemas/CartCommand",
            "#/components/schemas/CartEntity",
            "#/components/schemas/Problem");
  }

  @Test
  void theDescriptionIsWholeTypedAndTellsOfEveryRoute() throws Exception {
    JsonNode document = requests.call("GET", OpenApi.PATH, "").body();
    TreeSet<String> ids = new TreeSet<>();
    int operations = 0;
    for (Map.Entry<String, JsonNode> path : document.get("paths").properties()) {
      for (JsonNode operation : path.getValue()) {
        ids.add(operation.get("operationId").textValue());
        operations++;
      }
    }
    assertThat(ids).hasSize(operations).contains("runCart", "getCart", "updateKey");
    for (Router.Route route : router.routes()) {
      String method = route.method().toLowerCase(java.util.Locale.ROOT);
      assertThat(document.get("paths").path(route.pattern()).has(method))
          .as(route.pattern())
          .isTrue();
    }
    JsonNode schemas = document.at("/components/schemas");
    for (JsonNode ref : document.findValues("$ref")) {
      assertThat(schemas.has(ref.textValue().substring("#/components/schemas/".length())))
          .as(ref.textValue())
          .isTrue();
    }
  }

  /**
   * A generated client that passes over unknown fields would find several, and refuse the answer.
   */
  @Test
  void ofSeveralFormsThatExcludeEachOtherAFieldSaysWhichItIs() throws Exception {
    JsonNode schemas = requests.call("GET", OpenApi.PATH, "").body().at("/components/schemas");
    for (Map.Entry<String, JsonNode> schema : schemas.properties()) {
      if (schema.getValue().has("discriminator")) {
        continue;
      }
      for (JsonNode one : schema.getValue().path("oneOf")) {
        JsonNode form = schemas.path(one.get("$ref").textValue().replaceFirst(".*/", ""));
        assertThat(form.path("properties"))
            .as("%s of %s", one, schema.getKey())
            .anyMatch(field -> field.path("enum").size() == 1);
      }
    }
  }

  @Test
  void answersAreWhatTheDescriptionSays() throws Exception {
    Described described = new Described(requests.call("GET", OpenApi.PATH, "").body());
    String[][] calls = {
      {"POST", "/v1/data/k", "{'type':'gcounter','op':'increment'}", "/v1/data/{key}"},
      {
        "POST", "/v1/data/t", "{'type':'text','op':'insert','index':0,'text':'x'}", "/v1/data/{key}"
      },
      {"GET", "/v1/data/k", "", "/v1/data/{key}"},
      {"GET", "/v1/data?values=true", "", "/v1/data"},
      {"POST", "/v1/data", "{'operations':[{'key':'k','delete':true},{}]}", "/v1/data"},
      {"POST", "/v1/entities/counter/c", "{'command':'increment'}", "/v1/entities/counter/{id}"},
      {
        "POST",
        "/v1/batch",
        "{'commands':[{'type':'counter','id':'c','body':{'command':'increment'}}]}",
        "/v1/batch"
      },
      {"POST", "/v1/batch", "{'commands':[{'type':'counter'}]}", "/v1/batch"},
      {"GET", "/v1/entities/counter/c", "", "/v1/entities/{type}/{id}"},
      {"GET", "/v1/entities/counter/c/history", "", "/v1/entities/{type}/{id}/history"},
      {
        "GET",
        "/v1/entities/counter/c/past?at=2026-03-10T12:00:00Z",
        "",
        "/v1/entities/{type}/{id}/past"
      },
      {"GET", "/v1/entities/counter", "", "/v1/entities/{type}"},
      {"GET", "/v1/entities/counter?states=true", "", "/v1/entities/{type}"},
      {"GET", "/v1/entities/counter?index=i&equal=1", "", "/v1/entities/{type}"},
      {"GET", "/v1/entities/counter?index=i&count=true", "", "/v1/entities/{type}"},
      {"GET", "/v1/entities/counter?count=true", "", "/v1/entities/{type}"},
      {"GET", "/v1/aggregates/counter?index=i&group=1", "", "/v1/aggregates/{type}"},
      {"GET", "/v1/types/counter/indexes", "", "/v1/types/{type}/indexes"},
      {"GET", "/v1/conflicts", "", "/v1/conflicts"},
      {"GET", "/v1/entities/counter/c/conflicts", "", "/v1/entities/{type}/{id}/conflicts"},
      {"GET", "/v1/types/cart", "", "/v1/types/{type}"},
      {"GET", "/v1/schedules", "", "/v1/schedules"},
      {"GET", "/v1/hooks", "", "/v1/hooks"},
      {"POST", "/v1/hooks/retry", "{}", "/v1/hooks/retry"},
      {"POST", "/v1/hooks/cart/c/retry", "{}", "/v1/hooks/{type}/{id}/retry"},
      {"POST", "/v1/hooks/cart/c/skip", "{'all':true}", "/v1/hooks/{type}/{id}/skip"},
      {"GET", "/v1/region", "", "/v1/region"},
      {"GET", "/v1/session", "", "/v1/session"},
      {"GET", "/v1/data/none", "", "/v1/data/{key}"},
    };
    for (String[] call : calls) {
      Answer answer = requests.call(call[0], call[1], call[2]);
      described.check(call[0], call[3], answer.status(), answer.body());
    }
  }
}
