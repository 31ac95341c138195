package dev.converge.node.sync;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.nimbusds.jwt.JWTClaimsSet;
import com.typesafe.config.ConfigFactory;
import dev.converge.node.ConvergeNode;
import dev.converge.node.config.AccessConfig;
import dev.converge.node.config.AccessConfig.WithoutToken;
import dev.converge.node.config.DatabaseConfig;
import dev.converge.node.config.NodeConfig;
import dev.converge.node.config.NodeConfig.DocumentTypeConfig;
import dev.converge.node.config.NodeConfig.OnCreateCreate;
import dev.converge.node.config.NodeConfig.OnDeleteUpdate;
import dev.converge.node.config.NodeConfig.Resolver;
import dev.converge.node.console.Browser;
import dev.converge.node.lifecycle.ClockedCluster;
import dev.converge.node.lifecycle.TestClock;
import dev.converge.node.security.access.Principal;
import dev.converge.node.security.access.Role;
import dev.converge.node.security.access.Scopes;
import dev.converge.node.security.access.Token;
import dev.converge.node.security.jwt.Issuer;
import dev.converge.node.testing.Loopback;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Runs the tests of {@code edge/js} that need a node: on Node.js, and the client and its page in
 * Chromium.
 */
@Tag("integration")
@Timeout(value = 10, unit = TimeUnit.MINUTES)
class BrowserClientTest {
  static final String SCRIPTS = "../../edge/js/test/";
  static final Duration LIMIT = Duration.ofMinutes(8);

  @TempDir private Path folder;

  /** Lists the runtimes of {@code runtime.js}. A phone has SQLite too. */
  static List<String> runtimes() {
    return Boolean.getBoolean("tests.full")
        ? List.of("memory", "phone", "sqlite")
        : List.of("memory");
  }

  @ParameterizedTest
  @MethodSource("runtimes")
  void the_client_passes_the_acceptance_suite_over_both_transports(String runtime)
      throws Exception {
    assumeNpmPackages();
    try (Issuer issuer = new Issuer()) {
      NodeConfig config = withUsers(folder);
      AccessConfig access = config.access();
      AccessConfig withJwts =
          new AccessConfig(
              access.tokensFile(),
              Optional.of(issuer.config()),
              access.withoutToken(),
              access.audit());
      JWTClaimsSet narrow =
          issuer.claims().subject("eve").claim("converge_types", "profile:north/").build();
      try (RestorableNode node = new RestorableNode(config.toBuilder().access(withJwts).build())) {
        run(
            Map.of(
                "CONVERGE_URL", "http://" + config.http(),
                "CONVERGE_RUNTIME", runtime,
                "CONTROL_URL", node.controlUrl(),
                "JWT_OF_EVE",
                    issuer.sign(
                        issuer.claims().subject("eve").claim("converge_types", "*").build()),
                "JWT_OF_EVE_FOR_NORTH", issuer.sign(narrow),
                "JWT_OF_MAX",
                    issuer.sign(
                        issuer.claims().subject("max").claim("converge_types", "*").build())),
            "acceptance.js");
      }
    }
  }

  @Test
  @Timeout(value = 25, unit = TimeUnit.MINUTES)
  void the_yjs_provider_passes_its_acceptance_suite() throws Exception {
    assumeNpmPackages();
    NodeConfig config = withUsers(folder);
    boolean isFull = Boolean.getBoolean("tests.full");
    try (RestorableNode node = new RestorableNode(config)) {
      run(
          folder,
          isFull ? Duration.ofMinutes(20) : LIMIT,
          Map.of(
              "CONVERGE_URL", "http://" + config.http(),
              "CONTROL_URL", node.controlUrl(),
              "FULL", String.valueOf(isFull)),
          SCRIPTS + "yjs-acceptance.js");
    }
  }

  @Test
  @Tag("full")
  void yjs_documents_converge_under_network_partitions() throws Exception {
    assumeNpmPackages();
    try (ClockedCluster cluster =
        new ClockedCluster(folder, 3, TestClock.inThePast(), () -> DatabaseConfig.DEFAULT)) {
      cluster.start(ClockedCluster.Deployment.BUILT_IN, 0, 1, 2);
      run(
          folder,
          LIMIT,
          Map.of(
              "CONVERGE_URL",
              cluster.uri(0, "").toString(),
              "GATEWAYS",
              cluster.uri(1, "") + "," + cluster.uri(2, "")),
          "--test-name-pattern=converges",
          SCRIPTS + "yjs-acceptance.js");
    }
  }

  static NodeConfig withUsers(Path folder) throws IOException {
    Path tokens =
        Files.write(
            folder.resolve("tokens.conf"),
            List.of(
                token("ada", Role.WRITE, Scopes.ALL),
                token("bob", Role.WRITE, Scopes.ALL),
                token("reader", Role.READ, Scopes.ALL),
                token("north", Role.WRITE, new Scopes(List.of(), List.of("profile:north/")))));
    DocumentTypeConfig firstWins =
        new DocumentTypeConfig(
            Resolver.FIELD_MERGE, OnDeleteUpdate.DELETE_WINS, OnCreateCreate.FIRST_WINS);
    return Loopback.config(Loopback.peer("node-1"), folder.resolve("node"))
        .documents(Map.of("profile", rules(Resolver.FIELD_MERGE), "bill", firstWins))
        .access(new AccessConfig(Optional.of(tokens), WithoutToken.OPERATE))
        .build();
  }

  private static String token(String name, Role role, Scopes scopes) {
    return Token.of(new Principal(name, role, scopes, Optional.empty()), "token-of-" + name).line();
  }

  @Test
  void the_client_and_the_notes_work_in_chromium() throws Exception {
    assumeNpmPackages();
    assumeTrue(Browser.installed().isPresent(), "needs Chromium on the PATH");
    NodeConfig config =
        Loopback.config(Loopback.peer("node-1"), folder.resolve("node"))
            .documents(
                Map.of("profile", rules(Resolver.FIELD_MERGE), "memo", rules(Resolver.MANUAL)))
            .build();
    ConvergeNode node = ConvergeNode.start(config, ConfigFactory.empty());
    try {
      run(
          Map.of(
              "CONVERGE_URL",
              "http://" + config.http(),
              "CHROMIUM",
              Browser.installed().orElseThrow().toString()),
          "e2e.js");
    } finally {
      node.stop();
    }
  }

  private static DocumentTypeConfig rules(Resolver resolver) {
    return new DocumentTypeConfig(resolver, OnDeleteUpdate.DELETE_WINS, OnCreateCreate.MERGE);
  }

  static void assumeNpmPackages() {
    assumeTrue(
        Files.isDirectory(Path.of("../../node_modules/playwright-core")),
        "needs Node.js, and 'npm ci' in the root of the repository");
  }

  private void run(Map<String, String> environment, String script) throws Exception {
    run(folder, LIMIT, environment, SCRIPTS + script);
  }

  static void run(Path folder, Duration limit, Map<String, String> environment, String... arguments)
      throws Exception {
    Path log = folder.resolve("node.js.log");
    ProcessBuilder builder =
        new ProcessBuilder("node", "--experimental-websocket", "--test-reporter=spec");
    builder.command().addAll(List.of(arguments));
    builder.environment().putAll(environment);
    Process process = builder.redirectErrorStream(true).redirectOutput(log.toFile()).start();
    try {
      boolean passed =
          process.waitFor(limit.toSeconds(), TimeUnit.SECONDS) && process.exitValue() == 0;
      assertThat(passed).as("%s", Files.readString(log)).isTrue();
    } finally {
      process.descendants().forEach(ProcessHandle::destroyForcibly);
      process.destroyForcibly();
    }
  }
}
