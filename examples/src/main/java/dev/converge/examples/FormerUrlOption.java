package dev.converge.examples;

import java.util.List;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** The deprecated {@code --url} option of an example whose code now runs inside its own nodes. */
public final class FormerUrlOption {
  @Spec(Spec.Target.MIXEE)
  private CommandSpec spec = CommandSpec.create();

  /** Warns about the option. */
  @Option(names = "--url", hidden = true)
  public void setUrls(List<String> urls) {
    // Picocli calls this again for each repetition of the option.
    if (urls.size() == 1) {
      spec.commandLine()
          .getErr()
          .println("--url is deprecated and has no effect: this example starts its own nodes.");
    }
  }
}
