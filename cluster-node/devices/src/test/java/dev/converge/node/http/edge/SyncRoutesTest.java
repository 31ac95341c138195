package dev.converge.node.http.edge;

import static org.assertj.core.api.Assertions.assertThat;

import dev.converge.node.http.RoutePaths;
import dev.converge.node.http.message.HttpRequest;
import java.net.InetAddress;
import org.junit.jupiter.api.Test;

class SyncRoutesTest {
  private static HttpRequest from(String address) throws Exception {
    return HttpRequest.of("POST", RoutePaths.SYNC).from(InetAddress.getByName(address));
  }

  @Test
  void only_programs_on_the_same_machine_are_served() throws Exception {
    assertThat(SyncRoutes.isFromHere(from("127.0.0.1"))).isTrue();
    assertThat(SyncRoutes.isFromHere(from("::1"))).isTrue();
    assertThat(SyncRoutes.isFromHere(from("192.0.2.7"))).isFalse();
    assertThat(SyncRoutes.isFromHere(from("10.0.0.3"))).isFalse();
    assertThat(SyncRoutes.isFromHere(HttpRequest.of("POST", RoutePaths.SYNC)))
        .as("from who knows where")
        .isFalse();
  }
}
