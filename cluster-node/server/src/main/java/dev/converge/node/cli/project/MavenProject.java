package dev.converge.node.cli.project;

import dev.converge.node.cli.common.CommandFailedException;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.text.Normalizer;
import java.util.HexFormat;
import java.util.List;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;

/**
 * A Maven project with the running Converge's jars in a repository of its own, so that it builds on
 * any machine although no public repository has them.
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

  private final Path directory;
  private final String version;

  private MavenProject(Path directory, String version) {
    this.directory = directory;
    this.version = version;
  }

  static void create(String template, Path directory) throws IOException, CommandFailedException {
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
      project.add(artifact, "pom", Templates.read("poms/" + artifact + "/pom.xml"));
    }
    for (String entry : System.getProperty("java.class.path").split(File.pathSeparator)) {
      project.addIfLibrary(new File(entry));
    }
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

  private void addIfLibrary(File file) throws IOException {
    String artifact = file.getName().replace("-" + version + ".jar", "");
    if (!file.isFile() || artifact.equals(file.getName()) || artifact.equals("converge-examples")) {
      return;
    }
    try (ZipFile jar = new ZipFile(file)) {
      ZipEntry pom = jar.getEntry("META-INF/maven/dev.converge/" + artifact + "/pom.xml");
      if (pom != null) {
        add(artifact, "pom", jar.getInputStream(pom).readAllBytes());
        add(artifact, "jar", Files.readAllBytes(file.toPath()));
      }
    }
  }

  private void add(String artifact, String extension, byte[] content) throws IOException {
    Path home = directory.resolve(Path.of("vendor", "dev", "converge", artifact, version));
    String name = artifact + "-" + version + "." + extension;
    Files.write(Files.createDirectories(home).resolve(name), content);
    try {
      byte[] checksum = MessageDigest.getInstance("SHA-1").digest(content);
      Files.writeString(home.resolve(name + ".sha1"), HexFormat.of().formatHex(checksum));
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("every JVM has SHA-1", e);
    }
  }
}
