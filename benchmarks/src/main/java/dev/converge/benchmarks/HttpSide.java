package dev.converge.benchmarks;

import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A server in processes of its own, and the requests to it by the rows of {@link HttpReport}. */
interface HttpSide extends AutoCloseable {
  /** Starts one. */
  interface Factory {
    HttpSide open() throws Exception;
  }

  /** Returns the target of the load. */
  URI url();

  /** Returns the requests of a row; null if there is nothing like it here. */
  HttpLoad.@Nullable Requests requests(String row);

  /** Returns the processes that do the work. */
  Stream<ProcessHandle> processes();

  /** Returns the CPU time of all of them until now. */
  default Duration cpu() {
    return processes()
        .map(process -> process.info().totalCpuDuration().orElse(Duration.ZERO))
        .reduce(Duration.ZERO, Duration::plus);
  }

  @Override
  void close() throws IOException, InterruptedException;
}
