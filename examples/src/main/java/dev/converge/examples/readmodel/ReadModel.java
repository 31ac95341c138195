package dev.converge.examples.readmodel;

import dev.converge.examples.Await;
import dev.converge.examples.NodesInJvm;
import dev.converge.node.ConvergeNode;
import dev.converge.node.cli.ExampleMain;
import dev.converge.node.entity.CartType;
import dev.converge.node.lifecycle.StartupException;
import dev.converge.projection.ConvergeSource;
import dev.converge.projection.JdbcProjections;
import java.io.PrintWriter;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** Projects the carts of three nodes into H2, while the node that runs the projection restarts. */
@Command(
    name = "read-model",
    description = "Project carts into an SQL table, exactly once across a failover.",
    mixinStandardHelpOptions = true)
public final class ReadModel implements ExampleMain {
  private static final Duration LIMIT = Duration.ofSeconds(60);

  @Spec private CommandSpec spec = CommandSpec.create();

  @Option(names = "--baskets", paramLabel = "N", description = "Number of carts. Default: 10.")
  private int carts = 10;

  @Option(names = "--kills", paramLabel = "N", description = "Number of restarts. Default: 1.")
  private int restarts = 1;

  @Override
  public Integer call() throws StartupException, InterruptedException, SQLException {
    PrintWriter out = spec.commandLine().getOut();
    try (Connection db = connect();
        NodesInJvm nodes = NodesInJvm.start(3, List.of())) {
      CartTable.update(db, CartTable.CREATE);
      out.println("1. The projection starts after the first writes, with the carts' states.");
      fill(nodes, 0, "tea");
      nodes.nodes().forEach(ReadModel::project);
      boolean good = report(out, db, carts);
      out.println("2. It follows the events of all nodes.");
      fill(nodes, 1, "jam");
      good &= report(out, db, 2 * carts);
      for (int i = 0; i < restarts; i++) {
        out.println("3. node-" + (i % 3 + 1) + " restarts. Another resumes from the offset.");
        nodes.stop(i % 3);
        fill(nodes, (i + 2) % 3, "tea");
        project(nodes.startAgain(i % 3));
        good &= report(out, db, (3 + i) * carts);
      }
      return good ? 0 : 1;
    }
  }

  /** Stands in for a connection pool. The database lives as long as its first connection. */
  private static Connection connect() throws SQLException {
    return DriverManager.getConnection("jdbc:h2:mem:read-model");
  }

  private static void project(ConvergeNode node) {
    var carts = ConvergeSource.of(node.entities(), new CartType().type());
    node.startActors(
        JdbcProjections.settings("h2-dialect"),
        system ->
            JdbcProjections.startSingleton(
                system, "carts", carts, ReadModel::connect, CartTable::apply));
  }

  private void fill(NodesInJvm nodes, int at, String item) throws InterruptedException {
    Await.until(LIMIT, nodes.nodes().get(at)::isReady, isReady -> isReady);
    for (int cart = 1; cart <= carts; cart++) {
      nodes.clients().get(at).cart("cart-" + cart).add(item, 1).toCompletableFuture().join();
    }
  }

  private static boolean report(PrintWriter out, Connection db, int sold)
      throws InterruptedException {
    int total = Await.until(LIMIT, () -> total(db), sum -> sum >= sold);
    out.println("   The table has " + total + " of " + sold + " items.");
    return total == sold;
  }

  private static int total(Connection db) {
    try (var query = db.createStatement();
        var sum = query.executeQuery("SELECT SUM(quantity) FROM cart_item")) {
      return sum.next() ? sum.getInt(1) : 0;
    } catch (SQLException e) {
      throw new IllegalStateException("cannot read the table cart_item: " + e, e);
    }
  }
}
