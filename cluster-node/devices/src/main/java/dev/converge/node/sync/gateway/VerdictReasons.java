package dev.converge.node.sync.gateway;

import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.converge.edge.protocol.Verdict;
import dev.converge.edge.protocol.internal.BatchPart;
import dev.converge.node.access.GroupCheck;
import dev.converge.node.security.access.User;
import dev.converge.node.sync.partition.EntityCommands;
import dev.converge.node.sync.partition.GatewayNode;
import dev.converge.node.sync.session.OpenSession;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * Checks the reasons in a user's verdicts. A type's code writes them and can quote its state, which
 * may be newer than the groups that admitted the write.
 */
final class VerdictReasons {
  private static final String WITHHELD =
      "the reason is not shown, because the user's access may have changed during the write";

  /** The parts of a batch, and a write that waits for peers, repeat the reason of a refusal. */
  private static final Set<String> QUOTING_RULES =
      Set.of(
          EntityCommands.COMMAND,
          EntityCommands.CODE_FAILED,
          BatchPart.RULE,
          Verdict.PEERS,
          Verdict.HELD);

  private VerdictReasons() {}

  /**
   * Returns the verdicts, without such reasons unless a {@link GroupCheck} passes. A write cannot
   * be repeated like a read.
   *
   * @param writer the user whose groups admitted the writes; null without access rules
   */
  static CompletionStage<List<Verdict>> shownTo(
      @Nullable User writer, OpenSession open, GatewayNode node, List<Verdict> verdicts) {
    if (writer == null || verdicts.stream().noneMatch(VerdictReasons::mayQuoteState)) {
      return completedFuture(verdicts);
    }
    return node.groups()
        .check(open.who().user().orElseThrow())
        .confirm(writer, completedFuture(verdicts))
        .exceptionally(_ -> verdicts.stream().map(VerdictReasons::withoutQuote).toList());
  }

  private static boolean mayQuoteState(Verdict it) {
    return it.is() == Verdict.Is.APPLIED
        ? it.why() != null
        : it.rule() != null && QUOTING_RULES.contains(it.rule());
  }

  private static Verdict withoutQuote(Verdict it) {
    return mayQuoteState(it)
        ? new Verdict(it.name(), it.is(), it.place(), it.rule(), WITHHELD, null, it.after())
        : it;
  }
}
