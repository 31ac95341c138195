package dev.converge.pekko.threads;

import java.util.concurrent.ThreadFactory;

/** Threads that do not keep a process alive. */
public final class Daemon {
  private Daemon() {}

  /** Returns a thread that is not started yet. */
  public static Thread thread(String name, Runnable task) {
    Thread thread = new Thread(task, name);
    thread.setDaemon(true);
    return thread;
  }

  /** Returns a factory of threads of one name, for an executor. */
  public static ThreadFactory threads(String name) {
    return task -> thread(name, task);
  }
}
