package dev.converge.languages;

import java.util.List;
import java.util.stream.Stream;

final class Samples {
  private Samples() {}

  static List<Sample<?>> all() {
    return Stream.of(
            JavaSamples.all(),
            dev.converge.languages.scala.Samples.all(),
            dev.converge.languages.kotlin.SamplesKt.all(),
            dev.converge.languages.kotlin.named.SamplesKt.all())
        .flatMap(List::stream)
        .toList();
  }
}
