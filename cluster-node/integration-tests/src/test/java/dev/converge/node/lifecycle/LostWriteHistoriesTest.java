package dev.converge.node.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.converge.edge.client.EdgeDocument;
import dev.converge.edge.client.QueuedWrite;
import dev.converge.edge.client.Written;
import dev.converge.edge.client.core.Status;
import dev.converge.node.lifecycle.LossyTeams.Phone;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Generated histories of Java devices at three nodes. Each write must end up in the final state, be
 * superseded by one that had seen it, or be reported on its device; a write that is in the final
 * state must not stay reported as lost, and a superseded one hardly ever. The oracle knows only
 * what the users saw. A seed fixes the steps, but not thread timing.
 */
@Tag("integration")
class LostWriteHistoriesTest {
  private static final long SEED = Long.getLong("converge.seed", 20_270_110);
  private static final int SEEDS = Integer.getInteger("converge.seeds", 4);
  private static final int STEPS = 120;

  /** A report of a superseded write, which a node makes if it cannot tell what the author saw. */
  private static final String NEEDLESS = "needless";

  private enum Kind {
    SET,
    PUSH,
    TYPE,
    DELETE,
    RESTORE
  }

  /** A write with a unique value, and the values and deletions that it was meant to replace. */
  private record Write(
      Phone by,
      long number,
      Kind kind,
      String type,
      String id,
      String value,
      Set<String> replaces) {
    @Override
    public String toString() {
      return "%s %s/%s %s by %s over %s".formatted(kind, type, id, value, by.user, replaces);
    }
  }

  @Test
  void everyWriteIsKeptOrSupersededOrReported(@TempDir Path folder) throws Exception {
    Map<String, Integer> outcomes = new TreeMap<>();
    try (LossyTeams teams = new LossyTeams(folder)) {
      for (long seed = SEED; seed < SEED + SEEDS; seed++) {
        History history = new History(teams, seed);
        history.run();
        assertThat(history.violations(outcomes))
            .as(
                "replay with -Dconverge.seed=%d -Dconverge.seeds=1:%n%s",
                seed, String.join("\n", history.log))
            .isEmpty();
        teams.closePhones();
      }
    }
    System.out.println("outcomes of the writes: " + outcomes);
    if (SEEDS >= 3) {
      assertThat(outcomes).containsKeys("kept", "superseded", "refused", "deleted", "overwritten");
      assertThat(outcomes.getOrDefault(NEEDLESS, 0))
          .isLessThanOrEqualTo(outcomes.get("superseded") / 20);
    }
  }

  private static final class History {
    final List<String> log = new ArrayList<>();
    private final LossyTeams teams;
    private final Random random;
    private final String team;
    private final List<Phone> phones = new ArrayList<>();
    private final List<Write> writes = new ArrayList<>();
    private final Set<Phone> revoked = new HashSet<>();

    /** The confirmed state beneath each write, by its value. */
    private final Map<String, String> bases = new HashMap<>();

    private final Set<String> onConfirmed = new HashSet<>();
    private boolean isCut;

    History(LossyTeams teams, long seed) {
      this.teams = teams;
      this.random = new Random(seed);
      this.team = "t" + seed;
      for (int i = 0; i < 2; i++) {
        teams.create("offer", team + '-' + i);
        teams.create("note", team + '-' + i);
      }
      for (int i = 0; i < 3; i++) {
        phones.add(teams.phone(team + "u" + i, team, i == 0 ? "worker" : "lead", i));
      }
    }

    void run() {
      for (int i = 0; i < STEPS; i++) {
        teams.tick();
        step(phones.get(random.nextInt(phones.size())), random.nextInt(100));
      }
      teams.heal();
      phones.forEach(Phone::settle);
      phones.forEach(Phone::settle);
      // Devices ask about the entities that they have lost whenever the age of a write doubles.
      teams.cluster.pass(Duration.ofDays(10));
      phones.forEach(Phone::settle);
    }

    private void step(Phone phone, int dice) {
      if (dice < 58) {
        write(phone);
      } else if (dice < 86) {
        phone.client.resume();
        log.add(
            phone.user
                + " syncs: "
                + phone.client.sync().completeOnTimeout(null, 2, TimeUnit.SECONDS).join());
        phone.client.pause();
      } else if (dice < 91) {
        int gateway = random.nextInt(3);
        log.add(phone.user + " restarts at " + gateway);
        phone.restartAt(gateway);
        teams.cluster.passBatchDeadline();
      } else if (dice < 94 || (dice < 96 && !revoked.isEmpty())) {
        changeAccess(revoked.isEmpty() ? phone : revoked.iterator().next());
      } else if (dice < 98 || isCut) {
        isCut = !isCut;
        log.add(isCut ? "cut" : "heal");
        (isCut ? (Runnable) teams::cutOffLastNode : (Runnable) teams::heal).run();
      } else {
        log.add("half a day passes");
        teams.cluster.pass(Duration.ofHours(12));
      }
    }

    private void changeAccess(Phone phone) {
      log.add(phone.user + (revoked.contains(phone) ? " returns" : " is revoked"));
      if (revoked.add(phone)) {
        phone.revoke();
      } else {
        revoked.remove(phone);
        phone.admit();
      }
    }

    private void write(Phone phone) {
      String type = random.nextBoolean() ? "offer" : "note";
      String id = team + '-' + random.nextInt(2);
      int dice = random.nextInt(100);
      String field = "f" + random.nextInt(2);
      String value = "<" + writes.size() + ">";
      EdgeDocument document = phone.client.document(type, id);
      JsonNode view = document.view().value();
      bases.put(value, document.token());
      if (document.view().pending() == 0) {
        onConfirmed.add(value);
      }
      Set<String> replaces = new HashSet<>();
      Kind kind;
      Written written;
      if (view.path("deleted").asBoolean()) {
        kind = Kind.RESTORE;
        replaces.addAll(valuesOf(Kind.DELETE, type, id));
        written = document.restore();
      } else if (!view.path("fields").has("team")) {
        return;
      } else if (dice < 10) {
        kind = Kind.DELETE;
        replaces.addAll(valuesIn(view));
        replaces.addAll(valuesOf(Kind.RESTORE, type, id));
        replaces.addAll(type.equals("offer") ? typedBefore(phone, id) : Set.of());
        written = document.delete();
      } else if (dice < 25) {
        kind = Kind.PUSH;
        written = document.push("list", value);
      } else if (dice < 50 && type.equals("offer")) {
        kind = Kind.TYPE;
        written = phone.client.text(id).splice(0, 0, value);
      } else {
        kind = Kind.SET;
        replaces.addAll(valuesIn(view.path("fields").path(field)));
        written = document.set(field, value);
      }
      // Whoever sees a value also replaces what its write has replaced.
      Set<String> seen = Set.copyOf(replaces);
      writes.stream()
          .filter(it -> it.kind == Kind.SET && seen.contains(it.value))
          .forEach(it -> replaces.addAll(it.replaces));
      writes.add(new Write(phone, written.number(), kind, type, id, value, replaces));
      log.add(writes.getLast() + (kind == Kind.SET ? " in " + field : ""));
    }

    private List<String> valuesIn(JsonNode view) {
      return writes.stream().map(Write::value).filter(view.toString()::contains).toList();
    }

    private List<String> valuesOf(Kind kind, String type, String id) {
      return writes.stream()
          .filter(it -> it.kind == kind && it.type.equals(type) && it.id.equals(id))
          .map(Write::value)
          .toList();
    }

    /** Nodes cannot know what a deleter saw of another entity, and assume all that was sent. */
    private List<String> typedBefore(Phone deleter, String id) {
      return writes.stream()
          .filter(it -> it.kind == Kind.TYPE && it.id.equals(id))
          .filter(it -> it.by.equals(deleter) || queued(it).status() != Status.PENDING)
          .map(Write::value)
          .toList();
    }

    private static QueuedWrite queued(Write write) {
      return write.by.client.queue().all().stream()
          .filter(it -> it.number() == write.number)
          .findFirst()
          .orElseThrow();
    }

    /**
     * An unconfirmed write is shown even on top of a state that has defeated it, and is then lost.
     */
    private boolean hasMissedWinners(Write successor, Write write) {
      return onConfirmed.contains(successor.value)
          || bases.get(successor.value).equals(bases.get(write.value));
    }

    private boolean isInFinalState(Write write) {
      JsonNode document = teams.state(write.type + '/' + write.id);
      boolean isDeleted = document.path("deleted").asBoolean();
      return switch (write.kind) {
        case DELETE -> isDeleted;
        case RESTORE -> !isDeleted;
        case TYPE ->
            !isDeleted
                && teams.state("text/" + write.id).path("text").asText().contains(write.value);
        case SET, PUSH -> document.toString().contains(write.value);
      };
    }

    List<String> violations(Map<String, Integer> outcomes) {
      Map<Write, QueuedWrite> ends = new HashMap<>();
      writes.forEach(write -> ends.put(write, queued(write)));
      List<String> violations = new ArrayList<>();
      for (Write write : writes) {
        QueuedWrite end = ends.get(write);
        boolean isReported = write.by.client.queue().refused().contains(end);
        boolean isKept = isInFinalState(write);
        List<Write> successors =
            writes.stream()
                .filter(
                    it -> it.replaces.contains(write.value) && ends.get(it).status() == Status.SAFE)
                .toList();
        if (!isReported && !isKept && successors.isEmpty()) {
          violations.add("lost in silence: " + write + ' ' + end);
        }
        boolean isLost = isReported && end.status() == Status.SAFE;
        // A restore writes all fields, and can lose some of them.
        if (isLost && isKept && write.kind != Kind.RESTORE) {
          violations.add("reported but kept: " + write + ' ' + end);
        }
        if (isLost
            && write.kind == Kind.SET
            && successors.stream()
                .anyMatch(it ->
                    it.kind == Kind.SET && isInFinalState(it) && hasMissedWinners(it, write))) {
          outcomes.merge(NEEDLESS, 1, Integer::sum);
        }
        String unreported = isKept ? "kept" : "superseded";
        outcomes.merge(
            isLost ? end.refusalCode() : isReported ? "refused" : unreported, 1, Integer::sum);
      }
      return violations;
    }
  }
}
