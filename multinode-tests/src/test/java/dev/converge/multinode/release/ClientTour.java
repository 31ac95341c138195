package dev.converge.multinode.release;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.converge.client.Command;
import dev.converge.client.ConvergeClient;
import dev.converge.client.ProblemException;
import dev.converge.client.Read;
import dev.converge.client.Subscription;
import dev.converge.client.Write;
import java.math.BigInteger;
import java.net.URI;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;

/**
 * A program that uses the HTTP client and then the device client. It runs on the jars of a release.
 */
public final class ClientTour {
  private ClientTour() {}

  /** Takes the arguments of {@link DeviceTour#main}. */
  public static void main(String[] args) throws Exception {
    System.out.println(ConvergeClient.class.getProtectionDomain().getCodeSource().getLocation());
    try (ConvergeClient client = ConvergeClient.of(URI.create(args[0]))) {
      Write once = Write.MAJORITY.key("client-tour");
      for (int attempt = 0; attempt < 2; attempt++) {
        get(client.entities("counter").run("client", Command.of("increment"), once));
      }
      assertThat(get(client.entities("counter").get("client", Read.SESSION)).state())
          .hasToString("{\"value\":1}");

      get(client.document("profile", "client").patch(Map.of("name", "Ada")));
      assertThat(get(client.entities("profile").get("client", Read.SESSION)).state().get("fields"))
          .hasToString("{\"name\":\"Ada\"}");

      get(client.entities("cart").run("client", Command.of("checkout")));
      assertThatThrownBy(() -> get(client.cart("client").add("tea", 1)))
          .hasCauseInstanceOf(ProblemException.class)
          .hasMessageContaining("checked out");

      CompletableFuture<Integer> watched = new CompletableFuture<>();
      Subscription watch =
          client
              .store()
              .watch(
                  "client",
                  value -> {
                    // The first value may be the one from before the increment.
                    if (value.value().asInt() != 0) {
                      watched.complete(value.value().asInt());
                    }
                  });
      try (watch) {
        assertThat(get(client.store().increment("client", 2))).isEqualTo(BigInteger.TWO);
        assertThat(get(watched)).isEqualTo(2);
      }
    }
    DeviceTour.main(args);
  }

  private static <T> T get(CompletionStage<T> stage) throws Exception {
    return stage.toCompletableFuture().get(1, TimeUnit.MINUTES);
  }
}
