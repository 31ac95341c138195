import java.net.URL;
import java.net.URLClassLoader;
import java.util.Arrays;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * A class loader for javac's processor path that all compilations in one JVM share. By default each
 * of them loads Error Prone again, and the JVM interprets and compiles it again. javac takes this
 * class from {@code -XDprocloader}, and falls back to its default if it is missing.
 */
public final class SharedProcessors extends ClassLoader {
  private static final Map<String, URLClassLoader> LOADERS = new ConcurrentHashMap<>();

  /** Called by javac, which would close the shared loader if it got that one directly. */
  public SharedProcessors(URL[] path, ClassLoader parent) {
    super(LOADERS.computeIfAbsent(Arrays.toString(path), key -> new URLClassLoader(path, parent)));
  }
}
