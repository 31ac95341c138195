package dev.converge.node.http.edge;

import static org.assertj.core.api.Assertions.assertThat;

import dev.converge.node.http.RoutePaths;
import java.net.InetAddress;
import org.apache.pekko.http.javadsl.model.AttributeKeys;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.RemoteAddress;
import org.junit.jupiter.api.Test;

class SyncRoutesTest {
  private static HttpRequest from(String address) throws Exception {
    return HttpRequest.POST(RoutePaths.SYNC)
        .addAttribute(
            AttributeKeys.remoteAddress, RemoteAddress.create(InetAddress.getByName(address)));
  }

  @Test
  void only_programs_on_the_same_machine_are_served() throws Exception {
    assertThat(SyncRoutes.isFromHere(from("127.0.0.1"))).isTrue();
    assertThat(SyncRoutes.isFromHere(from("::1"))).isTrue();
    assertThat(SyncRoutes.isFromHere(from("192.0.2.7"))).isFalse();
    assertThat(SyncRoutes.isFromHere(from("10.0.0.3"))).isFalse();
    assertThat(SyncRoutes.isFromHere(HttpRequest.POST(RoutePaths.SYNC)))
        .as("from who knows where")
        .isFalse();
  }
}
