package dev.converge.multinode;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * Says which nodes a class of tests needs. They are started before its first test and stopped after
 * its last. Each test begins with all of them running, nothing cut or slow, clocks right; what it
 * needs beyond that of the data of earlier ones, it sees to itself. Test and lifecycle methods take
 * a {@link MultiNode} as a parameter.
 *
 * <p>After a failed test the nodes are started anew, with empty data folders.
 */
@Target(ElementType.TYPE)
@Retention(RetentionPolicy.RUNTIME)
@ExtendWith(MultiNodeExtension.class)
public @interface MultiNodeTest {
  /** The nodes' names; "conductor" is not one. */
  String[] nodes();

  /** The nodes that the tests start themselves. */
  String[] startedLater() default {};

  /** The program that each node runs. */
  Class<? extends TestNode> node() default PekkoNode.class;

  /** Settings of all nodes, HOCON. They win over the harness's own. */
  String config() default "";

  /** Flags of the nodes' JVMs, after the harness's own. */
  String[] jvmFlags() default {};

  /**
   * Puts a proxy in every link, which is needed to {@linkplain MultiNode#slow slow} it or
   * {@linkplain MultiNode#cutOneWay cut it in one direction}. On Linux only, which has more than
   * one loopback address to tell nodes apart by.
   */
  boolean proxies() default false;

  /**
   * Classes with the same group share their nodes, and must say the same of them, if they run one
   * after the other. Without a name a class has nodes of its own.
   */
  String group() default "";

  /** The time limit of a task or barrier in seconds, after which it counts as hanging. */
  int limit() default 60;
}
