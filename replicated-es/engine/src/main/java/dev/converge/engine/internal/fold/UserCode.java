package dev.converge.engine.internal.fold;

import dev.converge.engine.fold.UserCodeException;
import java.util.function.Supplier;

/**
 * The boundary around calls of the application's code. Pekko ends the JVM when a {@link
 * StackOverflowError} or a {@link LinkageError} reaches one of its threads, so errors are turned
 * into exceptions here. The same goes for checked exceptions, which Kotlin and Scala code can throw
 * anywhere.
 */
public final class UserCode {
  private UserCode() {}

  /**
   * Calls the application's code. An unchecked exception passes unchanged, because callers give
   * some of them a meaning.
   *
   * @param what names the code, for the message
   * @throws UserCodeException for an error or a checked exception
   */
  public static <T> T call(String what, Supplier<T> code) {
    try {
      return code.get();
    } catch (RuntimeException e) {
      throw e;
    } catch (Throwable e) {
      throw failure(what, e);
    }
  }

  /**
   * Returns the exception that reports a failure of the application's code.
   *
   * @param what names the code, for the message
   * @throws VirtualMachineError as {@link #rethrowIfFatal} does
   */
  public static UserCodeException failure(String what, Throwable thrown) {
    rethrowIfFatal(thrown);
    return thrown instanceof UserCodeException known
        ? known
        : new UserCodeException(what + " threw " + thrown, thrown);
  }

  /**
   * Rethrows an error that affects the whole JVM, such as an {@link OutOfMemoryError}. Other
   * threads may have failed halfway too, so the process must not continue.
   */
  public static void rethrowIfFatal(Throwable thrown) {
    if (thrown instanceof VirtualMachineError fatal && !(thrown instanceof StackOverflowError)) {
      throw fatal;
    }
  }
}
