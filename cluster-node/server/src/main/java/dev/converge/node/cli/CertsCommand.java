package dev.converge.node.cli;

import dev.converge.node.cli.common.CommandFailedException;
import dev.converge.node.security.CertificateAuthority;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Creates TLS certificates for deployments that have no certificate authority of their own. */
@Command(
    name = "certs",
    description = {
      "Create TLS certificates for nodes and clients.",
      "The first run creates a certificate authority (CA) in the output directory. Run the"
          + " command again to add or rotate certificates. Nodes reload changed files without a"
          + " restart."
    },
    mixinStandardHelpOptions = true)
final class CertsCommand implements Callable<Integer> {
  @Spec private CommandSpec spec = CommandSpec.create();

  @Option(
      names = "--out",
      paramLabel = "DIR",
      description = "Directory for the CA, certificates and keys. Default: ${DEFAULT-VALUE}.")
  private Path out = Path.of("certs");

  @Option(
      names = "--client",
      paramLabel = "NAME",
      description = "Create a client certificate for mutual TLS (mTLS). Repeatable.")
  private List<String> clients = new ArrayList<>();

  @Parameters(
      paramLabel = "NODE=HOST[,HOST]",
      arity = "0..*",
      description = "A node's name, and the host names and IP addresses for its certificate.")
  private List<String> nodes = new ArrayList<>();

  @Override
  public Integer call() throws CommandFailedException {
    if (nodes.isEmpty() && clients.isEmpty()) {
      throw new ParameterException(
          spec.commandLine(),
          "Specify a node, such as node-1=10.0.0.1,node-1.example, or --client NAME");
    }
    PrintWriter terminal = spec.commandLine().getOut();
    boolean isNew = !Files.exists(out.resolve("ca.crt"));
    try {
      CertificateAuthority authority = CertificateAuthority.in(out);
      for (String node : nodes) {
        int equals = node.indexOf('=');
        if (equals < 1 || equals == node.length() - 1) {
          throw new IllegalArgumentException(
              "'"
                  + node
                  + "' must have the format NODE=HOST[,HOST], such as node-1=10.0.0.1,node-1.example");
        }
        String name = node.substring(0, equals);
        authority.issueNode(name, List.of(node.substring(equals + 1).split(",")));
        terminal.println(out.resolve(name + ".crt") + " and .key: node certificate for " + name);
      }
      for (String client : clients) {
        authority.issueClient(client);
        terminal.println(out.resolve(client + ".crt") + " and .key: client certificate");
      }
    } catch (IllegalArgumentException e) {
      throw new ParameterException(spec.commandLine(), String.valueOf(e.getMessage()), e);
    } catch (IOException e) {
      throw new CommandFailedException(String.valueOf(e.getMessage()));
    }
    if (isNew) {
      terminal.println(
          out.resolve("ca.crt") + ": CA certificate; copy it to every node and client");
      terminal.println(
          out.resolve("ca.key")
              + ": CA private key; store it securely, because it can issue node certificates");
    }
    terminal.flush();
    return 0;
  }
}
