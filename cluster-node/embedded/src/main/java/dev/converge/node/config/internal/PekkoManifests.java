package dev.converge.node.config.internal;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.io.IOException;
import java.net.URL;
import java.util.Collections;
import java.util.Enumeration;
import java.util.List;
import java.util.jar.JarFile;

/**
 * A class loader that hides the manifests of other libraries from an actor system. Pekko reads all
 * manifests to compare the versions of its own modules, and reading one from a signed jar, such as
 * Bouncy Castle's, verifies the jar's signature. That slows down a node's start.
 */
public final class PekkoManifests extends ClassLoader {
  /** Only this wrapper is kept, because another would keep an application's classes loaded. */
  private static final PekkoManifests OWN =
      new PekkoManifests(PekkoManifests.class.getClassLoader());

  private PekkoManifests(ClassLoader parent) {
    super(parent);
  }

  /** Wraps the class loader that Pekko would choose on this thread. */
  public static ClassLoader only() {
    ClassLoader context = Thread.currentThread().getContextClassLoader();
    return only(context == null ? PekkoManifests.class.getClassLoader() : context);
  }

  /** Wraps a class loader. */
  public static ClassLoader only(ClassLoader parent) {
    return isOwn(parent) ? OWN : new PekkoManifests(parent);
  }

  /**
   * Returns the same as {@link ConfigFactory#load()}. That library caches the files of one class
   * loader only, so a start that alternated between two would parse every reference.conf
   * repeatedly.
   */
  public static Config loadConfig() {
    return isOwn(Thread.currentThread().getContextClassLoader())
        ? ConfigFactory.load(OWN)
        : ConfigFactory.load();
  }

  private static boolean isOwn(ClassLoader loader) {
    return loader == OWN || loader == OWN.getParent();
  }

  @Override
  public Enumeration<URL> getResources(String name) throws IOException {
    if (!name.equals(JarFile.MANIFEST_NAME)) {
      return super.getResources(name);
    }
    List<URL> manifests = Collections.list(super.getResources(name));
    manifests.removeIf(manifest -> !manifest.getPath().contains("pekko"));
    return Collections.enumeration(manifests);
  }
}
