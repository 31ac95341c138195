package dev.converge.replica.postgres;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;

/**
 * A password that is read from a file for each login. A reference to the file takes the password's
 * place in the records of the public API, which cannot gain components.
 */
public final class PasswordFile {
  /** No PostgreSQL password can contain this character. */
  private static final String MARK = "\0";

  private PasswordFile() {}

  /** Returns the value that stands for the content of a file. */
  public static String reference(Path file) {
    return MARK + file.toAbsolutePath();
  }

  /** Returns a password itself, or the present content of the file that it refers to. */
  static String resolve(String password) throws SQLException {
    if (!password.startsWith(MARK)) {
      return password;
    }
    Path file = Path.of(password.substring(MARK.length()));
    try {
      return Files.readString(file).replaceFirst("\\r?\\n\\z", "");
    } catch (IOException e) {
      throw new SQLException(
          "the password file %s cannot be read (%s); restore it, or correct password-file"
              .formatted(file, e.getClass().getSimpleName()),
          "28000",
          e);
    }
  }
}
