package dev.converge.node.escrow;

import static dev.converge.node.testing.Waits.done;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import dev.converge.client.Command;
import dev.converge.client.ConvergeClient;
import dev.converge.client.ProblemException;
import dev.converge.engine.fold.EventContext;
import dev.converge.escrow.Escrow;
import dev.converge.escrow.EscrowCommand;
import dev.converge.node.testing.Requests.Response;
import dev.converge.node.testkit.ClusterTestKit;
import dev.converge.pekko.Effect;
import dev.converge.pekko.EntityTestKit;
import dev.converge.pekko.EntityType;
import dev.converge.pekko.RefusalCodes;
import dev.converge.pekko.ReplicatedEntity;
import dev.converge.pekko.RunOptions;
import dev.converge.pekko.batch.Batch;
import dev.converge.replica.threads.Failures;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("integration")
class RefusalCodesTest {
  private static final AtomicInteger DECISIONS = new AtomicInteger();
  private static final EntityType<Ticket, Ticket, Ticket> SHOW = EntityType.of("show", Show::new);
  private static ClusterTestKit cluster;
  private static Shop shop;

  public record Ticket(String code) {}

  /** Refuses with the command's code, and with a reason like an escrow's. */
  public static final class Show extends ReplicatedEntity<Ticket, Ticket, Ticket> {
    @Override
    public Ticket emptyState() {
      return new Ticket("");
    }

    @Override
    public Effect<Ticket> onCommand(Ticket state, Ticket command) {
      DECISIONS.incrementAndGet();
      return command.code().isEmpty()
          ? Effect.refuse("sold-out: no seats")
          : Effect.refuse(command.code(), "sold-out: no seats");
    }

    @Override
    public Ticket onEvent(Ticket state, Ticket event, EventContext context) {
      return event;
    }
  }

  @BeforeAll
  static void start() {
    cluster = ClusterTestKit.builder(1).configure(node -> node.host(SHOW)).start();
    shop = new Shop(cluster);
    shop.run(1, "tea", "add", 5).expect(200);
  }

  @AfterAll
  static void stop() {
    cluster.close();
  }

  private static Throwable failure(CompletionStage<?> call) {
    Throwable error = done(call.handle((result, thrown) -> thrown));
    return Failures.cause(error);
  }

  private static String code(Response response) {
    return response.expect(422).body().path("code").asText();
  }

  private static String run(String entity, String body) {
    return code(shop.post(1, "/v1/entities/" + entity, body));
  }

  @Test
  void aBatchIsNotRepeatedIfAnotherPartIsRefusedLikeAnEscrow() {
    for (String code : new String[] {"", Escrow.SOLD_OUT}) {
      Batch batch = new Batch();
      batch.add(Escrow.TYPE, "tea", new EscrowCommand.Take(1));
      batch.add(SHOW, "gala", new Ticket(code));
      DECISIONS.set(0);
      Throwable refusal = failure(cluster.node(1).entities().run(batch, RunOptions.DEFAULT));
      assertThat(DECISIONS).hasValue(1);
      assertThat(RefusalCodes.of(refusal)).isEqualTo(code.isEmpty() ? "refused" : code);
    }
  }

  @Test
  void theBuiltInTypesHaveTheDocumentedCodes() {
    assertThat(code(shop.run(1, "tea", "take", 6))).isEqualTo("sold-out");
    assertThat(code(shop.run(1, "tea", "return", 1))).isEqualTo("not-sold");

    String acquire = "{'command':'acquire','owner':'a','durationMillis':3600000}";
    shop.post(1, "/v1/entities/lease/job", acquire).expect(200);
    assertThat(run("lease/job", acquire)).isEqualTo("held");
    assertThat(run("lease/job", "{'command':'renew','token':1}")).isEqualTo("lost");

    String add = "{'command':'add','item':'tea','quantity':1}";
    shop.post(1, "/v1/entities/cart/c", add).expect(200);
    shop.post(1, "/v1/entities/cart/c", "{'command':'checkout'}").expect(200);
    assertThat(run("cart/c", add)).isEqualTo("checked-out");
  }

  @Test
  void bulkRequestsBatchesAndTheClientReportTheCode() {
    String take = "'id':'tea','body':{'command':'take','amount':6}";
    JsonNode bulk = shop.post(1, "/v1/entities/escrow", "{'commands':[{" + take + "}]}").body();
    assertThat(bulk.at("/results/0/code").asText()).isEqualTo("sold-out");
    assertThat(code(shop.post(1, "/v1/batch", "{'commands':[{'type':'escrow'," + take + "}]}")))
        .isEqualTo("sold-out");
    try (ConvergeClient client = ConvergeClient.of(cluster.uri(1))) {
      assertThat(
              failure(client.entities("escrow").run("tea", Command.of("take").with("amount", 6))))
          .isInstanceOfSatisfying(
              ProblemException.class, it -> assertThat(it.code()).contains("sold-out"));
    }
  }

  @Test
  void theTestKitReportsTheCode() {
    var replica = EntityTestKit.of(SHOW, "a").at("a");
    assertThat(replica.run(new Ticket("full")).refusalCode()).contains("full");
    assertThat(replica.run(new Ticket("")).refusalCode()).contains("refused");
  }

  @Test
  void aReasonIsNotAcceptedAsACode() {
    assertThatThrownBy(() -> Effect.refuse("no seats", "full"))
        .hasMessageContaining("pass the code first");
  }
}
