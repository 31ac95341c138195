package dev.converge.node.access;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class GroupLogTest {
  private final GroupLog log = new GroupLog(Runnable::run);
  private final GroupLog.Token start = log.after(GroupLog.Token.NONE).token();

  private void change(String group) {
    log.notifier().changed(new GroupChanges(Set.of(group), Set.of(), Set.of()));
  }

  @Test
  void aWorkerGetsTheChangesBehindItsToken() {
    CompletableFuture<Boolean> next = log.next(start);
    assertThat(next).isNotDone();
    change("a");
    assertThat(next).isDone();

    GroupLog.Token token = log.after(start).token();
    change("b");
    change("c");

    assertThat(log.after(token).changes())
        .isEqualTo(new GroupChanges(Set.of("b", "c"), Set.of(), Set.of()));
  }

  @Test
  void anythingMayHaveChangedBehindAnOldTokenOrOneOfAnotherIndex() {
    IntStream.range(0, 6_000).forEach(i -> change("group-" + i));
    GroupLog.Page page = log.after(start);
    assertThat(page.changes()).isNull();

    log.notifier().reopened();
    assertThat(log.after(page.token()).changes()).isNull();
    assertThat(new GroupLog(Runnable::run).after(start).changes()).isNull();
  }
}
