package dev.converge.sharding;

import static org.assertj.core.api.Assertions.assertThat;

import dev.converge.sharding.Message.Located;
import dev.converge.sharding.Routes.Route;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.actor.ActorPath;
import org.apache.pekko.actor.ActorPaths;
import org.apache.pekko.actor.ActorRef;
import org.junit.jupiter.api.Test;

/** The routes to the hosts of four partitions. */
class HostRoutesTest {
  private static final long SECOND = TimeUnit.SECONDS.toNanos(1);
  private static final ActorRef A = endpoint("a");
  private static final ActorRef B = endpoint("b");

  private final Routes routes = new Routes();

  @SuppressWarnings("serial")
  private static ActorRef endpoint(String host) {
    return new ActorRef() {
      @Override
      public ActorPath path() {
        return ActorPaths.fromString("pekko://region@" + host + ":1/system/calls");
      }

      @Override
      @SuppressWarnings("deprecation") // abstract in Pekko
      public boolean isTerminated() {
        return false;
      }

      @Override
      public void $bang(Object message, ActorRef sender) {}
    };
  }

  private List<Integer> says(ActorRef host, long time, Integer... served) {
    return routes.learn(new Located(served[0], time, time, List.of(served)), host, time);
  }

  @Test
  void oneRequestForEachHostRenewsAllRoutesUnlessItsResponseIsOverdue() {
    assertThat(routes.toLocate(4, 0)).containsExactly(0, 1, 2, 3);
    says(A, 0, 0, 2);
    says(B, 0, 1, 3);
    assertThat(routes.toLocate(4, SECOND)).containsExactly(0, 1);

    assertThat(says(A, SECOND, 0, 2)).as("moved").isEmpty();

    assertThat(routes.toLocate(4, 2 * SECOND)).containsExactly(0, 1, 3);
    assertThat(routes.find(2, 4 * SECOND)).isPresent();
    assertThat(routes.find(3, 4 * SECOND)).isEmpty();
  }

  @Test
  void aPartitionFollowsTheLatestResponse() {
    says(A, 0, 0, 1, 2);
    says(A, SECOND, 0, 1);
    assertThat(routes.find(2, SECOND)).isEmpty();

    assertThat(says(B, 2 * SECOND, 1, 2)).containsExactly(1, 2);
    assertThat(says(A, SECOND, 0, 1)).as("overtaken").isEmpty();

    assertThat(routes.find(1, 2 * SECOND).map(Route::endpoint)).contains(B);
  }
}
