package dev.converge.node.access;

import static dev.converge.node.RuledNode.OPERATOR;
import static dev.converge.node.RuledNode.json;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import dev.converge.edge.client.EdgeClient;
import dev.converge.edge.client.EdgeConfig;
import dev.converge.edge.client.EdgeDocument;
import dev.converge.edge.client.Query;
import dev.converge.edge.client.RefusedException;
import dev.converge.edge.protocol.Frame;
import dev.converge.edge.protocol.Verdict;
import dev.converge.edge.protocol.internal.Decision;
import dev.converge.edge.protocol.internal.WriteItem;
import dev.converge.node.RuledNode;
import dev.converge.node.http.StreamMessages;
import dev.converge.node.json.Json;
import dev.converge.node.security.access.Token;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** Files and conflicts are visible only to the present readers of their entity. */
@Tag("integration")
@Tag("any-partitions")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class HiddenDataUnderRulesTest {
  private static final String PHOTO = "the bytes of a photo";
  private static final String HASH = HexFormat.of().formatHex(Token.hash(PHOTO));
  private static final String REFERENCE =
      "'photo':{'$file':'%s','size':%s}".formatted(HASH, PHOTO.getBytes(UTF_8).length);

  private static final String DELETE = "{'command':'delete'}";
  private static final String BOARDS =
      """
      converge.documents.board { resolver = field-merge, on-create-create = first-wins }
      converge.access.board {
        readers = "['team:' + id]"
        grants = "{doc.owner: ['team:' + id, 'owner:' + id]}"
        create = "doc.owner == user.id"
        delete = "'owner:' + id in user.groups"
        history = "true"
      }
      converge.files.max-size = 1 KiB
      converge.access.member.delete = "'owner:' + old.team in user.groups"
      """;

  private RuledNode node;

  @BeforeAll
  void start(@TempDir Path folder) throws Exception {
    node = new RuledNode(folder, BOARDS);
  }

  @AfterAll
  void stop() {
    node.close();
  }

  private HttpResponse<String> upload(String token, String job, int from, int to) throws Exception {
    String offset = Integer.toString(from);
    return node.send(token, "PATCH", file(job), PHOTO.substring(from, to), "Upload-Offset", offset);
  }

  private HttpResponse<String> download(String token, String job) throws Exception {
    return node.send(token, "GET", file(job), "");
  }

  private static String file(String job) {
    return "/v1/entities/job/" + job + "/files/" + HASH;
  }

  private static void assertProblem(HttpResponse<String> response, int status, String name) {
    assertThat(response.statusCode()).as(response.body()).isEqualTo(status);
    assertThat(json(response).path("type").asText()).isEqualTo("/problems/" + name);
  }

  private void remove(String user) throws Exception {
    node.post(OPERATOR, "/v1/entities/member/" + user, "{'command':'delete'}");
  }

  @Test
  void aFileFollowsItsJobToAnotherTeam() throws Exception {
    String ann = node.member("ann", "first", "write");
    String bob = node.member("bob", "second", "read");
    node.put(ann, "job/moving", "'team':'first'," + REFERENCE);
    assertThat(json(upload(ann, "moving", 0, PHOTO.length())).path("complete").asBoolean())
        .isTrue();
    assertThat(download(ann, "moving").body()).isEqualTo(PHOTO);
    assertProblem(download(bob, "moving"), 404, "not-found");

    node.put(OPERATOR, "job/moving", "'team':'second'");
    assertProblem(download(ann, "moving"), 404, "not-found");
    assertThat(download(bob, "moving").body()).isEqualTo(PHOTO);
    assertProblem(upload(bob, "moving", 0, PHOTO.length()), 403, "forbidden");
  }

  @Test
  void theAuthorOfAReferenceDeliversItsFileAfterLosingAccess() throws Exception {
    String gil = node.member("gil", "leaving", "write");
    String hub = node.member("hub", "leaving", "write");
    node.put(hub, "job/leaving", "'team':'leaving'");
    node.put(gil, "job/leaving", REFERENCE);
    remove("gil");
    remove("hub");

    assertProblem(upload(hub, "leaving", 0, PHOTO.length()), 404, "not-found");
    assertThat(json(upload(gil, "leaving", 0, 5)).path("offset").asInt()).isEqualTo(5);
    assertThat(json(upload(gil, "leaving", 5, PHOTO.length())).path("safe").asBoolean()).isTrue();
    assertThat(download(OPERATOR, "leaving").body()).isEqualTo(PHOTO);
    assertProblem(download(gil, "leaving"), 404, "not-found");
  }

  @Test
  void onlyAUserWhoMayDeleteABoardRecreatesItOrReadsItsHistory() throws Exception {
    String owner = node.member("ola", "nowhere", "write");
    String viewer = node.member("vic", "plans", "write");
    String board = "/v1/entities/board/plans";
    node.put(owner, "board/plans", "'owner':'ola'");
    node.get(viewer, board + "/history");
    node.post(owner, board, DELETE);

    String takeOver = "{'command':'replace','fields':{'owner':'vic'}}";
    assertProblem(node.send(viewer, "POST", board, takeOver), 403, "forbidden");
    assertProblem(node.patch(viewer, "board/plans", "'owner':'vic'"), 403, "forbidden");
    assertProblem(node.send(viewer, "GET", board + "/history", ""), 403, "forbidden");
    assertThat(node.get(owner, "/v1/session").path("groups").toString()).doesNotContain("plans");

    node.put(owner, "board/plans", "'owner':'ola'");
    node.post(owner, "/v1/entities/member/vic", DELETE);
    assertProblem(node.send(viewer, "GET", board, ""), 404, "not-found");
  }

  @Test
  void theTextOfADeletedJobIsHiddenUntilTheJobIsRecreated() throws Exception {
    String user = node.member("historian", "noting", "write");
    String text = "/v1/entities/text/noted";
    node.put(user, "job/noted", "'team':'noting'," + REFERENCE);
    upload(user, "noted", 0, PHOTO.length());
    node.post(user, text, "{'command':'splice','index':0,'text':'secret','author':'a'}");
    RuledDevice before = device("before", user);
    before.awaitKeys("job|noted", "text|noted");

    try (StreamMessages changes = node.events(user, text + "/changes")) {
      changes.until("secret");
      node.post(user, "/v1/entities/job/noted", DELETE);
      for (String part : List.of("", "/history", "/conflicts", "/changes")) {
        assertProblem(node.send(user, "GET", text + part, ""), 404, "not-found");
      }
      assertThat(changes.until(StreamMessages.END)).contains("not-found");
    }
    assertProblem(download(user, "noted"), 404, "file-missing");
    assertThat(node.get(user, "/v1/entities/text?states=true").path("ids").size()).isZero();
    assertThat(node.get(user, "/v1/entities/text?count=true").path("count").asInt(-1)).isZero();
    before.awaitKeys("job|noted");

    // An exempt caller's event must not put the text back into the index.
    node.post(OPERATOR, text, "{'command':'splice','index':0,'text':'x','author':'b'}");
    RuledDevice after = device("after", user);
    assertThat(after.sync()).containsExactly("job|noted");
    for (String type : List.of("job", "text")) {
      assertThat(after.ask(new Frame.Presence(type, "noted", Json.object())))
          .isEqualTo(new Frame.Peers(type, "noted", List.of(), true));
    }
    after.ask(new Frame.Read(1, "text", "noted", false, null));
    assertThat(after.heard.toString()).doesNotContain("secret");

    node.put(user, "job/noted", "'team':'noting'");
    before.awaitKeys("job|noted", "text|noted");
  }

  private EdgeClient phone(Path folder, String token) {
    return EdgeClient.open(
        EdgeConfig.in(folder.toFile()).documents("job").gateway(node.address()).credential(token));
  }

  private void awaitFile(String job) {
    await().atMost(RuledNode.LIMIT).until(() -> download(OPERATOR, job).body().equals(PHOTO));
  }

  @Test
  void theJavaClientSuppliesCopiedFilesOrSaysWhyItCannot(@TempDir Path folder) throws Exception {
    String ida = node.member("ida", "copies", "write");
    node.put(OPERATOR, "job/source", "'team':'copies'," + REFERENCE);
    upload(OPERATOR, "source", 0, PHOTO.length());
    Map<String, Object> fields;
    try (EdgeClient phone = phone(folder, ida)) {
      phone.want("job", "");
      await().atMost(RuledNode.LIMIT).until(() -> phone.count(Query.of("job")) == 1);
      phone.pause();
      fields =
          Map.of(
              "team",
              "copies",
              "photo",
              phone.document("job", "source").view().value().at("/fields/photo"));
      phone.document("job", "downloaded").replace(fields);
    }
    try (EdgeClient phone = phone(folder, ida)) {
      phone.pause();
      assertThatThrownBy(
              () -> phone.document("job", "source").attach("scans", new byte[1_025], "image/png"))
          .isInstanceOfSatisfying(
              RefusedException.class, e -> assertThat(e.code()).isEqualTo("too-large"));
      phone.resume();
      awaitFile("downloaded");
      await().atMost(RuledNode.LIMIT).until(() -> phone.uploads().isEmpty());

      phone.pause();
      phone.document("job", "moved").replace(fields);
      phone.document("job", "source").delete();
      phone.document("job", "downloaded").delete();
      phone.resume();
      awaitFile("moved");

      phone.document("job", "moved").set("lost", Map.of("$file", "0".repeat(64), "size", 1));
      await()
          .atMost(RuledNode.LIMIT)
          .until(() -> phone.uploads().toString().contains("file-missing"));
      phone.dropUpload(phone.uploads().get(0));

      // The content follows the write that takes its author's access.
      phone.pause();
      EdgeDocument given = phone.document("job", "given");
      given.replace(Map.of("team", "copies"));
      given.attach("photos", PHOTO.getBytes(UTF_8), "image/png");
      given.set("team", "elsewhere");
      phone.resume();
      awaitFile("given");
      await().atMost(RuledNode.LIMIT).until(() -> phone.uploads().isEmpty());
    }
  }

  private RuledDevice device(String name, String token) throws Exception {
    RuledDevice.Route route =
        (body, headers) -> node.send(token, "POST", "/v1/sync", body, headers);
    RuledDevice device = new RuledDevice(name, route, "job", "text");
    device.hello();
    return device;
  }

  @Test
  void anUploadForAnotherAuthorStopsWhenItsUserIsRemovedAndResumesAfterAnInvitation()
      throws Exception {
    String cem = node.member("cem", "resuming", "write");
    node.put(OPERATOR, "job/resuming", "'team':'resuming'," + REFERENCE);
    assertThat(json(upload(cem, "resuming", 0, 5)).path("offset").asInt()).isEqualTo(5);

    remove("cem");
    HttpResponse<String> refused = upload(cem, "resuming", 5, PHOTO.length());
    assertProblem(refused, 404, "not-found");
    assertThat(refused.headers().firstValue("Upload-Offset")).isEmpty();
    assertProblem(download(OPERATOR, "resuming"), 404, "file-missing");

    node.put(OPERATOR, "member/cem-again", "'user':'cem','team':'resuming'");
    assertThat(upload(cem, "resuming", 5, PHOTO.length()).statusCode()).isEqualTo(200);
    assertThat(download(cem, "resuming").body()).isEqualTo(PHOTO);
  }

  @Test
  void aReferenceToTheHashOfAForeignFileGivesNoAccessToIt() throws Exception {
    node.put(OPERATOR, "job/original", "'team':'owners'," + REFERENCE);
    assertThat(upload(OPERATOR, "original", 0, PHOTO.length()).statusCode()).isEqualTo(200);

    String dan = node.member("dan", "copying", "write");
    node.put(dan, "job/copy", "'team':'copying'," + REFERENCE);
    assertProblem(download(dan, "copy"), 404, "file-missing");
    assertThat(json(upload(dan, "copy", 0, 0)).path("offset").asInt(-1)).isZero();
  }

  @Test
  void pagesOfConflictsSkipForeignOnesWithoutNamingThem() throws Exception {
    String eli = node.member("eli", "paging", "read");
    for (int i = 0; i < 5; i++) {
      node.conflict("page-" + i, i % 2 == 1 ? "paging" : "others");
    }
    List<String> listed = new ArrayList<>();
    JsonNode page = node.get(eli, "/v1/conflicts?limit=1");
    while (page.path("next").isTextual()) {
      listed.addAll(page.findValuesAsText("entity"));
      String next = page.path("next").asText();
      assertThat(next).isIn("report/page-1", "report/page-3");
      page = node.get(eli, "/v1/conflicts?limit=1&after=" + next);
    }
    listed.addAll(page.findValuesAsText("entity"));
    assertThat(listed).containsExactly("page-1", "page-3");

    remove("eli");
    assertThat(node.get(eli, "/v1/conflicts").path("conflicts").size()).isZero();
  }

  @Test
  void aRemovedUsersDeviceNeitherLearnsOfAConflictNorResolvesIt() throws Exception {
    String fay = node.member("fay", "disputing", "write");
    node.put(OPERATOR, "report/disputed", "'team':'disputing'");
    RuledDevice device =
        new RuledDevice(
            "phone",
            (body, headers) -> node.send(fay, "POST", "/v1/sync", body, headers),
            "report");
    device.hello();
    device.awaitKeys("report|disputed");
    node.put(OPERATOR, "report/disputed", "'title':'confidential'");
    WriteItem edit = device.patch("report", "disputed", "'title':'mine'");
    Verdict asReader = device.write(edit).get(0);
    assertThat(asReader.is()).isEqualTo(Verdict.Is.CONFLICT);
    String conflict = Objects.requireNonNull(asReader.conflict());

    remove("fay");
    device.hello();
    Verdict repeated = device.write(edit).get(0);
    assertThat(repeated.is()).isEqualTo(Verdict.Is.APPLIED);
    assertThat(repeated.conflict()).isNull();
    assertThat(repeated.why()).isNull();
    for (String choice : List.of("as-it-is", "nobody:1")) {
      String decision = Decision.of(conflict, Json.text(choice)).toString();
      Verdict verdict = device.write(device.item("report", "disputed", decision)).get(0);
      assertThat(verdict.rule()).as("%s", verdict).isEqualTo("not-allowed");
    }
    assertThat(device.heard.toString()).doesNotContain("confidential");
    JsonNode open = node.get(OPERATOR, "/v1/entities/report/disputed/conflicts");
    assertThat(open.path("conflicts").size()).isEqualTo(1);
  }
}
