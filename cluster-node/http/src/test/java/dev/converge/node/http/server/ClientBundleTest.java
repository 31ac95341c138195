package dev.converge.node.http.server;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.converge.edge.protocol.internal.Compression;
import dev.converge.node.json.Json;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

class ClientBundleTest {
  @Test
  void theEntryContainsItsStaticImportsAndLoadsRecoveryOnDemand() {
    assertThat(served("index.js"))
        .contains("EdgeClient", "import(`./recovery.js`)")
        .doesNotContain("from\"./");
  }

  @Test
  void optionalModulesImportSharedCodeFromTheEntry() {
    assertThat(served("sealed.js"))
        .contains("from\"./index.js\"", "from\"./keyring.js\"")
        .doesNotContain("json.js");
  }

  @Test
  void theEntryIsWithinItsBudgetWhenCompressed() throws IOException {
    byte[] budget = Files.readAllBytes(Path.of("../../edge/js/budget.json"));
    assertThat(Compression.pack(served("index.js").getBytes(UTF_8)).length)
        .isLessThanOrEqualTo(Json.read(budget).required("entryBytes").asInt());
  }

  @Test
  void aPartOfTheEntryIsServedFromItsSourceAndAnUnknownModuleIsNotFound() {
    assertThat(served("machine.js")).contains("export class Machine");
    assertThat(NotesRoutes.clientModule("missing.js")).isEmpty();
  }

  private static String served(String name) {
    return new String(NotesRoutes.clientModule(name).orElseThrow(), UTF_8);
  }
}
