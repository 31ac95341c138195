package dev.converge.node.cli.transfer;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;

/** The destination of exported states. */
interface StateWriter {
  void write(String id, JsonNode state) throws IOException;
}
