package dev.converge.multinode.release;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Since 0.5.0, codecs and test kits check values. The releases' jars say what must pass. */
@Tag("integration")
class LossyValuesTest {
  @Test
  void aValueIsAcceptedExactlyIfAReleaseHasAcceptedIt(@TempDir Path folder) throws Exception {
    Set<String> released = new TreeSet<>();
    for (Release release : List.of(Release.FIFTH, Release.SIXTH)) {
      release
          .run(folder, LossyValues.class, folder.toString())
          .lines()
          .filter(line -> line.startsWith(LossyValues.ACCEPTED))
          .forEach(released::add);
    }
    assertThat(released).contains(LossyValues.ACCEPTED + "NullOptional, null, event");
    assertThat(LossyValues.verdicts(folder))
        .filteredOn(line -> line.startsWith(LossyValues.ACCEPTED))
        .containsExactlyInAnyOrderElementsOf(released);
  }
}
