package dev.converge.node.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaField;
import com.tngtech.archunit.core.domain.JavaModifier;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.core.importer.Location;
import dev.converge.crdt.binary.BinaryReader;
import dev.converge.node.json.Json;
import dev.converge.replica.region.PartitionCalls;
import dev.converge.replica.remote.Service;
import dev.converge.replica.remote.Wire;
import dev.converge.replica.wire.Forms;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.lang.reflect.Field;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.Map;
import java.util.Set;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/**
 * Reads the messages that workers of 0.7.0 exchanged with the declarations of their services, and
 * writes them again. A new component in a message's record fails here, without a region.
 */
class RecordedCallsTest {
  private static final Path CALLS =
      Path.of("../../multinode-tests/src/test/resources/release/a7f59282/region/calls.jsonl");

  /** Their formats depend on a worker's entity types; {@code ReleasedRegion} calls them. */
  private static final String PER_WORKER = "entity-.*|feed-(lookup|state)/1|gateway-.*";

  /** Its messages are empty, so it has no declaration. */
  private static final String EMPTY = "leaving/1";

  private static final Map<String, Service<?, ?>> declared = new HashMap<>();
  private static final Set<String> withHeader = new HashSet<>();

  @Test
  void the_declared_services_keep_the_bytes_of_the_last_release() throws Exception {
    SoftAssertions softly = new SoftAssertions();
    for (String line : Files.readAllLines(CALLS)) {
      JsonNode call = Json.read(line.getBytes(StandardCharsets.UTF_8));
      Service<?, ?> service = declared.get(call.path("service").asText());
      if (service == null) {
        softly.assertThat(call.path("service").asText()).matches(PER_WORKER + "|" + EMPTY);
      } else {
        softly
            .assertThatCode(
                () -> check(service, call.path("request").asText(), call.path("response").asText()))
            .as(service.name())
            .doesNotThrowAnyException();
      }
    }
    softly.assertAll();
  }

  private <Q, R> void check(Service<Q, R> service, String request, String response) {
    BinaryReader asked = Wire.reader(HexFormat.of().parseHex(request));
    byte[] bytes = HexFormat.of().parseHex(response);
    BinaryReader answered =
        Wire.reader(service.name().equals("status/1") ? inTheOnlyFormat(bytes) : bytes);
    if (withHeader.contains(service.name())) {
      asked.readRaw(5);
      Wire.STRING.mapTo(Wire.STRING).read(asked);
      Wire.REPLICA.list().read(answered);
    }
    Q value = rewritten(service.request(), asked);
    if (service.errors().outcome().read(answered).isEmpty()) {
      rewritten(service.response().apply(value), answered);
    }
  }

  /** A report has no progress of a format switch any more; 0.7.0 takes those fields as optional. */
  private static byte[] inTheOnlyFormat(byte[] report) {
    return new String(report, StandardCharsets.ISO_8859_1)
        .replaceFirst("(\"formatWritten\":)\\d,\"formatHeld\":false", "$1" + Forms.CURRENT)
        .replaceFirst(",\"formatsRead\":\\{[^}]*}", "")
        .getBytes(StandardCharsets.ISO_8859_1);
  }

  private static <T> T rewritten(Wire<T> wire, BinaryReader rest) {
    byte[] recorded = rest.readRaw(rest.remaining());
    BinaryReader in = Wire.reader(recorded);
    T value = wire.read(in);
    in.expectEnd();
    byte[] written = wire.encode(value).clone();
    // The order of a set's elements differs between JVMs.
    Arrays.sort(recorded);
    Arrays.sort(written);
    assertThat(HexFormat.of().formatHex(written)).isEqualTo(HexFormat.of().formatHex(recorded));
    return value;
  }

  /** Spares importing all other classes, which takes seconds and hundreds of megabytes. */
  private static boolean mentionsService(Location location) {
    if (!location.contains(".class")) {
      return true;
    }
    try (InputStream file = location.asURI().toURL().openStream()) {
      return new String(file.readAllBytes(), StandardCharsets.ISO_8859_1)
          .contains(Service.class.descriptorString());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @BeforeAll
  static void findDeclarations() throws ReflectiveOperationException {
    ClassFileImporter importer =
        new ClassFileImporter()
            .withImportOption(ImportOption.Predefined.DO_NOT_INCLUDE_TESTS)
            .withImportOption(RecordedCallsTest::mentionsService);
    for (JavaClass type : importer.importPackages("dev.converge")) {
      for (JavaField candidate : type.getFields()) {
        if (candidate.getRawType().isEquivalentTo(Service.class)
            && candidate.getModifiers().contains(JavaModifier.STATIC)) {
          Field field = candidate.reflect();
          field.setAccessible(true);
          Service<?, ?> service = (Service<?, ?>) field.get(null);
          assertThat(declared.put(service.name(), service)).as(service.name()).isNull();
          if (type.getPackageName().equals(PartitionCalls.class.getPackageName())) {
            withHeader.add(service.name());
          }
        }
      }
    }
  }
}
