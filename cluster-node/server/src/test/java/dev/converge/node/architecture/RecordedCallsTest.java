package dev.converge.node.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaField;
import com.tngtech.archunit.core.domain.JavaModifier;
import dev.converge.crdt.binary.BinaryReader;
import dev.converge.crdt.binary.BinaryWriter;
import dev.converge.node.json.Json;
import dev.converge.pekko.remote.Service;
import dev.converge.pekko.remote.Wire;
import java.lang.reflect.Field;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.Test;

/**
 * Reads the messages that workers of release 3 exchanged with the declarations of their services,
 * and writes them again. Reordering a record's components fails here, without starting a region.
 */
class RecordedCallsTest {
  private static final Path RECORDED =
      Path.of("../../multinode-tests/src/test/resources/release/bf356546/region/calls.jsonl");

  private final SoftAssertions softly = new SoftAssertions();

  @Test
  void the_declared_services_keep_the_bytes_of_release_3() throws Exception {
    Map<String, Service<?, ?>> declared = declared();
    Set<String> undeclared = new TreeSet<>();
    for (String line : Files.readAllLines(RECORDED)) {
      JsonNode call = Json.read(line.getBytes(StandardCharsets.UTF_8));
      Service<?, ?> service = declared.get(call.path("service").asText());
      if (service == null) {
        undeclared.add(call.path("service").asText());
      } else {
        softly
            .assertThatCode(
                () -> check(service, call.path("request").asText(), call.path("response").asText()))
            .as(service.name())
            .doesNotThrowAnyException();
      }
    }
    softly.assertThat(undeclared).isEmpty();
    softly.assertAll();
  }

  private <Q, R> void check(Service<Q, R> service, String request, String response) {
    Q value = same(service.request(), Wire.reader(HexFormat.of().parseHex(request)), request);
    BinaryReader in = Wire.reader(HexFormat.of().parseHex(response));
    if (service.errors().outcome().read(in).isEmpty()) {
      same(service.response().apply(value), in, response.substring(2 * in.position()));
    }
  }

  private static <T> T same(Wire<T> wire, BinaryReader in, String recorded) {
    T value = wire.read(in);
    in.expectEnd();
    assertThat(HexFormat.of().formatHex(wire.write(new BinaryWriter(), value).toByteArray()))
        .isEqualTo(recorded);
    return value;
  }

  private static Map<String, Service<?, ?>> declared() throws ReflectiveOperationException {
    Map<String, Service<?, ?>> services = new HashMap<>();
    for (JavaClass type : LayeringTest.ALL) {
      for (JavaField candidate : type.getFields()) {
        if (candidate.getRawType().isEquivalentTo(Service.class)
            && candidate.getModifiers().contains(JavaModifier.STATIC)) {
          Field field = candidate.reflect();
          field.setAccessible(true);
          Service<?, ?> service = (Service<?, ?>) field.get(null);
          assertThat(services.put(service.name(), service)).as(service.name()).isNull();
        }
      }
    }
    return services;
  }
}
