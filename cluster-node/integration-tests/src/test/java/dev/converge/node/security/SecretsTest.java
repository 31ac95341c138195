package dev.converge.node.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.ThrowableProxyUtil;
import ch.qos.logback.core.read.ListAppender;
import dev.converge.node.ConvergeNode;
import dev.converge.node.config.ConfigLoader;
import dev.converge.node.config.InvalidConfigException;
import dev.converge.node.config.LoadedConfig;
import dev.converge.node.lifecycle.StartupException;
import dev.converge.node.testing.Loopback;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

/** Secrets of a configuration are marked, and looked for in all that a node says when it fails. */
class SecretsTest {
  private static final String MARK = "hunter2";

  @TempDir Path folder;
  private final ListAppender<ILoggingEvent> log = new ListAppender<>();

  @BeforeEach
  void listen() {
    log.start();
    root().addAppender(log);
  }

  @AfterEach
  void stop() {
    root().detachAppender(log);
  }

  private static Logger root() {
    return (Logger) LoggerFactory.getLogger(org.slf4j.Logger.ROOT_LOGGER_NAME);
  }

  private LoadedConfig load(String... lines) throws Exception {
    Path file = folder.resolve("node.conf");
    Files.write(file, List.of(lines));
    return ConfigLoader.load(file);
  }

  private String logged() {
    return List.copyOf(log.list).stream()
        .map(event ->
            event.getFormattedMessage()
                + (event.getThrowableProxy() == null
                    ? ""
                    : ThrowableProxyUtil.asString(event.getThrowableProxy())))
        .collect(Collectors.joining("\n"));
  }

  private static String told(Throwable error) {
    StringWriter text = new StringWriter();
    error.printStackTrace(new PrintWriter(text, true));
    return text.toString();
  }

  @Test
  void a_configuration_that_is_refused_does_not_show_them() {
    for (String wrong :
        List.of(
            "converge.link.secret = " + MARK,
            "converge.link.secret = [" + MARK + "]",
            "converge.link.previous-secret = " + MARK,
            "converge.database { kind = postgresql, password = { x = " + MARK + " } }",
            "converge.database { kind = postgresql, url = \"postgres://a:" + MARK + "@db/x\" }",
            "converge.database { kind = sqlite, password = " + MARK + " }")) {
      assertThatThrownBy(() -> load("converge.node.name = a", wrong))
          .as(wrong)
          .isInstanceOf(InvalidConfigException.class)
          .satisfies(error -> assertThat(told(error)).doesNotContain(MARK));
    }
  }

  @Test
  void a_node_that_cannot_reach_its_database_does_not_tell_how_it_signs_in() throws Exception {
    int port = Loopback.port();
    String own = Loopback.settings(Loopback.peer("a"), folder.resolve("data"));
    for (String server : List.of("127.0.0.1:" + port, "127.0.0.1:port")) {
      LoadedConfig config =
          load(
              own,
              "converge.link.secret = " + MARK + MARK + MARK,
              "converge.database { kind = postgresql, user = a, password = " + MARK,
              "  url = \"jdbc:postgresql://" + server + "/x?ssl=false&password=" + MARK + "\" }");
      assertThat(config.toString()).doesNotContain(MARK).contains("127.0.0.1");
      assertThatThrownBy(() -> ConvergeNode.start(config.node()))
          .isInstanceOf(StartupException.class)
          .hasMessageContaining(server)
          .satisfies(error -> assertThat(told(error)).doesNotContain(MARK));
    }
    assertThat(logged()).doesNotContain(MARK);
  }
}
