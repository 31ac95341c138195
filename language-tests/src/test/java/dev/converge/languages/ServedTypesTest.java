package dev.converge.languages;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.annotation.JsonDeserialize;
import com.fasterxml.jackson.databind.annotation.JsonSerialize;
import com.fasterxml.jackson.dataformat.cbor.databind.CBORMapper;
import dev.converge.engine.fold.EventContext;
import dev.converge.languages.kotlin.ticket.Commented;
import dev.converge.languages.kotlin.ticket.TicketKt;
import dev.converge.languages.scala.basket.Basket;
import dev.converge.node.testkit.ClusterTestKit;
import dev.converge.pekko.Effect;
import dev.converge.pekko.EntityTestKit;
import dev.converge.pekko.EntityType;
import dev.converge.pekko.ReplicatedEntity;
import java.io.IOException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import lombok.extern.jackson.Jacksonized;
import org.immutables.value.Value;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import scala.util.Properties;

/** The examples of the manual, and classes with builders, over HTTP. */
class ServedTypesTest {
  private static final ObjectMapper JSON = new ObjectMapper();
  private static ClusterTestKit cluster;

  interface Opinion {}

  @lombok.Value
  @lombok.Builder
  @Jacksonized
  static class Rate implements Opinion {
    int stars;
    String text;
  }

  @Value.Immutable
  @JsonSerialize(as = ImmutableLike.class)
  @JsonDeserialize(as = ImmutableLike.class)
  interface Like extends Opinion {
    int times();
  }

  static final class Opinions extends ReplicatedEntity<Opinion, Opinion, String> {
    @Override
    public String emptyState() {
      return "";
    }

    @Override
    public Effect<Opinion> onCommand(String state, Opinion command) {
      return Effect.persist(command);
    }

    @Override
    public String onEvent(String state, Opinion event, EventContext context) {
      return event instanceof Rate it ? it.getStars() + it.getText() : "" + ((Like) event).times();
    }
  }

  @BeforeAll
  static void start() {
    cluster =
        ClusterTestKit.builder(1)
            .configure(node -> node.serve(Basket.Type()).serve(TicketKt.getTICKET()))
            .configure(
                node -> node.serve(Prices.TYPE).serve(EntityType.of("opinions", Opinions::new)))
            .start();
  }

  @AfterAll
  static void stop() {
    cluster.close();
  }

  private static String post(String type, String body, int status) throws Exception {
    HttpRequest request =
        HttpRequest.newBuilder(cluster.uri(1).resolve("/v1/entities/" + type + "/a"))
            .header("Content-Type", "application/json")
            .POST(HttpRequest.BodyPublishers.ofString(body.replace('\'', '"')))
            .build();
    var response = HttpClient.newHttpClient().send(request, HttpResponse.BodyHandlers.ofString());
    assertThat(response.statusCode()).as(response.body()).isEqualTo(status);
    JsonNode answer = JSON.readTree(response.body());
    return (status == 200 ? answer.path("state") : answer).toString().replace('"', '\'');
  }

  @Test
  void a_case_class_shows_its_components_and_takes_options_and_defaults() throws Exception {
    assertThat(post("basket", "{'command':'put','item':'tea'}", 200))
        .isEqualTo("{'counts':{'tea':1},'lastNote':null}");
    assertThat(post("basket", "{'command':'put','item':'tea','note':'green','count':3}", 200))
        .isEqualTo("{'counts':{'tea':3},'lastNote':'green'}");
    assertThat(post("basket", "{'command':'put'}", 400)).contains("item");
    assertThat(post("basket", "{'command':'emptied$'}", 200)).startsWith("{'counts':{}");
  }

  @Test
  void a_data_class_takes_its_defaults_and_an_object_is_itself() throws Exception {
    assertThat(post("ticket", "{'command':'commented','text':'hi'}", 200))
        .contains("'text':'hi'", "'channel':'web'", "'closed':false");
    assertThat(post("ticket", "{'command':'commented','channel':'mail'}", 400)).contains("text");
    assertThat(post("ticket", "{'command':'closed'}", 200)).contains("'closed':true");
  }

  @Test
  void an_event_from_before_a_parameter_gets_its_default() throws IOException {
    CBORMapper cbor = new CBORMapper();
    byte[] commented = cbor.writeValueAsBytes(Map.of("@type", "commented", "text", "hi"));
    assertThat(TicketKt.getTICKET().events().decode(commented))
        .isEqualTo(new Commented("hi", "web"));
    byte[] put = cbor.writeValueAsBytes(Map.of("@type", "put", "item", "tea"));
    assertThat(Basket.Type().events().decode(put)).hasToString("Put(tea,None,1)");
  }

  @Test
  void modules_apply_to_commands_events_and_states() throws Exception {
    assertThat(post("prices", "{'command':'priced','price':'EUR 1.05'}", 200))
        .isEqualTo("{'prices':['EUR 1.05']}");
  }

  @Test
  void a_command_can_have_a_builder_or_a_generated_class() throws Exception {
    assertThat(post("opinions", "{'command':'rate','stars':4,'text':'ok'}", 200))
        .isEqualTo("'4ok'");
    assertThat(post("opinions", "{'command':'rate','stars':4}", 400)).contains("text");
    assertThat(post("opinions", "{'command':'like','times':2}", 200)).isEqualTo("'2'");
  }

  @Test
  void a_codec_stores_protobuf() {
    var kit = EntityTestKit.of(Meter.TYPE, "a", "b");
    kit.at("a").run(40L);
    kit.at("b").run(2L);
    kit.deliverAll().assertConverged();
    assertThat(kit.at("a").state()).isEqualTo(42);
  }

  @Test
  void the_lines_for_sbt_have_the_versions_that_are_tested() throws IOException {
    String converge =
        Files.readString(Path.of("pom.xml")).replaceAll("(?s).*?<version>(.*?)<.*", "$1");
    assertThat(Files.readString(Path.of("build.sbt")))
        .contains(
            "scalaVersion := \"" + Properties.versionNumberString() + '"',
            "core\" % \"" + converge + '"',
            "scala\" % \"" + JSON.version() + '"');
  }
}
