package dev.converge.node.http.forwarding;

import dev.converge.node.http.message.Body;
import dev.converge.node.http.message.HttpHeader;
import dev.converge.node.http.message.HttpResponse;
import dev.converge.replica.remote.Wire;
import java.util.List;
import java.util.function.Supplier;
import org.apache.pekko.NotUsed;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.util.ByteString;

/**
 * A response on its way back from the host of a partition.
 *
 * @param length {@link #STRICT}, {@link Body#UNKNOWN}, or the length of a streamed body
 * @param body all of the body, or the first piece of a streamed one
 * @param worker the host
 * @param rest the id under which the host keeps the rest of the body; empty if there is none
 */
@SuppressWarnings("ArrayRecordComponent") // lives for one request and is never compared
record ResponseEnvelope(
    int status,
    List<HttpHeader> headers,
    String contentType,
    long length,
    byte[] body,
    String worker,
    String rest) {
  static final long STRICT = -2;

  private static final Wire<HttpHeader> HEADER =
      new Wire<>(
          (out, header) -> out.writeString(header.name()).writeString(header.value()),
          in -> new HttpHeader(in.readString(), in.readString()));

  static final Wire<ResponseEnvelope> WIRE =
      Wire.of(ResponseEnvelope.class, Wire.upTo(999).at("status"), HEADER.list().at("headers"));

  static ResponseEnvelope of(HttpResponse response, byte[] body, String worker, String rest) {
    long length = response.body() instanceof Body.Strict ? STRICT : response.body().length();
    return new ResponseEnvelope(
        response.status(), response.headers(), response.body().type(), length, body, worker, rest);
  }

  /** Returns the response, whose body continues with {@code more} if it is streamed. */
  HttpResponse response(Supplier<Source<ByteString, NotUsed>> more) {
    if (length == STRICT || length == 0) {
      return new HttpResponse(status, headers, new Body.Strict(contentType, body));
    }
    Source<ByteString, NotUsed> first = Source.single(ByteString.fromArrayUnsafe(body));
    Source<ByteString, NotUsed> all = rest.isEmpty() ? first : first.concatLazy(more.get());
    return new HttpResponse(status, headers, new Body.Streamed(contentType, length, all));
  }
}
