package dev.converge.node.device;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.converge.edge.client.EdgeConfig;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.io.TempDir;

/** Runs {@link TransportContract} over each transport, directly and behind load balancers. */
@Tag("integration")
@EnabledIf(
    value = "dev.converge.node.cli.local.LocalBroker#isInstalled",
    disabledReason = "Mosquitto is not installed")
@Tag("any-partitions")
class TransportAcceptanceTest {
  @TempDir static Path folder;
  private static BrokerCluster cluster;

  @BeforeAll
  static void start() throws Exception {
    cluster = new BrokerCluster(folder);
    cluster.startBroker();
  }

  @AfterAll
  static void stop() {
    cluster.close();
  }

  abstract static class OverCluster extends TransportContract {
    private final String transport;

    OverCluster(String transport) {
      this.transport = transport;
    }

    @Override
    BrokerCluster cluster() {
      return cluster;
    }

    @Override
    String transport() {
      return transport;
    }
  }

  abstract static class Balanced extends OverCluster {
    private @Nullable LoadBalancer balancer;

    Balanced(String transport) {
      super(transport);
    }

    abstract LoadBalancer start(Path own) throws Exception;

    @BeforeEach
    void startBalancer() throws Exception {
      assumeTrue(LoadBalancer.areInstalled(), "needs nginx and HAProxy");
      balancer = start(Files.createTempDirectory(folder, "balancer"));
    }

    @AfterEach
    void stopBalancer() {
      if (balancer != null) {
        balancer.close();
      }
    }

    @Override
    EdgeConfig routed(EdgeConfig device) {
      return device.gateway(Objects.requireNonNull(balancer).url());
    }
  }

  @Nested
  class Http extends OverCluster {
    Http() {
      super("http");
    }

    @Override
    EdgeConfig routed(EdgeConfig device) {
      return device.gateway("http://" + cluster.address(0)).httpOnly();
    }
  }

  @Nested
  class WebSocket extends OverCluster {
    WebSocket() {
      super("websocket");
    }

    @Override
    EdgeConfig routed(EdgeConfig device) {
      return device.gateway("http://" + cluster.address(0));
    }
  }

  @Nested
  class Mqtt extends OverCluster {
    Mqtt() {
      super("mqtt");
    }

    @Override
    EdgeConfig routed(EdgeConfig device) {
      return device;
    }
  }

  @Nested
  class NginxWithItsDefaults extends Balanced {
    NginxWithItsDefaults() {
      super("http");
    }

    @Override
    LoadBalancer start(Path own) throws Exception {
      return LoadBalancer.nginx(own, cluster, LoadBalancer.NGINX_DEFAULTS);
    }
  }

  @Nested
  class NginxOfTheManual extends Balanced {
    NginxOfTheManual() {
      super("websocket");
    }

    @Override
    LoadBalancer start(Path own) throws Exception {
      return LoadBalancer.nginx(own, cluster, LoadBalancer.fromManual("nginx"));
    }
  }

  @Nested
  class HaproxyOfTheManual extends Balanced {
    HaproxyOfTheManual() {
      super("websocket");
    }

    @Override
    LoadBalancer start(Path own) throws Exception {
      return LoadBalancer.haproxy(own, cluster, LoadBalancer.fromManual("haproxy"));
    }
  }
}
