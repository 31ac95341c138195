package dev.converge.node.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The conversion of responses for {@code numbers=text}. */
class NumberConversionTest {
  private static final int ROWS = 400_000;

  private static void assertConverts(String json, String expected) {
    assertThat(converted(json.replace('\'', '"'))).isEqualTo(expected.replace('\'', '"'));
  }

  @Test
  void onlyNumbersInUserDataBecomeText() {
    assertConverts(
        "{'count':2,'items':[{'value':-7,'n':1},{'state':{'value':[1,{'a':2}],'b':3},'n':4}]}",
        "{'count':2,'items':[{'value':'-7','n':1},"
            + "{'state':{'value':['1',{'a':'2'}],'b':'3'},'n':4}]}");
    assertConverts(
        "{'event':{},'n':1,'value':null,'m':[2],'kind':'value','k':3}",
        "{'event':{},'n':1,'value':null,'m':[2],'kind':'value','k':3}");
  }

  @Test
  void numbersKeepTheirPrecisionAndScaleInPlainNotation() {
    assertConverts(
        "{'value':[9007199254740993,1.50,1.2E3,1.0E-7,1E+60,-0.0]}",
        "{'value':['9007199254740993','1.50','1200','0.00000010','1E+60','0.0']}");
  }

  @Test
  void stringsAreUnchanged() {
    String text = "ü \\\\ \\' 12, " + Character.toString(0x1F600);
    assertConverts(
        "{'state':{'%s':'%s','n':1}}".formatted(text, text),
        "{'state':{'%s':'%s','n':'1'}}".formatted(text, text));
  }

  @Test
  void theLimitsOfRequestsDoNotApply() {
    String nested = "{'state':" + "[".repeat(100) + "%s" + "]".repeat(100) + "}";
    String number = "9".repeat(1_500);
    assertConverts(nested.formatted(number), nested.formatted("'" + number + "'"));
  }

  @Test
  @Timeout(120)
  void aFullPageOfSmallValuesNeedsLittleHeap() throws Exception {
    Process child =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xmx64m",
                "-cp",
                System.getProperty("java.class.path"),
                DensePage.class.getName())
            .redirectErrorStream(true)
            .start();
    String output = new String(child.getInputStream().readAllBytes(), UTF_8);
    assertThat(child.waitFor()).as(output).isZero();
  }

  /** Converts 4 MB of JSON, whose tree would take more than 100 MB. */
  static final class DensePage {
    public static void main(String[] args) {
      String converted = converted("{\"state\":[" + "{\"n\":[1]},".repeat(ROWS) + "null]}");
      if (!converted.equals("{\"state\":[" + "{\"n\":[\"1\"]},".repeat(ROWS) + "null]}")) {
        throw new AssertionError("the page was not converted");
      }
    }
  }

  private static String converted(String json) {
    return new String(
        NumbersAsText.converted(json.getBytes(StandardCharsets.UTF_8)), StandardCharsets.UTF_8);
  }
}
