package dev.converge.node;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.joran.JoranConfigurator;
import ch.qos.logback.classic.util.LogbackMDCAdapter;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What CONVERGE_LOG chooses. */
class JsonLogTest {
  @TempDir private Path folder;

  private List<String> logged(String form) throws Exception {
    Path file = folder.resolve(form + ".log");
    LoggerContext context = new LoggerContext();
    context.setMDCAdapter(new LogbackMDCAdapter());
    context.putProperty("log.file", file.toString());
    context.putProperty("CONVERGE_LOG", form);
    JoranConfigurator configurator = new JoranConfigurator();
    configurator.setContext(context);
    configurator.doConfigure(JsonLogTest.class.getResource("/logback-file.xml"));
    context
        .getLogger("dev.converge.Some")
        .atWarn()
        .addKeyValue("sync_session_id", "f00")
        .log("{} says \"no\"", "node-1");
    context.stop();
    return Files.readAllLines(file);
  }

  @Test
  void aLineIsADocumentWithItsFields() throws Exception {
    assertThat(logged("json")).hasSize(1);
    JsonNode line = new ObjectMapper().readTree(Files.readString(folder.resolve("json.log")));
    assertThat(line.path("formattedMessage").asText()).isEqualTo("node-1 says \"no\"");
    assertThat(line.path("level").asText()).isEqualTo("WARN");
    assertThat(line.path("timestamp").asLong()).isPositive();
    assertThat(line.at("/kvpList/0/sync_session_id").asText()).isEqualTo("f00");
  }

  @Test
  void textIsForPeople() throws Exception {
    assertThat(logged("text")).singleElement().asString().endsWith("Some - node-1 says \"no\"");
  }
}
