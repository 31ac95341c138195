package dev.converge.node.console;

import static dev.converge.node.RuledNode.OPERATOR;
import static org.assertj.core.api.Assertions.assertThat;

import dev.converge.node.RuledNode;
import dev.converge.node.access.SharingTest;
import dev.converge.node.security.access.Token;
import java.net.URI;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The console with an application's documents and users, in a browser. */
@Tag("integration")
class ConsoleDocumentsTest {
  private static final String HELLO =
      "[{'frame':'hello','protocol':[1,1],'device':'%s','run':'r1','now':0,'can':['groups'],"
          + "'want':[{'type':'job','prefix':''}]}]";

  @TempDir static Path folder;
  private static RuledNode node;
  private static @Nullable ConsolePage opened;

  @BeforeAll
  static void start() throws Exception {
    node = new RuledNode(folder, SharingTest.settings());
    List<String> jobs = new ArrayList<>();
    for (int i = 0; i < 30; i++) {
      jobs.add(
          String.format(
              Locale.ROOT,
              "{'id':'job-%1$02d','body':{'command':'patch','fields':{'assignee':'u%1$02d','city':'Oslo',"
                  + "'due':'soon','price':100,'rank':%1$d,'site':'%2$s','state':'open','team':'a',"
                  + "'title':'<b>Pump %1$02d'}}}",
              i,
              "w".repeat(300)));
    }
    node.post(OPERATOR, "/v1/entities/job", "{'commands':[" + String.join(",", jobs) + "]}");
  }

  @AfterEach
  void theBrowserHasLoggedNoError() {
    if (opened != null) {
      assertThat(opened.takeErrors()).allMatch(error -> error.contains("status of 401"));
    }
  }

  @AfterAll
  static void stop() {
    if (opened != null) {
      opened.close();
    }
    node.close();
  }

  private static ConsolePage console(String view) throws Exception {
    ConsolePage page = opened;
    if (page == null) {
      URI url = node.send(OPERATOR, "GET", "/v1/status", "").uri();
      page = ConsolePage.open(folder, url);
      opened = page;
      page.type("#token", OPERATOR);
      page.press("Sign in");
      page.see("#name", "ops (operate)");
    }
    page.go(view);
    return page;
  }

  @Test
  void documentsAreATableWithFieldsAFilterAndCounts() throws Exception {
    ConsolePage page = console("#/data?type=job");
    page.see("main .tabs [aria-current=page]", "job 30");
    page.see("#list tbody tr:first-child", "job-00 <b>Pump 00 open u00 Oslo soon 100");
    assertThat(page.texts("#list th"))
        .containsExactly("ID", "title", "state", "assignee", "city", "due", "price");
    page.see("#list tbody tr:last-child", "job-24");
    page.see("#list", "Open an entity to see rank, site and team");
    page.checkAccessibility();
    // A node that stalls for a second ends a page early, and the next one then starts earlier.
    page.pressWhileShown("Next page", "#list tbody tr:last-child", "job-24");
    page.see("#list tbody tr:first-child", "job-25");
    page.press("First page");
    page.see("#list tbody tr:first-child", "job-00");

    page.type("[name=filter]", "oslo U28");
    page.see("#list", "1 match among 30 entities");
    assertThat(page.texts("#list tbody a")).containsExactly("job-28");
    assertThat(page.each(":focus", "it.name")).containsExactly("filter");
    assertThat(page.texts("main b, [role=alert]")).isEmpty();
  }

  @Test
  void anEntityShowsWhoCanReadItAndWhy() throws Exception {
    node.put(OPERATOR, "board/roadmap", "'owner':'ann','public':true");
    node.put(
        OPERATOR, "invitation/i1", "'board':'roadmap','email':'b@example.com','user':'<b>bob'");
    node.post(
        OPERATOR,
        "/v1/entities/list/roadmap",
        "{'command':'splice','index':0,'elements':[1],'author':'a'}");

    ConsolePage page = console("#/show?type=list&id=roadmap");
    page.see("#readers", "It has the readers of board roadmap.");
    page.see("#readers tbody", "<b>bob, granted by invitation i1 ann, granted by board roadmap");
    page.see("#readers tbody", "public Anyone with the link");
    page.checkAccessibility();
    page.evaluate("document.querySelector('#readers').scrollIntoView()");
    page.saveScreenshots("readers");
    page.press("invitation i1");
    page.see("#readers tbody", "The user <b>bob");
    assertThat(page.texts("main b")).isEmpty();
    node.put(OPERATOR, "invitation/i1", "'user':null");
    page.see("#readers tbody", "Whoever signs in with the verified address b@example.com");
  }

  @Test
  void aDocumentShowsAllItsFieldsWithItsTitleFirst() throws Exception {
    ConsolePage page = console("#/show?type=job&id=job-07");
    page.see("#copies tbody", "title \"<b>Pump 07\" state \"open\" assignee \"u07\"");
    assertThat(page.texts("#copies tbody th")).hasSize(9).noneMatch(name -> name.contains("›"));
    page.checkAccessibility();
  }

  @Test
  void aTableShortensRandomIdsLinksToFilesAndStartsOnTheFirstScreenOfAPhone() throws Exception {
    String id = "3f2a9c1e-7b4d-4e0a-9c55-0d1e2f3a4b5c";
    String hash = HexFormat.of().formatHex(Token.hash("scan"));
    node.put(
        OPERATOR,
        "report/" + id,
        "'team':'a','scans':[{'$file':'%s','size':4,'name':'<b>a.txt'}]".formatted(hash));
    String file = "/v1/entities/report/" + id + "/files/" + hash;
    node.send(OPERATOR, "PUT", file, "scan", "Upload-Offset", "0");

    ConsolePage page = console("#/data?type=report&prefix=3f");
    page.see("#list tbody tr", "3f2a9c1e… a <b>a.txt");
    assertThat(page.each("#list tbody a", "it.title")).first().isEqualTo(id);
    page.go("#/show?type=report&id=" + id);
    page.see("#copies a[download]", "<b>a.txt (4 bytes)");
    assertThat(page.each("#copies a[download]", "it.pathname")).containsExactly(file);
    assertThat(page.texts("main b")).isEmpty();
    page.checkAccessibility();

    page.go("#/data?type=job");
    page.see("#list tbody tr:first-child", "job-00");
    page.see("#find", "Find by index");
    assertThat(
            page.onPhone(
                "#list tbody tr:first-child",
                "String(it.getBoundingClientRect().bottom + scrollY < 667)"))
        .containsExactly("true");
  }

  @Test
  void anEventIsSummarizedByTheFieldsThatItWrites() throws Exception {
    node.put(OPERATOR, "report/summarized", "'price':200,'team':'a'");
    node.put(OPERATOR, "report/summarized", "'done':false");
    ConsolePage page = console("#/show?type=report&id=summarized");
    page.see(".diagram", "done: false");
    assertThat(page.each("#history tbody td:nth-child(2)", "it.textContent"))
        .containsExactly("patched done: false", "patched price: 200, team: a");
  }

  @Test
  void aConflictMarksTheValuesThatDifferAndNamesThemOnItsButtons() throws Exception {
    node.conflict("r1", "a");
    ConsolePage page = console("#/show?type=report&id=r1");
    page.focus("Keep “first of r1”");
    assertThat(page.texts(".side .differs"))
        .containsExactlyInAnyOrder("title \"first of r1\"", "title \"second\"");
    page.checkAccessibility();
    page.press("Take “second”");
    page.see(":focus", "Your decision is recorded");
    page.see("#copies", "title \"second\"");
  }

  @Test
  void devicesAreFoundByUserAndRevokedAfterAQuestion() throws Exception {
    node.post(node.member("ann", "a", "write"), "/v1/sync", HELLO.formatted("phone-1"));
    node.post(node.member("bob", "a", "write"), "/v1/sync", HELLO.formatted("phone-2"));
    ConsolePage page = console("#/search?q=bob");
    page.see("[id^=hits]", "Devices of this user");
    assertThat(page.texts(".devices strong")).containsExactly("phone-2");

    page.go("#/devices");
    page.see("#list tbody tr:first-child", "ann");
    page.type("[name=user]", "bob");
    page.see("#list tbody tr:only-child", "phone-2");
    page.press("Revoke phone-2");
    page.press("Cancel revoking phone-2");
    page.press("Revoke phone-2");
    page.see("#list", "The token of bob stays valid");
    page.checkAccessibility();
    assertThat(isRevoked("phone-2")).isFalse();
    page.press("Revoke now");
    page.see(":focus", "Revoked");
    assertThat(isRevoked("phone-2")).isTrue();
    assertThat(isRevoked("phone-1")).isFalse();
  }

  private static boolean isRevoked(String device) throws Exception {
    return node.get(OPERATOR, "/v1/devices/" + device).path("revoked").asBoolean();
  }

  @Test
  void theFirstPageHasCountsRecentWritesAndALinkToTheNotes() throws Exception {
    ConsolePage page = console("#/");
    page.see("#counts", "30 job");
    page.see("#recent", "since you opened this page");
    node.put(OPERATOR, "report/recent", "'team':'a','title':'<b>new'");
    page.see("#recent", "report recent patched title: <b>new, team: a");
    assertThat(page.texts("#copies, main b")).isEmpty();
    assertThat(page.texts(".topbar a[href='/notes/']")).containsExactly("Notes demo");
    page.checkAccessibility();
    page.press("30 job");
    page.see("#list", "Entities of type job");
  }
}
