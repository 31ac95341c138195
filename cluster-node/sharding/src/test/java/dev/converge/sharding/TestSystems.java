package dev.converge.sharding;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import dev.converge.node.config.internal.TimeFactor;
import dev.converge.replica.threads.Scheduler;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import org.apache.pekko.actor.BootstrapSetup;
import org.apache.pekko.actor.setup.ActorSystemSetup;
import org.apache.pekko.actor.typed.ActorSystem;

/** Starts the actor systems of workers that have one partition and no database. */
final class TestSystems {
  private TestSystems() {}

  static WorkerSystem start(
      String name, String settings, Services services, Consumer<ActorSystem<Void>> program) {
    Config own =
        ConfigFactory.parseString(
            """
            pekko.remote.artery.canonical.hostname = 127.0.0.1
            pekko.cluster.downing-provider-class = ""
            converge-test.interval-factor = 5
            """
                + settings);
    Config config =
        ClusterSettings.of(own, TestSystems.class.getClassLoader(), TimeFactor.from(own));
    Exchange.Ends ends =
        new Exchange.Ends(
            name, 1, services, Scheduler.on(Runnable::run), new LongAdder(), new LongAdder());
    return WorkerSystem.start(
        "test", ActorSystemSetup.create(BootstrapSetup.create(config)), ends, program);
  }
}
