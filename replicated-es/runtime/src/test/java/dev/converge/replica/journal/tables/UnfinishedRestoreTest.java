package dev.converge.replica.journal.tables;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.converge.replica.journal.DatabaseAddress;
import dev.converge.replica.journal.JournalException;
import org.junit.jupiter.api.Test;

class UnfinishedRestoreTest {
  /** A URL may have a password in it. */
  @Test
  void aDatabaseThatCannotBeReadIsNamedWithoutWhatIsSecret() {
    DatabaseAddress address =
        DatabaseAddress.postgresql("jdbc:postgresql://127.0.0.1:1/shop?password=hidden", "a", "");

    assertThatThrownBy(() -> UnfinishedRestore.isPossibleAt(address))
        .isInstanceOf(JournalException.class)
        .hasMessageContaining("127.0.0.1:1/shop")
        .hasMessageNotContaining("hidden");
  }
}
