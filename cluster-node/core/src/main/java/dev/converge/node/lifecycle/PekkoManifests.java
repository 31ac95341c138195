package dev.converge.node.lifecycle;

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
    return new PekkoManifests(parent);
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
