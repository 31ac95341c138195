package dev.converge.node.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class ScriptsTest {
  @Test
  void comments_and_layout_go_and_tokens_stay_apart() {
    String script =
        """
        /** A comment's quote. */
        const sum = (/** @type {number} */ a, b) => a + +b - -1 / 2; // another's
        function list() {
          return [
            sum(1, 2),
          ];
        }
        """;
    assertThat(Scripts.compact(script))
        .isEqualTo("const sum=(a,b)=>a+ +b- -1/2;\nfunction list(){return[sum(1,2)]}");
  }

  @Test
  void literals_stay_as_they_are() {
    String literals =
        "['a, // b\\' ;}',\"it's /* */\",/[/' ]\\/ , }/g,`${a ? `x , ${b}` : ' '} ; $ }`]";
    assertThat(Scripts.compact(literals)).isEqualTo(literals);
  }

  @Test
  void the_entry_has_its_imports_and_optional_modules_import_from_it() {
    assertThat(served("index.js")).contains("export class Machine").doesNotContain("from'./");
    assertThat(served("sealed.js"))
        .contains("from'./index.js'", "from'./keyring.js'")
        .doesNotContain("json.js");
    assertThat(ClientModules.read("missing.js")).isEmpty();
  }

  private static String served(String name) {
    return new String(ClientModules.read(name).orElseThrow(), UTF_8);
  }
}
