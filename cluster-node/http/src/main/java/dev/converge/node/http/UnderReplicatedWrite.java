package dev.converge.node.http;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.converge.node.http.message.HttpResponse;

/**
 * The response to a write that is committed on this node but did not reach its consistency level in
 * time: a problem or, with {@code ?late=accept}, a result that is marked as late.
 */
public final class UnderReplicatedWrite {
  public static final String PARAMETER = "late";

  private UnderReplicatedWrite() {}

  /** Returns whether the client accepts a write that missed its level. */
  public static boolean isAccepted(Call call) {
    String wanted = call.query(PARAMETER, "");
    if (!wanted.isEmpty() && !wanted.equals("accept")) {
      throw Problem.badParameter(
          PARAMETER, "query parameter 'late' must be accept or omitted, not '" + wanted + "'");
    }
    return !wanted.isEmpty();
  }

  /** Returns a copy of the local result, marked as late. */
  public static ObjectNode marked(ObjectNode result) {
    return result.deepCopy().put(PARAMETER, true);
  }

  /** Returns 202, with {@code result} if the client wants a body. */
  public static HttpResponse accepted(Call call, ObjectNode result) {
    HttpResponse response = Responses.afterWrite(call, marked(result));
    return response.withStatus(202);
  }
}
