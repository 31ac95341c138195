package dev.converge.client;

import com.fasterxml.jackson.databind.ObjectMapper;

/**
 * The JSON mapper. It has its own class because it is slow to initialize, and a program that only
 * calls {@link ConvergeClient#send} never needs it.
 */
final class Json {
  static final ObjectMapper MAPPER = new ObjectMapper();

  private Json() {}
}
