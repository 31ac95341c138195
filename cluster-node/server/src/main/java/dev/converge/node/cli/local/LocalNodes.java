package dev.converge.node.cli.local;

import dev.converge.node.lifecycle.StartupException;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/**
 * Nodes that each store all data. Node n is {@code node-n}, and on PostgreSQL has the schema {@code
 * converge_node_n}. Immutable.
 */
public record LocalNodes(LocalStorage storage) implements LocalTopology {
  private static final Pattern FOLDER = Pattern.compile("node-[0-9]+");

  @Override
  public String noun() {
    return "node";
  }

  @Override
  public String name(int n) {
    return "node-" + n;
  }

  @Override
  public String replicaName(int n) {
    return name(n);
  }

  @Override
  public int remotePortsEach() {
    return 1;
  }

  @Override
  public boolean ownsFolder(String name) {
    return FOLDER.matcher(name).matches();
  }

  @Override
  public String defaultsText() {
    return "";
  }

  @Override
  public String configText(LocalLayout layout, int n) {
    StringBuilder text = new StringBuilder("converge {\n");
    text.append(storage.configText(schema(n))).append("  peers = [\n");
    for (int peer = 1; peer <= layout.nodes(); peer++) {
      text.append("    { name = ").append(name(peer));
      text.append(", remote ").append(LocalLayout.listener(layout.remotePort() + peer - 1));
      text.append(", http ").append(LocalLayout.listener(layout.httpPort() + peer - 1));
      text.append(" }\n");
    }
    return text.append("  ]\n}\n").toString();
  }

  @Override
  public void prepare(int processes, boolean fresh) throws StartupException {
    List<String> names = IntStream.rangeClosed(1, processes).mapToObj(LocalNodes::schema).toList();
    storage.prepare(new LocalSchemas(noun(), names, "converge_node_[0-9]+"), fresh);
  }

  private static String schema(int n) {
    return "converge_node_" + n;
  }
}
