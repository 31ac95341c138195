package dev.converge.pekko;

import static dev.converge.pekko.Deploys.balance;
import static dev.converge.pekko.TestCluster.eventually;
import static dev.converge.pekko.TestCluster.join;
import static org.assertj.core.api.Assertions.assertThat;

import dev.converge.pekko.Deploys.Paid;
import dev.converge.pekko.TestCluster.Node;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class UnsettledCountTest {
  @Test
  void an_entity_is_unsettled_as_soon_as_its_write_is_acknowledged(@TempDir Path folder) {
    var ledger = balance("ledger", 1);
    try (TestCluster cluster = new TestCluster(folder)) {
      Node node = cluster.start("n1", ledger);
      for (int count = 1; count <= 10; count++) {
        var entity = node.get(ledger, "e" + count);
        join(entity.get());
        assertThat(node.entities.status().notSettled()).isEqualTo(count - 1);
        join(entity.run(new Paid(1)));
        assertThat(node.entities.status().notSettled()).isEqualTo(count);
      }

      cluster.settle();
      eventually(() -> assertThat(node.entities.status().notSettled()).isZero());
    }
  }
}
