package dev.converge.node.lifecycle.internal;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class OptionalLibraryTest {
  /** An upgrade that renames the probed class would otherwise disable the library's feature. */
  @ParameterizedTest
  @EnumSource(OptionalLibrary.class)
  void aLibraryOnTheClassPathIsFound(OptionalLibrary library) {
    assertThat(library.missing("a feature")).isEmpty();
  }
}
