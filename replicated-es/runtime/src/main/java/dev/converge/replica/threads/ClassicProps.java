package dev.converge.replica.threads;

import java.util.function.Supplier;
import org.apache.pekko.actor.Actor;
import org.apache.pekko.actor.Props;
import scala.reflect.ClassTag;

/**
 * The props of classic actors. {@code Props.create} takes another type of function in Pekko 2 than
 * in Pekko 1, so a jar that calls it links against only one of them.
 */
public final class ClassicProps {
  private ClassicProps() {}

  /** Returns the props of the actors that a factory creates. */
  public static <T extends Actor> Props of(Class<T> type, Supplier<T> factory) {
    return Props.<T>apply(factory::get, ClassTag.apply(type));
  }
}
