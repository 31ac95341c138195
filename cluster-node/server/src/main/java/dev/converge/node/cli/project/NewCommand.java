package dev.converge.node.cli.project;

import dev.converge.node.cli.common.CommandFailedException;
import dev.converge.node.cli.common.TerminalText;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Creates a project from a template. */
@Command(
    name = "new",
    description = {
      "Create a project from a template.",
      "The project has a test, and a copy of the Converge libraries with their sources."
    },
    mixinStandardHelpOptions = true)
public final class NewCommand implements Callable<Integer> {
  private enum Template {
    JAVA,
    PEKKO,
    REACT
  }

  @Spec private CommandSpec spec = CommandSpec.create();

  @Parameters(paramLabel = "DIR", description = "A new or empty directory.")
  private Path directory = Path.of("");

  @Option(
      names = "--template",
      paramLabel = "NAME",
      description =
          "java is an entity with a conflict rule, pekko a replicated actor and the store, and"
              + " react a web application whose users share notes. Default: java.")
  private Template template = Template.JAVA;

  @Override
  public Integer call() throws CommandFailedException {
    List<String> missing = List.of();
    try {
      if (!isVacant()) {
        throw new CommandFailedException(
            directory + " exists and is not an empty directory. Choose another name.");
      }
      switch (template) {
        case JAVA -> missing = MavenProject.create("java", directory);
        case PEKKO -> missing = MavenProject.create("pekko", directory);
        case REACT -> createReact();
      }
    } catch (IOException e) {
      throw new CommandFailedException(
          "Cannot create the project in %s: %s. Choose a writable directory."
              .formatted(directory, e));
    }
    PrintWriter out = spec.commandLine().getOut();
    if (!missing.isEmpty()) {
      out.printf(
          "These optional libraries are not in vendor: %s. If you need one, create the project with"
              + " the archive, or after running mvn -Prun package in the checkout.%n%n",
          String.join(", ", missing));
    }
    out.printf(
        "Created %s; its README.md describes the files. Run it with:%n%n  cd %s && %s%n",
        directory,
        TerminalText.quoted(directory),
        template == Template.REACT ? "npm start" : "mvn -q test exec:java");
    out.flush();
    return 0;
  }

  /** Accepts a repository that was just initialized. */
  private boolean isVacant() throws IOException {
    if (!Files.isDirectory(directory)) {
      return !Files.exists(directory);
    }
    try (Stream<Path> entries = Files.list(directory)) {
      return entries.allMatch(entry -> entry.endsWith(".git"));
    }
  }

  private void createReact() throws IOException, CommandFailedException {
    Templates.copy("react", directory);
    Files.writeString(directory.resolve(".gitignore"), "/data/\n/dist/\nnode_modules/\n*.local\n");
    String launcher = System.getenv("CONVERGE_LAUNCHER");
    if (launcher != null) {
      Files.writeString(directory.resolve("converge.local"), launcher + "\n");
    }
  }
}
