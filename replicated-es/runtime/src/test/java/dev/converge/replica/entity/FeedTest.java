package dev.converge.replica.entity;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.converge.crdt.clock.VersionVector;
import dev.converge.pekko.EntityAnswer;
import dev.converge.pekko.SessionToken;
import java.lang.ref.Reference;
import java.lang.ref.WeakReference;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Flow;
import java.util.function.Consumer;
import org.apache.pekko.Done;
import org.junit.jupiter.api.Test;

class FeedTest {
  private final List<EntityAnswer<String>> told = new ArrayList<>();

  private static EntityAnswer<String> answer(boolean isFinal, long parked) {
    return new EntityAnswer<>(
        "c", "state", VersionVector.empty(), isFinal, SessionToken.EMPTY, List.of(), parked);
  }

  private final class Recording implements Flow.Subscriber<EntityAnswer<String>> {
    @Override
    public void onSubscribe(Flow.Subscription subscription) {
      subscription.request(Long.MAX_VALUE);
    }

    @Override
    public void onNext(EntityAnswer<String> answer) {
      told.add(answer);
    }

    @Override
    public void onError(Throwable error) {}

    @Override
    public void onComplete() {}
  }

  @Test
  void aSubscriberIsToldWhateverDiffersAndNothingTwice() {
    Feed<String> feed = new Feed<>(new Recording(), Runnable::run);
    feed.begin();
    feed.offer(answer(false, 0));
    feed.offer(answer(false, 0));
    feed.offer(answer(false, 2));
    feed.offer(answer(true, 0));
    assertThat(told).containsExactly(answer(false, 0), answer(false, 2), answer(true, 0));
  }

  @Test
  void anEndedFeedReleasesItsSubscriber() {
    assertReleasedAfter(Feed::cancel);
    assertReleasedAfter(feed -> feed.ended().complete(Done.getInstance()));
    assertReleasedAfter(feed -> feed.ended().completeExceptionally(new IllegalStateException()));
  }

  private void assertReleasedAfter(Consumer<Feed<String>> end) {
    List<Recording> only = new ArrayList<>(List.of(new Recording()));
    WeakReference<Recording> subscriber = new WeakReference<>(only.get(0));
    Feed<String> feed = new Feed<>(only.remove(0), Runnable::run);
    feed.begin();
    feed.offer(answer(false, 0));

    end.accept(feed);

    try {
      await()
          .until(() -> {
            System.gc();
            return subscriber.refersTo(null);
          });
    } finally {
      Reference.reachabilityFence(feed);
    }
  }
}
