package dev.converge.edge.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import dev.converge.edge.client.core.News;
import dev.converge.edge.protocol.Verdict;
import dev.converge.engine.fold.EventContext;
import dev.converge.engine.fold.UserCodeException;
import dev.converge.node.entity.HostedType;
import dev.converge.node.json.Json;
import dev.converge.pekko.Effect;
import dev.converge.pekko.EntityType;
import dev.converge.pekko.ReplicatedEntity;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A device whose application code fails. */
class FailingCodeTest {
  @TempDir Path folder;

  record Share(int people) {}

  private static final class Bill extends ReplicatedEntity<Share, Share, Integer> {
    private final int fewest;

    Bill(int fewest) {
      this.fewest = fewest;
    }

    @Override
    public Integer emptyState() {
      return 0;
    }

    @Override
    public Effect<Share> onCommand(Integer cents, Share share) {
      if (share.people() < 0) {
        throw new NoClassDefFoundError("com/example/Missing");
      }
      return Effect.persist(share);
    }

    @Override
    public Integer onEvent(Integer cents, Share share, EventContext context) {
      return cents + 100 / (share.people() < fewest ? 0 : share.people());
    }
  }

  private EdgeClient open(int fewest) {
    ScriptedGateway gateway = new ScriptedGateway(item -> Verdict.none(item.name()));
    gateway.isThere = false;
    var type = HostedType.of(EntityType.of("bill", () -> new Bill(fewest)).withStates());
    return EdgeClient.open(EdgeConfig.in(folder.toFile()).device("phone").type(type), gateway);
  }

  private static JsonNode share(int people) {
    return Json.object().put("command", "share").put("people", people);
  }

  @Test
  void a_write_whose_code_fails_is_not_queued_and_the_entity_stays_usable() {
    try (EdgeClient phone = open(1)) {
      EdgeEntity bill = phone.entity("bill", "b");
      bill.write(share(2));
      assertThatThrownBy(() -> bill.write(share(0))).isInstanceOf(UserCodeException.class);
      assertThatThrownBy(() -> bill.write(share(-1))).isInstanceOf(UserCodeException.class);
      assertThat(bill.write(share(4)).view().value().asInt()).isEqualTo(75);
      assertThat(phone.queue().all()).hasSize(2);
    }
  }

  @Test
  void a_queued_write_that_fails_after_an_upgrade_is_a_problem_of_the_view() {
    try (EdgeClient phone = open(1)) {
      phone.entity("bill", "b").write(share(1));
      phone.entity("bill", "b").write(share(2));
    }
    try (EdgeClient phone = open(2)) {
      View view = phone.entity("bill", "b").write(share(4)).view();
      assertThat(view.value().asInt()).isEqualTo(75);
      assertThat(view.problems()).singleElement().asString().contains("ArithmeticException");
    }
  }

  @Test
  void a_listener_that_throws_does_not_keep_news_from_the_others() throws Exception {
    try (EdgeClient phone = open(1)) {
      CompletableFuture<News> heard = new CompletableFuture<>();
      phone.listen(news -> {
        throw new AssertionError("not expected");
      });
      phone.listen(heard::complete);
      phone.entity("bill", "b").write(share(2));
      assertThat(heard.get(10, TimeUnit.SECONDS)).isNotNull();
    }
  }
}
