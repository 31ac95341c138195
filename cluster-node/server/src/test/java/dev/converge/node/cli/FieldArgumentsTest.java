package dev.converge.node.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.converge.node.json.Json;
import org.junit.jupiter.api.Test;

class FieldArgumentsTest {
  /** Returns the fields as JSON with single quotes. */
  private static String parse(String... arguments) {
    ObjectNode fields = Json.object();
    for (String argument : arguments) {
      FieldArguments.add(fields, argument);
    }
    return fields.toString().replace('"', '\'');
  }

  private static void assertRejected(String cause, String... arguments) {
    assertThatThrownBy(() -> parse(arguments))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining(arguments[arguments.length - 1])
        .hasMessageContaining(cause);
  }

  @Test
  void aValueAfterAnEqualsSignStaysAString() {
    assertThat(parse("zip=01234", "empty=", "user=@ada", "sum=a:=1.b=c", "ok=true"))
        .isEqualTo("{'zip':'01234','empty':'','user':'@ada','sum':'a:=1.b=c','ok':'true'}");
  }

  @Test
  void jsonValuesKeepAllDigits() {
    assertThat(parse("n:=9007199254740993", "price:=0.12345678901234567891", "tags:=[1,null]"))
        .isEqualTo("{'n':9007199254740993,'price':0.12345678901234567891,'tags':[1,null]}");
  }

  @Test
  void dotsNestObjectsUnlessTheyAreEscaped() {
    assertThat(parse("a:={\"x\":1}", "a.b.c=d", "e\\.f\\=g=h", "i\\:=j", "k:l=m"))
        .isEqualTo("{'a':{'x':1,'b':{'c':'d'}},'e.f=g':'h','i:':'j','k:l':'m'}");
  }

  @Test
  void anErrorNamesTheArgumentAndTheCause() {
    assertRejected("has no value", "tea");
    assertRejected("has no value", "tea\\");
    assertRejected("has no JSON value", "n:=");
    assertRejected("use = instead of :=", "item:=tea");
    assertRejected("cannot be parsed", "n:=1,5");
    assertRejected("empty name", "=1");
    assertRejected("empty name", "a..b=1");
    assertRejected("again", "a=1", "a=2");
    assertRejected("not an object", "a=1", "a.b=2");
    assertRejected("undecodable", "name=M" + (char) 0xfffd + "ller");
  }
}
