package dev.converge.node.backup;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.converge.node.files.FileKey;
import dev.converge.pekko.EntityKey;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FilePieceTest {
  private static final FileKey KEY = new FileKey(new EntityKey("job", "1"), "a".repeat(64));

  /** The body of an {@code A} block in version 3. */
  private static final byte[] BODY =
      ("\5job/1" + "@" + KEY.hash() + "\7\1" + "\0\0\0\2hi").getBytes(US_ASCII);

  @Test
  void theFormatOfVersionThreeIsReadAndWritten() throws IOException {
    FilePiece piece = FilePiece.decode(BODY);
    assertThat(piece.key()).isEqualTo(KEY);
    assertThat(piece.offset()).isEqualTo(7);
    assertThat(piece.isLast()).isTrue();
    assertThat(piece.bytes()).isEqualTo("hi".getBytes(US_ASCII));
    assertThat(piece.encode()).isEqualTo(BODY);
  }

  @Test
  void aFileWithoutItsBeginningIsNotRestored(@TempDir Path dataDir) {
    assertThatThrownBy(() -> new FileImport(dataDir).add(FilePiece.decode(BODY)))
        .isInstanceOf(BackupException.class)
        .hasMessageContaining("is missing");
  }
}
