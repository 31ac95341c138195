package dev.converge.node.console;

import static dev.converge.node.testing.Requests.HTTP;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import dev.converge.node.ConvergeNode;
import dev.converge.node.config.NodeConfig;
import dev.converge.node.config.NodeConfig.DocumentTypeConfig;
import dev.converge.node.config.NodeConfig.OnCreateCreate;
import dev.converge.node.config.NodeConfig.OnDeleteUpdate;
import dev.converge.node.config.NodeConfig.Peer;
import dev.converge.node.config.NodeConfig.Resolver;
import dev.converge.node.sync.Phone;
import dev.converge.node.testing.FirstStart;
import dev.converge.node.testing.Requests;
import dev.converge.node.testkit.internal.NodeGroup;
import java.io.ByteArrayOutputStream;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.GZIPOutputStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The web console of one of three whole nodes; in a browser, where one is installed. */
@Tag("integration")
class ConsoleTest {
  private static final Duration LIMIT = Duration.ofMinutes(2);
  private static final String[] BROWSER = {"Accept", "text/html,application/xhtml+xml,*/*;q=0.8"};
  private static final Config INDEXES =
      ConfigFactory.parseString(
          "converge.indexes.note { by-author = [fields.author, fields.year], words = [text(fields.author), text(fields.year)] }");

  @TempDir static Path folder;
  private static URI url;
  private static final NodeGroup GROUP = new NodeGroup(3);
  private static final List<Peer> PEERS = GROUP.peers();
  private static final List<ConvergeNode> NODES = new ArrayList<>();
  private static @Nullable ConsolePage opened;

  @BeforeAll
  static void start() throws Exception {

    url = url(1);
    for (Peer peer : PEERS) {
      NODES.add(ConvergeNode.start(config(peer), INDEXES.withFallback(FirstStart.of(peer, PEERS))));
    }
    awaitActive();
  }

  private static void awaitActive() {
    for (Peer peer : PEERS) {
      await()
          .atMost(LIMIT)
          .untilAsserted(() ->
              assertThat(get("http://" + peer.http() + "/v1/status").body())
                  .contains("\"ready\":true", "\"phase\":\"active\"")
                  .doesNotContain("\"up\":false"));
    }
  }

  @AfterEach
  void theBrowserHasLoggedNoError() {
    if (opened != null) {
      assertThat(opened.takeErrors()).isEmpty();
    }
  }

  @AfterAll
  static void stop() {
    if (opened != null) {
      opened.close();
    }
    NODES.parallelStream().forEach(ConvergeNode::stop);
  }

  private static ConsolePage console(String view) throws Exception {
    if (opened == null) {
      opened = ConsolePage.open(folder, url);
    }
    opened.go(view);
    return opened;
  }

  private static URI url(int node) {
    return URI.create("http://" + PEERS.get(node - 1).http());
  }

  private static NodeConfig config(Peer self) {
    return GROUP
        .config(PEERS.indexOf(self))
        .dataDir(folder.resolve(self.name()))
        .documents(
            Map.of(
                "note",
                new DocumentTypeConfig(
                    Resolver.LAST_WRITER_WINS, OnDeleteUpdate.DELETE_WINS, OnCreateCreate.MERGE)))
        .build();
  }

  private static HttpResponse<String> get(String path, String... headers) throws Exception {
    HttpRequest.Builder request = HttpRequest.newBuilder(url.resolve(path));
    if (headers.length > 0) {
      request.headers(headers);
    }
    return HTTP.send(request.build(), BodyHandlers.ofString());
  }

  private static void post(String path, String body) throws Exception {
    post(url, path, body);
  }

  private static void post(URI node, String path, String body) throws Exception {
    HttpResponse<String> response = Requests.text(node, "POST", path, body);
    assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
  }

  @Test
  void aBrowserGetsThePageAndAProgramTheRoutes() throws Exception {
    HttpResponse<String> page = get("/", BROWSER);
    assertThat(page.headers().firstValue("Content-Type")).hasValue("text/html; charset=UTF-8");
    assertThat(page.body()).startsWith("<!DOCTYPE html>");
    HttpResponse<String> routes = get("/");
    assertThat(routes.headers().firstValue("Content-Type")).hasValue("application/json");
    assertThat(routes.body()).contains("\"GET /metrics\"", "\"types\":[\"cart\",");
    assertThat(List.of(page, routes))
        .allMatch(answer -> answer.headers().firstValue("Vary").equals(Optional.of("Accept")));
  }

  @Test
  void filesAreRevalidatedAndNoPathLeavesTheirFolder() throws Exception {
    String tag = get("/console/design.css").headers().firstValue("ETag").orElseThrow();
    assertThat(get("/console/design.css", "If-None-Match", tag).statusCode()).isEqualTo(304);
    assertThat(get("/console/logo.svg", "If-None-Match", tag).statusCode()).isEqualTo(200);
    for (String name : List.of("none.js", "..%2Findex.html", "..%2F..%2Fopenapi.json", "js")) {
      assertThat(get("/console/" + name).statusCode()).as(name).isEqualTo(404);
    }
  }

  /** It works on a machine without the internet, and nobody else's code gets into it. */
  @Test
  void thePageLoadsNothingFromElsewhereAndForbidsIt() throws Exception {
    HttpResponse<String> page = get("/", BROWSER);
    assertThat(page.headers().firstValue("Content-Security-Policy").orElse(""))
        .matches(
            "default-src 'none'; script-src 'self' 'sha256-[^']+'; style-src 'self'; connect-src 'self';.*");
    assertThat(page.body() + scriptsAndStyles())
        .doesNotContainPattern("https?://")
        .doesNotContain("innerHTML", "InnerHTML", "insertAdjacentHTML", "document.write", "eval(");
    assertThat(page.body()).as("inline").doesNotContain("<style", "onclick", "style=");
  }

  private static List<String> files() throws Exception {
    Path web = Path.of("../http/src/main/resources/dev/converge/node/http/web/console");
    try (Stream<Path> files = Files.list(web)) {
      return Stream.concat(
              Stream.of("/console.js", "/console.css"),
              files.map(file -> "/console/" + file.getFileName()))
          .filter(file -> file.matches(".*\\.(js|css)"))
          .toList();
    }
  }

  private static String scriptsAndStyles() throws Exception {
    StringBuilder all = new StringBuilder();
    for (String file : files()) {
      HttpResponse<String> answer = get(file);
      assertThat(answer.headers().firstValue("Content-Type").orElse(""))
          .as(file)
          .matches("(text/css|application/javascript); charset=UTF-8");
      all.append(answer.body());
    }
    return all.toString();
  }

  @Test
  void allFilesTogetherAreBelow150KilobytesGzipped() throws Exception {
    List<String> files = new ArrayList<>(files());
    files.addAll(List.of("/", "/console/preact.js", "/console/preact-hooks.js"));
    ByteArrayOutputStream packed = new ByteArrayOutputStream();
    for (String file : files) {
      HttpResponse<String> answer = get(file, BROWSER);
      assertThat(answer.statusCode()).as(file).isEqualTo(200);
      try (GZIPOutputStream out = new GZIPOutputStream(packed)) {
        out.write(answer.body().getBytes(UTF_8));
      }
    }
    assertThat(packed.size()).isLessThan(150_000);
  }

  @Test
  void everyLinkIntoTheManualFindsItsSection() throws Exception {
    var links =
        Pattern.compile("'([\\w-]+\\.html)(?:#([\\w-]+))?'")
            .matcher(scriptsAndStyles())
            .results()
            .toList();
    assertThat(links).hasSizeGreaterThan(20);
    for (var link : links) {
      String heading = link.group(2) == null ? "<h1" : " id=\"" + link.group(2) + "\"";
      assertThat(get("/manual/" + link.group(1)).body().contains(heading))
          .as(link.group())
          .isTrue();
    }
    assertThat(get("/manual/operations.html").body())
        .contains("href=\"security.html#tls\"")
        .doesNotContain("href=\"../");
    assertThat(get("/manual/").headers().firstValue("Location")).contains("/manual/README.html");
    assertThat(get("/manual/console.png").statusCode()).isEqualTo(200);
    assertThat(get("/manual/none.html").statusCode()).isEqualTo(404);
  }

  @Test
  void aBrowserShowsKeysAndEntitiesAsTextWhateverTheyAre() throws Exception {
    post("/v1/data/visits", "{'type':'gcounter','op':'increment','by':41}");
    post(
        "/v1/data/%3Cb%3Ebold%2F%3F%23+%20%25",
        "{'type':'orset','op':'add','element':'<script>alert(1)</script>'}");
    post("/v1/entities/cart/%3Cb%3Ebasket", "{'command':'add','item':'<b>tea'}");

    ConsolePage page = console("#/data");
    page.see("#list", "visits gcounter 41");
    page.see("#list", "<b>bold/?#+ % orset [\"<script>alert(1)</script>\"]");
    page.focus("visits");
    post("/v1/data/before-visits", "{'type':'gcounter','op':'increment'}");
    post("/v1/data/visits", "{'type':'gcounter','op':'increment'}");
    page.see("#list", "visits gcounter 42");
    assertThat(page.texts(":focus")).containsExactly("visits");
    page.press("<b>bold/?#+ %");
    page.seeOnAllNodes("value [\"<script>alert(1)</script>\"]");

    page.type("[name=q]", "<b>b");
    page.key("Enter");
    page.see("main", "Entities of type cart <b>basket");
    page.see("main", "<b>bold");
    page.checkAccessibility();
    page.press("<b>basket");
    page.seeOnAllNodes("<b>tea 1");
    page.see(".diagram", "added <b>tea, 1 node-1:1, applied");
    post("/v1/entities/cart/%3Cb%3Ebasket", "{'command':'checkout'}");
    page.see(".event-details h3", "node-1:2");
    assertThat(page.texts("main b, main script, [role=alert]")).isEmpty();
  }

  @Test
  void theHistoryShowsTheStateAfterTheChosenEvent() throws Exception {
    post("/v1/entities/counter/audited", "{'command':'increment','by':40}");
    post("/v1/entities/counter/audited", "{'command':'increment','by':2}");

    ConsolePage page = console("#/?type=counter&id=audited&event=node-1:1");
    page.press("State after node-1:1");
    page.see(".past-state", "value 40");
    page.checkAccessibility();
    page.go("#/?type=counter&id=audited&event=node-1:2&at=node-2");
    page.see(".past-state", "State after node-1:2 value 42");
  }

  @Test
  void theSearchFormFindsEntitiesByAnIndexAndShowsThemAsText() throws Exception {
    String note =
        "{'id':'<i>%s','body':{'command':'patch','fields':{'author':'<b>ada','year':%s,'text':'%s'}}}";
    List<String> notes = new ArrayList<>();
    for (int year = 1900; year < 2005; year++) {
      notes.add(note.formatted(year, year, "w".repeat(300)));
    }
    post("/v1/entities/note", "{'commands':[" + String.join(",", notes) + "]}");

    ConsolePage page = console("#/data?type=note");
    page.type("#find [name=v1]", "1950");
    page.key("Enter");
    page.see("[role=alert]", "Enter a value for “fields.author” too");

    page.each("#find [name=v1]", "(it.value = '', it.dispatchEvent(new Event('input')))");
    page.type("#find [name=v0]", "<b>ada");
    page.see("#find", "From (fields.year)");
    page.press("Find");
    page.see("#list", "105 matches");
    page.press("Next page");
    page.see("#list tbody tr:first-child", "<i>2000");

    page.type("#find [name=from]", "1950");
    page.type("#find [name=to]", "1952");
    page.key("Enter");
    page.see("#list", "3 matches");
    page.see("#list tbody tr:first-child", "<i>1950 <b>ada www");
    assertThat(page.texts("#list tbody a")).containsExactly("<i>1950", "<i>1951", "<i>1952");
    assertThat(page.each(":focus", "it.name")).containsExactly("to");
    assertThat(page.texts("main b, main i, [role=alert]")).isEmpty();
    page.checkAccessibility();

    page.go("#/data?type=note&index=by-author&v0=%3Cb%3Eada&to=1901&order=desc");
    page.see("#list", "2 matches");
    assertThat(page.texts("#list tbody a")).containsExactly("<i>1901", "<i>1900");
    assertThat(page.each("#find input", "it.value")).containsExactly("<b>ada", "", "", "1901");
    page.each(
        "#find [name=group]", "(it.selectedIndex = 3, it.dispatchEvent(new Event('change')))");
    page.press("Find");
    page.see("#list tbody tr", "<b>ada 1900 1 1900 1900 1900");
    page.go("#/data?type=note&index=by-author&v0=%3Cb%3Eada&group=1");
    page.see("#list tbody tr", "<b>ada 105 204960 1900 2004");
    assertThat(page.texts("main b, [role=alert]")).isEmpty();
    page.checkAccessibility();
    page.saveScreenshots("aggregates");

    page.go("#/data?type=note&index=words");
    page.type("#find [name=search]", "ADA \"195");
    page.each("#find [name=match]", "(it.value = 'prefix', it.dispatchEvent(new Event('change')))");
    page.key("Enter");
    page.see("#list", "10 matches");
    assertThat(page.texts("#list tbody a")).allMatch(id -> id.startsWith("<i>195"));
    page.checkAccessibility();
    page.saveScreenshots("search");
    page.press("Show all");
    page.see("#list", "Entities of type note");
  }

  @Test
  void numbersAreWrittenAndShownWithAllTheirDigits() throws Exception {
    String large = "1000000000000000000000000000001";
    for (String subject : List.of("type=pncounter&key=large", "type=counter&id=large")) {
      ConsolePage page = console("#/show?" + subject);
      page.type("[name='field.by']", "many");
      page.press("Write to node-2");
      page.see("[role=alert]", "Expected: integer");
      page.type("[name='field.by']", large);
      page.press("Write to node-2");
      page.seeOnAllNodes("value " + large);
    }
    console("#/?type=counter&id=large").see(".event-details", large);
    assertThat(get("/v1/entities/counter/large").body()).contains(large, "{\"node-2\":1}");
  }

  @Test
  void aCommandCanBeWrittenAsJson() throws Exception {
    ConsolePage page = console("#/show?type=cart&id=json");
    page.see(".composer", "raw JSON");
    page.each(".composer select", "(it.value = 'raw JSON', it.dispatchEvent(new Event('change')))");
    page.type("[name='field.body']", "{\"command\": \"add\", \"item\": \"jam\"}");
    page.press("Write to node-3");
    page.seeOnAllNodes("jam 1");
  }

  @Test
  void theTourLeadsThroughACutToAgreement() throws Exception {
    ConsolePage page = console("#/");
    page.press("Take the two-minute tour");
    page.press("Add 2 tea on node-1");
    page.seeOnAllNodes("tea 2");
    assertThat(page.texts("#copies td")).containsExactlyInAnyOrder("2", "false");
    page.press("Isolate node-3");
    page.press("Remove the tea on node-3");
    page.press("Add 5 tea on node-1");
    page.see("#copies .differs", "tea 7 7 absent");
    page.see("#copies thead", "node-2 2 events, tentative node-3 differs");
    page.see(".verdict", "The nodes differ");
    page.see("#map", "behind");
    page.see(".diagram", "node-1:2, applied, tentative");
    page.see(":focus", "Heal the network");
    page.checkAccessibility();
    page.press("Heal the network");
    page.press("Show me why");
    page.seeOnAllNodes("tea 5");
    page.see(".verdict", "All nodes agree");
    page.see(
        ".event-details",
        "Causal history node-1:1 added tea, 2 Concurrent with node-1:2 added tea, 5");
    assertThat(DrawnHistory.arrows(page))
        .containsExactlyInAnyOrder("node-1:1>node-3:1", "node-1:1>node-1:2");
    assertThat(page.texts(".span")).containsExactly("concurrent");
    page.press("Finish");
    page.see(".headline", "3 nodes, no issues");
    assertThat(page.texts("#tour")).isEmpty();
  }

  @Test
  void aPersonCutsHealsAndDecidesByButtons() throws Exception {
    post("/v1/entities/cart/both", "{'command':'add','item':'tea'}");
    ConsolePage page = console("#/?type=cart&id=both");
    page.seeOnAllNodes("tea 1");
    for (String link : List.of("node-1 and node-2", "node-2 and node-3")) {
      page.press("Cut link between " + link);
      page.see(":focus", "Heal link");
    }
    post("/v1/entities/cart/both", "{'command':'checkout'}");
    post(url(2), "/v1/entities/cart/both", "{'command':'add','item':'milk'}");
    page.press("Heal link between node-2 and node-3");
    page.see(":focus", "Cut link");

    page.go("#/health");
    page.see("#findings", "The link between node-1 and node-2 is cut");
    page.see("#findings", "1 entity needs a decision");
    page.checkAccessibility();
    page.go("#/");
    page.press("Heal all");
    page.go("#/conflicts");
    page.press("cart both");
    page.see(
        "[data-side='node-2:1']",
        "Causal history node-1:1 added tea, 1 Concurrent with node-1:2 checkedOut");
    assertThat(page.texts("#conflict .notice")).singleElement().asString().doesNotContain("~");
    page.press("Show as a table");
    page.checkAccessibility();
    page.press("Keep “added milk, 1”");
    page.see(":focus", "Your decision is recorded in the history");
    page.seeOnAllNodes("checkedOut false");
    console("#/conflicts").see("#list", "No open conflicts");
    assertThat(get("/v1/conflicts").body()).contains("\"conflicts\":[]");
  }

  @Test
  void anOfflineDevicesWritesFollowEachOtherAndAreConcurrentWithTheNodes() throws Exception {
    String add = "{'command':'add','item':'tea'}";
    post("/v1/entities/cart/offline", add);
    Phone till = new Phone("till-7");
    var first = till.item("cart", "offline", add, "");
    till.write(PEERS.get(0).http(), first, till.item("cart", "offline", add, "", first));

    ConsolePage page = console("#/show?type=cart&id=offline");
    page.see(".event-details", "Causal history node-1:2 added tea, 1 Concurrent with node-1:1");
    assertThat(DrawnHistory.arrows(page)).containsExactly("node-1:2>node-1:3");
    page.press("Devices");
    page.see("#list", "till-7 test");
    page.see("#list", "online node-1");
    page.type("[name=q]", "till");
    page.key("Enter");
    page.see("[id^=hits]", "till-7");
  }

  @Test
  void theDiagramIsTheHistoryOfTheApi() throws Exception {
    compareDiagram(400);
  }

  @Test
  @Tag("full")
  void twentyThousandEventsAreDrawnAsTheApiHasThem() throws Exception {
    compareDiagram(20_000);
  }

  private static void compareDiagram(int total) throws Exception {
    String id = "long-" + total;
    DrawnHistory history = new DrawnHistory(List.of(url(1), url(2), url(3)), id);
    history.write(total);
    ConsolePage page = console("#/show?type=counter&id=" + id);
    history.assertDrawn(page, total - 50);
    page.press("Older");
    history.assertDrawn(page, total - 100);
    page.type("[name=position]", String.valueOf(total / 2));
    page.press("Go");
    history.assertDrawn(page, total / 2 - 50);
    page.press("Oldest");
    List<String> dots = history.assertDrawn(page, 0);
    page.evaluate("document.querySelector('.dot[tabindex=\"0\"]').focus()");
    page.key("ArrowLeft");
    page.see(".event-details", dots.get(48) + " applied");
    page.press("Newest");
    history.assertDrawn(page, total - 50);
  }

  @Test
  void thePageOutlivesARestartOfItsNode() throws Exception {
    ConsolePage page = console("#/?type=counter&id=restart");
    page.see(".verdict", "All nodes agree");
    page.type("[name='field.by']", "7");
    NODES.get(0).stop();
    try {
      page.see("[role=alert]", "node-1, which serves this page, is unavailable");
      assertThat(get(url(2) + "/v1/nodes/node-1/status").body())
          .contains("node-1 is unreachable from node-2");
      post(url(2), "/v1/entities/counter/restart", "{'command':'increment'}");
    } finally {
      NODES.set(0, ConvergeNode.start(config(PEERS.get(0)), INDEXES));
      awaitActive();
    }
    page.seeOnAllNodes("value 1");
    page.key("Enter"); // The field still has its text and the focus.
    page.seeOnAllNodes("value 8");
    page.see(".range", "2 events");
    assertThat(page.texts("[role=alert]")).isEmpty();
    assertThat(page.takeErrors())
        .isNotEmpty()
        .allMatch(error -> error.contains("Failed to load resource"));
  }
}
