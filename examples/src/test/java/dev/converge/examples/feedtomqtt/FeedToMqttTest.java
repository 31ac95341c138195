package dev.converge.examples.feedtomqtt;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.converge.examples.Run;
import dev.converge.node.cli.local.LocalBroker;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("integration")
class FeedToMqttTest {
  @Test
  void aSubscriberGetsTheFeedOnceAndInOrderThoughTheCopierIsKilled() {
    assumeTrue(LocalBroker.isInstalled(), "Mosquitto is not installed");
    Run run = Run.of(new FeedToMqtt(), "--kills", "1");

    assertThat(run.lines())
        .contains("200 of 200 events were delivered exactly once, in feed order.");
    assertThat(run.exit()).isZero();
  }
}
