package dev.converge.node.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The data commands and two scripted nodes, for failures that a single real node cannot show. */
@Timeout(60)
class DataCommandFailuresTest {
  private static final String UNAVAILABLE = "{'type':'/problems/unavailable','detail':'closed'}";
  private static final String STARTING = "{'type':'/problems/starting','detail':'starting'}";

  @TempDir Path folder;
  private final ScriptedNode first = new ScriptedNode();
  private final ScriptedNode second = new ScriptedNode();

  private record Reply(int status, String body) {}

  /** Sends its replies in order, and closes the connection without a response once it has none. */
  private static final class ScriptedNode {
    final List<String> requests = new CopyOnWriteArrayList<>();
    final List<String> keys = new CopyOnWriteArrayList<>();
    final HttpServer server;
    private final Queue<Reply> replies = new ConcurrentLinkedQueue<>();

    ScriptedNode() {
      try {
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
      server.createContext("/", this::handle);
      server.start();
    }

    /** Adds a reply, given as JSON with single quotes. */
    void reply(int status, String body) {
      replies.add(new Reply(status, body.replace('\'', '"')));
    }

    String url() {
      return "http://127.0.0.1:" + server.getAddress().getPort();
    }

    private void handle(HttpExchange exchange) throws IOException {
      try (exchange) {
        exchange.getRequestBody().readAllBytes();
        requests.add(exchange.getRequestURI().toString());
        keys.add(String.valueOf(exchange.getRequestHeaders().getFirst("Idempotency-Key")));
        Reply reply = replies.poll();
        if (reply != null) {
          byte[] body = reply.body().getBytes(UTF_8);
          exchange.sendResponseHeaders(reply.status(), body.length);
          exchange.getResponseBody().write(body);
        }
      }
    }
  }

  @AfterEach
  void stop() {
    first.server.stop(0);
    second.server.stop(0);
  }

  private DataRun converge(String... arguments) {
    return DataRun.of(List.of(first.url(), second.url()), arguments);
  }

  private DataRun line(String arguments) {
    return converge(arguments.split(" "));
  }

  @Test
  void invalidUsageSendsNothing() {
    assertThat(line("get cart ..").error(2)).contains("part of a URL");
    assertThat(line("list cart --limit 0").error(2)).contains("--limit");
    assertThat(line("history cart c --last 0").error(2)).contains("--last");
    assertThat(line("find cart --count").error(2)).contains("INDEX");
    assertThat(line("find cart i --count --states").error(2)).contains("--count");
    assertThat(line("find cart i --from 1 --above 1").error(2)).contains("--above");
    assertThat(line("run cart c add tea").error(2)).contains("NAME=STRING");
    assertThat(line("run cart c add command=checkout").error(2)).contains("reserved");
    assertThat(line("run cart c add --write all").error(2)).contains("--write");
    assertThat(line("run cart c add --timeout 2m").error(2)).contains("--timeout");
    assertThat(line("run cart c add --key schlüssel").error(2)).contains("--key");
    assertThat(line("run cart c add --if-new --if-exists").error(2)).contains("at most one");
    assertThat(first.requests).isEmpty();
  }

  @Test
  void aLostCommandIsSentToTheNextNodeWithTheSameKey() {
    second.reply(200, "{'state':{'value':1}}");

    assertThat(line("run counter c increment --json").values("/state/value")).containsExactly("1");
    assertThat(second.keys).hasSize(1).doesNotContain("null").isEqualTo(first.keys);
  }

  @Test
  void aRejectionAfterALostAttemptLeavesTheOutcomeUnknown() {
    second.reply(422, "{'detail':'sold out'}");

    String error = line("run cart c add item=tea").error(1);

    assertThat(error).contains("The outcome is unknown", "sold out", "--key " + first.keys.get(0));
  }

  @Test
  void aCommandThatNoNodeAcceptedWasNotRun() {
    first.reply(503, STARTING);
    second.reply(503, STARTING);

    assertThat(line("run cart c checkout").error(1))
        .contains("The command was not run", first.url(), second.url());
  }

  @Test
  void aMissedConsistencyLevelIsReportedAsCommitted() {
    first.reply(503, "{'detail':'1 of 2 replicas','stands':true}");

    assertThat(line("run cart c checkout --write 2 --timeout 1s --key k").error(1))
        .contains("was committed", "1 of 2 replicas", "--key k");
    assertThat(first.requests).containsExactly("/v1/entities/cart/c?write=2&timeout=1000ms");
    assertThat(second.requests).isEmpty();
  }

  @Test
  void aPreconditionDoesNotFailOver() {
    first.reply(503, UNAVAILABLE);

    assertThat(line("run cart c checkout --if-match tag").error(1)).contains("outcome is unknown");
    assertThat(second.requests).isEmpty();
  }

  @Test
  void aListFailsOverPassesEmptyPagesAndReportsWhatIsMissing() {
    first.reply(200, "{'entities':[{'id':'a','state':1}],'next':'a'}");
    first.reply(503, UNAVAILABLE);
    second.reply(
        200, "{'entities':[],'problems':[{'id':'b','problem':{'detail':'bad'}}],'next':'b'}");
    second.reply(200, "{'entities':[{'id':'c','state':3}],'next':null}");

    DataRun list = line("list cart --states");

    assertThat(list.error(1)).contains("Cannot read b: bad");
    assertThat(list.out()).isEqualTo("a  1\nc  3\n");
    assertThat(second.requests.get(0)).endsWith("&after=a");
  }

  @Test
  void aClosedPartitionFailsAListInsteadOfShorteningIt() {
    first.reply(200, "{'ids':['a'],'next':'a'}");
    first.reply(503, UNAVAILABLE);
    second.reply(503, UNAVAILABLE);

    assertThat(line("list cart").error(1)).contains("No node can serve the request", "closed");
  }

  @Test
  void aResponseFromAnotherServiceIsAnError() {
    first.reply(200, "<html>");

    assertThat(line("list cart").error(1)).contains("check that the URL");
  }

  @Test
  void aHistoryReportsCompactionAndEndsWhereItEndedAtTheStart() {
    first.reply(200, "{'events':[{'n':8}],'from':8,'total':9}");
    first.reply(200, "{'events':[{'n':7}],'from':7,'total':9}");
    first.reply(200, "{'events':[{'n':8},{'n':9}],'from':8,'total':10}");

    DataRun history = line("history cart c --json");

    assertThat(history.values("/n")).containsExactly("7", "8");
    assertThat(history.err()).containsOnlyOnce("before position 7");
  }

  @Test
  void theFeedReportsGapsAndDelays() {
    first.reply(200, "{'events':[],'next':'a','end':false,'truncated':true}");
    first.reply(200, "{'events':[],'next':'b','end':true,'truncated':true,'heldBackBy':['n3']}");
    assertThat(line("feed --partition 2").error(0))
        .containsOnlyOnce("--from states")
        .contains("wait for n3");
    assertThat(first.requests).allMatch(request -> request.endsWith("&partition=2"));

    first.reply(200, "{'events':[],'next':'c','end':true,'blocked':'too old','heldBackBy':['n1']}");
    assertThat(line("feed").error(1)).contains("blocked at n1: too old");
  }

  @Test
  @Tag("integration")
  void followingOutlastsAnOutageAndEndsAtACompactedPosition() throws Exception {
    Path cursor = folder.resolve("cursor");
    first.reply(200, "{'events':[{'id':'x'}],'next':'a','end':false}");
    first.reply(503, UNAVAILABLE);
    second.reply(503, UNAVAILABLE);
    first.reply(200, "{'events':[{'id':'y'}],'next':'b','end':false}");
    first.reply(410, "{'detail':'compacted'}");

    DataRun feed = converge("feed", "--follow", "--json", "--cursor-file=" + cursor);

    assertThat(feed.error(1)).contains("Retrying", "compacted");
    assertThat(feed.out()).isEqualTo("{\"id\":\"x\"}\n{\"id\":\"y\"}\n");
    assertThat(Files.readString(cursor)).isEqualTo("b\n");
  }

  @Test
  void anUnusableCursorFileIsNamedAndLeftAlone() throws Exception {
    Path notes = Files.writeString(folder.resolve("notes"), "buy tea\n");
    assertThat(converge("feed", "--cursor-file=" + notes).error(1)).contains("name a new file");
    assertThat(converge("feed", "--cursor-file=" + folder).error(1)).contains("name a new file");
    assertThat(converge("feed", "--cursor-file=" + folder.resolve("no/file")).error(1))
        .contains("needs a directory");
    assertThat(first.requests).isEmpty();
    assertThat(Files.readString(notes)).isEqualTo("buy tea\n");

    Path old = Files.writeString(folder.resolve("old"), "old\r\n");
    first.reply(410, "{'detail':'compacted'}");
    assertThat(converge("feed", "--from=end", "--cursor-file=" + old).error(1))
        .contains("compacted", "delete the file");
    assertThat(first.requests).containsExactly("/v1/feed?from=old&limit=500");
  }
}
