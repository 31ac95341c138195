package dev.converge.node.architecture;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaAccess;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.Location;
import dev.converge.node.cli.local.FreePorts;
import dev.converge.node.testing.NodeFixture;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.URL;
import java.net.http.HttpClient;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests take their ports and their HTTP client from the package {@code testing}. */
class SharedFixturesTest {
  @Test
  void onlyTheListedTestsChooseARowOfPorts() {
    assertThat(callers(FreePorts.class, "row"))
        .as("use NodeFixture, NodeGroup or Loopback, and list only the classes that cannot")
        .containsExactlyInAnyOrder(
            // Local clusters, regions and brokers count their ports up from the first.
            "cli.DevUsersProcessTest",
            "cli.LocalCommandProcessTest",
            "cli.LocalRegionsProcessTest",
            "cli.local.DevUsersTest",
            "cli.local.LocalClusterTest",
            "device.BrokerCluster",
            "region.TestRegion",
            // These are about the addresses themselves.
            "http.HttpDiscoveryTest",
            "security.LinkSecretTest",
            "membership.MovedNodeTest",
            "NodeWithoutHttpTest",
            "cli.local.FreePortsTest");
  }

  @Test
  void onlyTheListedTestsCreateAnHttpClient() {
    assertThat(callers(HttpClient.class, "newHttpClient", "newBuilder"))
        .as("use Requests, and list only the classes that cannot")
        .containsExactlyInAnyOrder(
            // These need HTTP/2 over TLS.
            "http.listener.HttpListenerTest",
            "region.EncryptedRegionTest",
            // These depend on how many connections are open, or on when one is reused.
            "membership.RollingRestartTest",
            "http.admission.AdmissionControlTest",
            "http.admission.HttpLimitsTest",
            "http.auth.Listening");
  }

  /** Returns the top-level test classes outside {@code testing} that use one of the methods. */
  private static List<String> callers(Class<?> owner, String... methods) {
    return new ClassFileImporter()
            .withImportOption(file -> mentions(file, owner))
            .importUrls(
                List.of(locationOf(SharedFixturesTest.class), locationOf(NodeFixture.class)))
            .stream()
            .flatMap(type -> type.getAccessesFromSelf().stream())
            .filter(access -> access.getTargetOwner().isEquivalentTo(owner))
            .filter(access -> List.of(methods).contains(access.getName()))
            .map(JavaAccess::getOriginOwner)
            .map(type -> type.getName().replaceAll("^dev\\.converge\\.node\\.|\\$.*", ""))
            .filter(name -> !name.startsWith("testing."))
            .distinct()
            .toList();
  }

  /** Searches a class file for a type's name, which is much faster than importing the file. */
  private static boolean mentions(Location file, Class<?> type) {
    try (InputStream in = file.asURI().toURL().openStream()) {
      return new String(in.readAllBytes(), ISO_8859_1).contains(type.getName().replace('.', '/'));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static URL locationOf(Class<?> type) {
    return type.getProtectionDomain().getCodeSource().getLocation();
  }
}
