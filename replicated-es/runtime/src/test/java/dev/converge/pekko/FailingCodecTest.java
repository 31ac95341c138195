package dev.converge.pekko;

import static dev.converge.pekko.TestCluster.join;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.converge.engine.fold.UserCodeException;
import dev.converge.pekko.Deploys.Balance;
import dev.converge.pekko.Deploys.Paid;
import dev.converge.pekko.FinalFeed.ResultWithStates;
import dev.converge.pekko.TestCluster.Node;
import dev.converge.pekko.feed.FeedCursor;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Readers of many entities must be able to tell one entity's failing code from an outage. */
@Tag("integration")
class FailingCodecTest {
  @TempDir Path folder;
  private TestCluster cluster;
  private volatile boolean isCodecBroken;

  @BeforeEach
  void start() {
    cluster = new TestCluster(folder);
  }

  @AfterEach
  void stop() {
    cluster.close();
  }

  private EntityType<Paid, Paid, Balance> breakableLedger() {
    EventCodec<Paid> cbor = EventCodec.cbor(Paid.class);
    EventCodec<Paid> codec =
        new EventCodec<>() {
          @Override
          public byte[] encode(Paid event) {
            return cbor.encode(event);
          }

          @Override
          public Paid decode(byte[] bytes) {
            if (isCodecBroken) {
              throw new ArithmeticException("/ by zero");
            }
            return cbor.decode(bytes);
          }
        };
    return new EntityType<Paid, Paid, Balance>(
            "ledger", codec, Deploys.balance("ledger", 1).factory())
        .withStates(Balance.class);
  }

  @Test
  void peek_reports_a_failing_codec_or_factory_as_a_failure_of_the_code() {
    Node n1 = cluster.start("n1", Fragile.CORRECTED);
    Node n2 = cluster.start("n2", Fragile.TYPE);
    join(n1.get(Fragile.CORRECTED, "rejected").run("decode:runtime"));
    join(n1.get(Fragile.CORRECTED, "factory:linkage").run("word"));
    join(n1.get(Fragile.CORRECTED, "sound").run("word"));
    cluster.settle();

    assertThatThrownBy(() -> n2.entities.peek(Fragile.TYPE, "rejected"))
        .isInstanceOf(UserCodeException.class)
        .hasMessageContaining("ArithmeticException");
    assertThatThrownBy(() -> n2.entities.peek(Fragile.TYPE, "factory:linkage"))
        .isInstanceOf(UserCodeException.class)
        .hasMessageContaining("NoClassDefFoundError");
    assertThat(n2.entities.peek(Fragile.TYPE, "sound")).contains(List.of("word"));
  }

  @Test
  void the_feed_reports_and_passes_undecodable_events_that_a_snapshot_covers() {
    EntityType<Paid, Paid, Balance> ledger = breakableLedger();
    Node before = cluster.start("n1", ledger);
    Deploys.pay(before, ledger, 20);
    Deploys.checkpoint(cluster, before, ledger, 20);
    Node node = Deploys.deploy(cluster, before, ledger);
    cluster.settle();
    isCodecBroken = true;

    ResultWithStates read =
        join(node.entities.feed().readWithStates(FeedCursor.START, 100, entity -> true));
    assertThat(read.result().unreadable())
        .hasSize(20)
        .allMatch(one -> one.reason().contains("ArithmeticException"));
    assertThat(read.result().page().atEnd()).isTrue();
  }
}
