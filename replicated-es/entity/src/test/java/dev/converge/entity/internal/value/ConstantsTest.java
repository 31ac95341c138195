package dev.converge.entity.internal.value;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class ConstantsTest {
  record Holder(List<String> constant) {}

  @Test
  void aCopyIsOutdatedAlsoIfAnotherEntityHasFoundItsConstantMeanwhile() {
    List<String> constant = new ArrayList<>(List.of("a"));
    Copy<Holder> early = Copy.of(new Holder(constant));
    assertThat(Copy.of(new Holder(constant)).learnConstants(new Holder(constant))).isTrue();

    assertThat(early.value().constant()).isNotSameAs(constant);
    assertThat(early.learnConstants(new Holder(constant))).isTrue();
    assertThat(Copy.of(new Holder(constant)).learnConstants(new Holder(constant))).isFalse();
  }
}
