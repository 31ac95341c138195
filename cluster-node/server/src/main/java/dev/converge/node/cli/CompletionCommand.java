package dev.converge.node.cli;

import java.io.PrintWriter;
import java.util.Locale;
import picocli.AutoComplete;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Prints the shell completion script. Zsh runs the Bash script through {@code bashcompinit}. */
@Command(
    name = "completion",
    description = {
      "Print a shell completion script for Bash or Zsh.",
      "To load it into the current shell, run: source <(converge completion)"
    },
    mixinStandardHelpOptions = true)
final class CompletionCommand implements Runnable {
  enum Shell {
    BASH,
    ZSH;

    @Override
    public String toString() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  @Spec private CommandSpec spec = CommandSpec.create();

  @Parameters(
      index = "0",
      arity = "0..1",
      paramLabel = "SHELL",
      description = "bash or zsh. Default: bash.")
  private Shell shell = Shell.BASH;

  @Override
  public void run() {
    CommandSpec root = spec.root();
    PrintWriter out = spec.commandLine().getOut();
    // picocli numbers the script's variables with the default locale's digits.
    Locale before = Locale.getDefault(Locale.Category.FORMAT);
    Locale.setDefault(Locale.Category.FORMAT, Locale.ROOT);
    try {
      out.print(AutoComplete.bash(root.name(), root.commandLine()));
    } finally {
      Locale.setDefault(Locale.Category.FORMAT, before);
    }
    out.print("\n# Add to ~/." + shell + "rc: source <(converge completion " + shell + ")\n");
    out.flush();
  }
}
