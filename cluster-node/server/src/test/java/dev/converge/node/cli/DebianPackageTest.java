package dev.converge.node.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** The files of the Debian package; {@code .ci/packages} installs the package itself. */
class DebianPackageTest {
  private static final Path SOURCES = Path.of("../distribution/src/deb");

  @TempDir Path root;

  /** Runs postinst with commands that only print how they were called, and returns the calls. */
  private String configure(String previousVersion) throws Exception {
    for (String name :
        List.of("getent", "adduser", "mkdir", "install", "chown", "chmod", "systemctl")) {
      Path command = Files.writeString(root.resolve(name), "#!/bin/sh\necho " + name + " \"$@\"\n");
      assertThat(command.toFile().setExecutable(true)).isTrue();
    }
    String script =
        Files.readString(SOURCES.resolve("control/postinst"))
            .replace("/usr/share", root.toString());
    ProcessBuilder shell =
        new ProcessBuilder("/bin/sh", "-c", script, "postinst", "configure", previousVersion)
            .redirectErrorStream(true);
    shell.environment().put("PATH", root.toString());
    Process process = shell.start();
    String calls = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertThat(process.waitFor()).as(calls).isZero();
    return calls;
  }

  @Test
  @DisabledOnOs(value = OS.WINDOWS, disabledReason = "needs sh")
  void onlyTheFirstInstallationGivesTheConfigurationToTheServiceUser() throws Exception {
    assertThat(configure("")).contains("chown -R converge:converge /etc/converge");
    assertThat(configure("0.1.0")).doesNotContain("chown", "chmod");
  }

  @Test
  void theServiceLooksForPlugInsInItsStateDirectory() throws Exception {
    assertThat(Files.readAllLines(SOURCES.resolve("converge.service")))
        .contains("StateDirectory=converge", "WorkingDirectory=/var/lib/converge");
  }
}
