package dev.converge.node.cli.project;

import dev.converge.node.cli.common.CommandFailedException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.text.Normalizer;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A Maven project with Converge's jars and their sources in a repository of its own, so that it
 * builds on any machine although no public repository has them.
 */
final class MavenProject {
  /** The artifacts that have no jar to carry their POM. */
  private static final List<String> POMS =
      List.of("converge-bom", "converge-parent", "converge-replicated-es");

  /** Not {@code project.baseUri}, because Maven decodes its non-ASCII characters wrongly. */
  private static final String REPOSITORY =
      """
        <repositories>
          <repository>
            <id>converge-vendor</id>
            <url>file://${project.basedir}/vendor</url>
            <snapshots><updatePolicy>always</updatePolicy></snapshots>
          </repository>
        </repositories>
      """;

  private static final Pattern ARTIFACT = Pattern.compile("<artifactId>(converge-[^<]+)");

  private final Path directory;
  private final String version;

  MavenProject(Path directory, String version) {
    this.directory = directory;
    this.version = version;
  }

  /** Returns the artifacts of the BOM that this installation lacks. */
  static List<String> create(String template, Path directory)
      throws IOException, CommandFailedException {
    String version = MavenProject.class.getPackage().getImplementationVersion();
    if (version == null) {
      throw new CommandFailedException(
          ("The template " + template + " needs Converge's jars, but this command does not run")
              + " from them. Use the converge script of a checkout or a package.");
    }
    Templates.copy(template, directory);
    Files.writeString(directory.resolve(".gitignore"), "/target/\n");
    MavenProject project = new MavenProject(directory, version);
    project.completePom();
    for (String artifact : POMS) {
      project.add(artifact, ".pom", Templates.read("poms/" + artifact + "/pom.xml"));
    }
    String bom = new String(Templates.read("poms/converge-bom/pom.xml"), StandardCharsets.UTF_8);
    return project.addLibraries(bom, Libraries.ofThisInstallation());
  }

  private void completePom() throws IOException {
    String name = artifactId(directory.toRealPath().toFile().getName());
    Path pom = directory.resolve("pom.xml");
    Files.writeString(
        pom,
        Files.readString(pom)
            .replaceFirst("<artifactId>[^<]*", "<artifactId>" + name)
            .replace("</project>", REPOSITORY + "</project>"));
  }

  /** Returns the closest name that Maven accepts: "bücher" becomes "bucher". */
  static String artifactId(String directory) {
    String name =
        Normalizer.normalize(directory, Normalizer.Form.NFD)
            .replaceAll("\\p{M}", "")
            .replaceAll("[^\\w.-]+", "-")
            .replaceAll("^[.-]+|[.-]+$", "");
    return name.isEmpty() ? "app" : name;
  }

  /** Adds the artifacts that a BOM lists, and returns those that were not found. */
  List<String> addLibraries(String bom, Libraries libraries) throws IOException {
    List<String> missing = new ArrayList<>();
    Matcher listed = ARTIFACT.matcher(bom.substring(bom.indexOf("<dependencies>")));
    while (listed.find()) {
      String artifact = listed.group(1);
      Optional<Path> jar = libraries.find(artifact + "-" + version + ".jar");
      if (jar.isEmpty()) {
        missing.add(artifact);
        continue;
      }
      try (FileSystem content = FileSystems.newFileSystem(jar.get())) {
        Path pom = content.getPath("META-INF/maven/dev.converge", artifact, "pom.xml");
        add(artifact, ".pom", Files.readAllBytes(pom));
      }
      add(artifact, ".jar", Files.readAllBytes(jar.get()));
      Optional<Path> sources = libraries.find(artifact + "-" + version + "-sources.jar");
      if (sources.isPresent()) {
        add(artifact, "-sources.jar", Files.readAllBytes(sources.get()));
      }
    }
    return missing;
  }

  private void add(String artifact, String suffix, byte[] content) throws IOException {
    Path home = directory.resolve(Path.of("vendor", "dev", "converge", artifact, version));
    String name = artifact + "-" + version + suffix;
    Files.write(Files.createDirectories(home).resolve(name), content);
    try {
      byte[] checksum = MessageDigest.getInstance("SHA-1").digest(content);
      Files.writeString(home.resolve(name + ".sha1"), HexFormat.of().formatHex(checksum));
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("every JVM has SHA-1", e);
    }
  }
}
