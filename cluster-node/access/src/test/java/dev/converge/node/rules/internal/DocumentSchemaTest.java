package dev.converge.node.rules.internal;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.sun.net.httpserver.HttpServer;
import dev.converge.node.entity.SealedFields;
import dev.converge.node.json.Json;
import dev.converge.node.security.access.InvalidDocumentException.Violation;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DocumentSchemaTest {
  private final DocumentSchema job =
      compile(
          """
          { '$schema': 'https://json-schema.org/draft/2020-12/schema',
            'required': ['title'], 'additionalProperties': false,
            'properties': {
              'title': { 'type': 'string' },
              'due': { 'type': 'string', 'format': 'date' },
              'pin': { 'type': 'integer' },
              'lines': { 'maxItems': 2, 'items': { '$ref': '#/$defs/line' } } },
            '$defs': { 'line': { 'properties': { 'n': { 'maximum': 9 } } } } }
          """);

  DocumentSchemaTest() throws RuleException {}

  private static DocumentSchema compile(String text) throws RuleException {
    return DocumentSchema.compile(text.replace('\'', '"'), new SealedFields(Set.of("pin")));
  }

  private static JsonNode json(String text) {
    return Json.read(text.replace('\'', '"').getBytes(UTF_8));
  }

  private static List<String> paths(DocumentSchema schema, @Nullable String old, String doc) {
    return violated(schema, old == null ? null : json(old), json(doc));
  }

  static List<String> violated(DocumentSchema schema, @Nullable JsonNode old, JsonNode doc) {
    List<String> changed =
        Content.live(doc).changedSince(Content.live(old == null ? Content.EMPTY : old));
    return schema.violations(old, doc, changed).stream().map(Violation::path).toList();
  }

  @Test
  void errorsHaveThePathOfTheirValue() {
    assertThat(paths(job, null, "{'title':'a','due':'2027-01-31','lines':[{'n':9}]}")).isEmpty();
    assertThat(paths(job, null, "{'due':'soon','a/b':1,'lines':[{},{'n':10}]}"))
        .containsExactlyInAnyOrder("/title", "/due", "/a~1b", "/lines/1/n");
  }

  @Test
  void anOldErrorCountsOnlyIfTheWriteChangesItsValue() {
    String old = "{'due':'soon','legacy':1}";

    assertThat(paths(job, old, "{'due':'soon','legacy':1,'lines':[]}")).isEmpty();
    assertThat(paths(job, old, "{'due':'soon'}")).isEmpty();
    assertThat(paths(job, old, "{'due':'later','legacy':2}"))
        .containsExactlyInAnyOrder("/due", "/legacy");
    assertThat(paths(job, "{'title':'a'}", "{}")).containsExactly("/title");
  }

  @Test
  void aListThatAMergeMadeTooLongCanBeEditedButNotExtended() {
    String old = "{'title':'a','lines':[{},{},{}]}";

    assertThat(paths(job, old, "{'title':'a','lines':[{},{'n':1},{}]}")).isEmpty();
    assertThat(paths(job, old, "{'title':'a','lines':[{},{'n':10},{}]}"))
        .containsExactly("/lines/1/n");
    assertThat(paths(job, old, "{'title':'a','lines':[{},{},{},{}]}")).containsExactly("/lines");
  }

  @Test
  void aSealedFieldIsCheckedOnlyForPresence() throws Exception {
    DocumentSchema secret = compile("{'required':['pin'],'properties':{'pin':{'type':'integer'}}}");

    assertThat(paths(secret, null, "{'pin':'ciphertext'}")).isEmpty();
    assertThat(paths(secret, null, "{}")).containsExactly("/pin");
  }

  @Test
  void theNumberOfErrorsIsLimited() {
    assertThat(paths(job, null, "{'lines':[" + "{'n':10},".repeat(99) + "{}]}"))
        .hasSize(DocumentSchema.MAX_VIOLATIONS);
  }

  @Test
  @Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
  void aPatternDoesNotBacktrack() throws Exception {
    DocumentSchema slow = compile("{'properties':{'a':{'pattern':'^(.*a){30}$'}}}");

    assertThat(paths(slow, null, "{'a':'" + "a".repeat(100) + "!'}")).containsExactly("/a");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          {                                             | is not JSON
          []                                            | must be a JSON object
          {'required':'title'}                          | is not a valid JSON Schema: /required
          {'properties':{'a':{'pattern':'(?=a)'}}}      | RE2
          {'properties':{'a':{'$ref':'#/$defs/none'}}}  | $ref
          {'$ref':'#'}                                  | leads back to itself
          """)
  void anInvalidSchemaIsRejectedWhenItIsCompiled(String schema, String message) {
    assertThatThrownBy(() -> compile(schema))
        .isInstanceOf(RuleException.class)
        .hasMessageContaining(message);
  }

  @Test
  void aReferenceIsNeverFetched(@TempDir Path directory) throws Exception {
    AtomicInteger requests = new AtomicInteger();
    HttpServer server =
        HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext(
        "/",
        exchange -> {
          requests.incrementAndGet();
          exchange.close();
        });
    server.start();
    try {
      String url = "http://127.0.0.1:" + server.getAddress().getPort() + "/a.json";
      String file = Files.writeString(directory.resolve("a.json"), "{}").toUri().toString();
      for (String target : List.of(url, file)) {
        assertThatThrownBy(() -> compile("{'properties':{'a':{'$ref':'" + target + "'}}}"))
            .hasMessageContaining("each $ref must point into the schema");
      }
      assertThatThrownBy(() -> compile("{'$schema':'" + url + "'}"))
          .isInstanceOf(RuleException.class);
      assertThat(requests).hasValue(0);
    } finally {
      server.stop(0);
    }
  }
}
