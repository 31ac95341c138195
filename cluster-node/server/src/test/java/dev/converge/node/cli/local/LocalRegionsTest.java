package dev.converge.node.cli.local;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.ConfigUtil;
import dev.converge.node.config.ConfigLoader;
import dev.converge.node.config.internal.RegionSettings;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LocalRegionsTest {
  private static final LocalStorage GIVEN =
      new LocalStorage(OptionalInt.empty(), Optional.of("jdbc:postgresql://db/test?user=ada"));

  @TempDir Path folder;

  @Test
  void aWorkerHasItsRegionsSchemaAndDirectoryAndTheOtherRegionsAsContacts() throws Exception {
    var loaded = ConfigLoader.load(configFile(layout(2, 3, GIVEN, Optional.empty()), 5));

    RegionSettings region = loaded.node().region().orElseThrow();

    assertThat(region.name()).isEqualTo("us");
    assertThat(region.worker()).isEqualTo("us-2");
    assertThat(region.databases())
        .containsExactly("jdbc:postgresql://db/test?user=ada&currentSchema=converge_region_us");
    assertThat(region.sharedDir()).isEqualTo(folder.resolve("us-shared"));
    assertThat(region.contacts())
        .hasToString("{eu=[127.0.0.1:25551, 127.0.0.1:25552, 127.0.0.1:25553]}");
    assertThat(loaded.node().dataDir()).isEqualTo(folder.resolve("us-2"));
    assertThat(loaded.node().http()).hasToString("127.0.0.1:8555");
    assertThat(loaded.node().remote()).hasToString("127.0.0.1:25555");
    assertThat(loaded.raw().getInt("converge.actors.port")).isEqualTo(25561);
  }

  @Test
  void thereAreSixteenPartitionsUnlessTheSettingsOrTheOptionSayOtherwise() throws Exception {
    Optional<Path> eight =
        Optional.of(Files.writeString(folder.resolve("8.conf"), "converge.partitions.count = 8"));
    LocalStorage four = new LocalStorage(OptionalInt.of(4), GIVEN.database());

    assertThat(partitions(layout(1, 1, GIVEN, Optional.empty()))).isEqualTo(16);
    assertThat(partitions(layout(1, 1, GIVEN, eight))).isEqualTo(8);
    assertThat(partitions(layout(1, 1, four, eight))).isEqualTo(4);
  }

  @Test
  void withoutADatabaseAWorkerUsesTheClustersServerButItsFileHasNoPassword() throws Exception {
    Path server = Files.createDirectory(folder.resolve(LocalPostgres.FOLDER));
    LocalPostgres.writeSettings(server, "jdbc:postgresql://127.0.0.1:15000/postgres", "s3cret");
    Path file = configFile(layout(1, 2, LocalStorage.DEFAULT, Optional.empty()), 2);

    var database = ConfigLoader.load(file).node().database();

    assertThat(database.url())
        .isEqualTo("jdbc:postgresql://127.0.0.1:15000/postgres?currentSchema=converge_region_eu");
    assertThat(database.password()).isEqualTo("s3cret");
    assertThat(Files.readString(file)).doesNotContain("s3cret");
  }

  @Test
  void countsAndPortsOutOfRangeNameTheOption() {
    assertThatThrownBy(() -> new LocalRegions(9, 1, GIVEN))
        .hasMessage("--regions must be from 1 to 8, not 9");
    assertThatThrownBy(() -> new LocalRegions(1, 0, GIVEN))
        .hasMessage("--workers must be from 1 to 16, not 0");
    assertThatThrownBy(() -> new LocalRegions(3, 6, GIVEN))
        .hasMessage("--workers must be from 1 to 5 with 3 regions, not 6");
    LocalRegions three = new LocalRegions(1, 3, GIVEN);
    assertThatThrownBy(() ->
            new LocalLayout(
                3,
                folder,
                9005,
                9000,
                Optional.empty(),
                false,
                OptionalInt.empty(),
                OptionalInt.empty(),
                three))
        .hasMessageContaining("must be at least 6 apart");
  }

  @Test
  void settingsThatNameARegionAreRefused() throws Exception {
    Path settings = Files.writeString(folder.resolve("r.conf"), "converge.region.name = mars");

    assertThatThrownBy(
            () -> Preflight.run(layout(1, 1, LocalStorage.DEFAULT, Optional.of(settings)), false))
        .hasMessageContaining("sets converge.region, which the local cluster manages");
  }

  @Test
  void includesOfSettingsThatAreNamedWithoutADirectoryAreCheckedToo() throws Exception {
    Path settings = Files.createTempFile(Path.of(""), "local", ".conf");
    Path included = Path.of("included-" + settings);
    try {
      Files.writeString(included, "converge.region.name = mars");
      Files.writeString(settings, "include " + ConfigUtil.quoteString(included.toString()));

      assertThatThrownBy(() -> Preflight.run(layout(1, 1, GIVEN, Optional.of(settings)), false))
          .hasMessageContaining("sets converge.region, which the local cluster manages");
    } finally {
      Files.delete(settings);
      Files.deleteIfExists(included);
    }
  }

  @Test
  void settingsInUtf16AreRefusedBeforeAnyNodeStarts() throws Exception {
    Path settings = folder.resolve("wide.conf");
    Files.writeString(settings, "converge.partitions.count = 8", StandardCharsets.UTF_16);

    assertThatThrownBy(() -> Preflight.run(layout(1, 1, GIVEN, Optional.of(settings)), false))
        .hasMessageContaining("wide.conf:1 is not UTF-8; save the file as UTF-8");
  }

  @Test
  void freshCoversOnlyTheDirectoriesOfRegions() {
    LocalRegions regions = new LocalRegions(1, 1, GIVEN);

    assertThat(List.of("eu-1", "ap-12", "us-shared", "local-postgresql"))
        .allMatch(regions::ownsFolder);
    assertThat(List.of("node-1", "certs", "postgresql", "eu-backups"))
        .noneMatch(regions::ownsFolder);
  }

  @Test
  void theSummaryListsTheWorkersOfEachRegion() {
    Announcer announcer =
        new Announcer(layout(2, 2, GIVEN, Optional.empty()), Optional.empty(), Optional.empty());

    assertThat(announcer.starting()).startsWith("Starting 4 workers");
    assertThat(announcer.lines(new Effect.SayUp(false), List.of(), 1000))
        .contains(
            "Region eu: http://127.0.0.1:8551  http://127.0.0.1:8552",
            "Region us: http://127.0.0.1:8553  http://127.0.0.1:8554");
  }

  private LocalLayout layout(
      int regions, int workers, LocalStorage storage, Optional<Path> settings) {
    LocalRegions all = new LocalRegions(regions, workers, storage);
    return new LocalLayout(
        all.processes(),
        folder,
        8551,
        25551,
        settings,
        false,
        OptionalInt.empty(),
        OptionalInt.empty(),
        all);
  }

  private Path configFile(LocalLayout layout, int n) throws Exception {
    return Files.writeString(folder.resolve("x.conf"), layout.configText(n));
  }

  private int partitions(LocalLayout layout) throws Exception {
    return ConfigLoader.load(configFile(layout, 1)).raw().getInt("converge.partitions.count");
  }
}
