package dev.converge.engine.fold;

import static org.assertj.core.api.Assertions.assertThat;

import dev.converge.engine.event.ReplicatedEvent;
import dev.converge.engine.internal.fold.IndexedFold;
import dev.converge.engine.support.Models;
import dev.converge.engine.support.Note;
import dev.converge.engine.support.RandomHistory;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** Events without a number of rules come out as they did in the first version. */
class FirstRulesTest {
  @Test
  void theOutcomeNeverChangesFromVersionToVersion() throws Exception {
    MessageDigest digest = MessageDigest.getInstance("SHA-256");
    for (int seed = 1; seed <= 200; seed++) {
      List<ReplicatedEvent<Note>> events =
          RandomHistory.of(new Random(seed), 40).stream().map(FirstRulesTest::plain).toList();
      EntityModel<List<String>, Note> model = Models.append(Models.capricious(false));
      IndexedFold<List<String>, Note> fold = new IndexedFold<>(model);
      fold.insert(events);
      digest.update(fold.state().toString().getBytes(StandardCharsets.UTF_8));
      for (Folded<Note> one : fold.history(0, 100).events()) {
        String outcome =
            one.dot()
                + one.decision().getClass().getSimpleName()
                + one.concurrentWith()
                + one.duplicateOf();
        digest.update(outcome.getBytes(StandardCharsets.UTF_8));
      }
      digest.update(fold.openConflicts().toString().getBytes(StandardCharsets.UTF_8));
    }
    assertThat(HexFormat.of().formatHex(digest.digest()))
        .isEqualTo("136326dba42aa11b9bd3d820fe3c80024aafbe3afcd9748ecfa102acfb7ad260");
  }

  private static ReplicatedEvent<Note> plain(ReplicatedEvent<Note> event) {
    return ReplicatedEvent.of(
        event.dot(),
        event.time(),
        event.context(),
        event.schemaVersion(),
        event.originId(),
        event.payload(),
        event.payload().bytes());
  }
}
