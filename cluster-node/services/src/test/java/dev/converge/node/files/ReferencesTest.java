package dev.converge.node.files;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.converge.node.json.Json;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ReferencesTest {
  private static final String HASH = "a".repeat(64);

  private static JsonNode json(String text) {
    return Json.read(text.replace('\'', '"').replace("HASH", HASH).getBytes(UTF_8));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"{'rooms':[{'photo':{'$file':'HASH','size':7}}]}", "{'$file:HASH:7':'sealed'}"})
  void aReferenceIsAnObjectOrAFieldName(String state) {
    assertThat(References.inState(json(state))).isEqualTo(Map.of(HASH, 7L));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "{'$file':'../HASH','size':7}",
        "{'$file':'HASH'}",
        "{'$file':'HASH','size':-1}",
        "{'$file':'HASH','size':'7'}",
        "{'$file':'HASH','size':7.5}",
        "{'$file':'HASH','size':99999999999999999999}",
        "{'$file:HASH:7':null}",
        "{'note':'$file:HASH:7'}"
      })
  void anythingElseIsData(String state) {
    assertThat(References.inState(json(state))).isEmpty();
  }

  @Test
  void anEventCanNameTheFieldInAPath() {
    JsonNode event = json("{'edits':[{'op':'set','path':['$file:HASH:7'],'value':true}]}");
    assertThat(References.inEvents(List.of(event))).isEqualTo(Map.of(HASH, 7L));
  }
}
