package dev.converge.node.cli;

import java.util.concurrent.Callable;

/**
 * An example that {@code converge example NAME} runs. Implementations are discovered with {@link
 * java.util.ServiceLoader}, and declare their name, one-line description and options with picocli's
 * {@code @Command}. {@link #call} returns the exit code: 0 if the example behaved as described, and
 * 1 otherwise.
 */
public interface ExampleMain extends Callable<Integer> {}
