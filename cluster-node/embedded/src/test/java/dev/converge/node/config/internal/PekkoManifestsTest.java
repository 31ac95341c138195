package dev.converge.node.config.internal;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.net.URL;
import java.util.List;
import org.junit.jupiter.api.Test;

class PekkoManifestsTest {
  private static final ClassLoader ALL = PekkoManifestsTest.class.getClassLoader();

  private static List<String> found(ClassLoader loader, String name) {
    return loader.resources(name).map(URL::getPath).toList();
  }

  @Test
  void onlyTheManifestsOfOtherLibrariesAreHidden() {
    ClassLoader loader = PekkoManifests.only(ALL);

    assertThat(found(ALL, "META-INF/MANIFEST.MF")).anyMatch(path -> path.contains("bcprov"));
    assertThat(found(loader, "META-INF/MANIFEST.MF"))
        .anyMatch(path -> path.contains("pekko-actor"))
        .noneMatch(path -> path.contains("bcprov"));
    assertThat(found(loader, "reference.conf")).isEqualTo(found(ALL, "reference.conf"));
  }

  @Test
  void anActorSystemDoesNotEvictTheParsedSettings() {
    Config before = PekkoManifests.loadConfig();
    ConfigFactory.defaultReference(PekkoManifests.only());

    assertThat(PekkoManifests.loadConfig()).isSameAs(before).isEqualTo(ConfigFactory.load());
  }
}
