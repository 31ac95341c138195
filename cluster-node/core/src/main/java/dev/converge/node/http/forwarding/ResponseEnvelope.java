package dev.converge.node.http.forwarding;

import dev.converge.node.http.Problem;
import dev.converge.node.http.Responses;
import dev.converge.pekko.remote.Wire;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.pekko.NotUsed;
import org.apache.pekko.http.javadsl.model.ContentType;
import org.apache.pekko.http.javadsl.model.ContentTypes;
import org.apache.pekko.http.javadsl.model.HttpEntities;
import org.apache.pekko.http.javadsl.model.HttpEntity;
import org.apache.pekko.http.javadsl.model.HttpHeader;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.model.headers.RawHeader;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.util.ByteString;

/**
 * A response on its way back from the host of a partition.
 *
 * @param length {@link #STRICT}, {@link #CHUNKED}, or the length of a streamed body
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
  static final long CHUNKED = -1;

  private static final Wire<HttpHeader> HEADER =
      new Wire<>(
          (out, header) -> out.writeString(header.name()).writeString(header.value()),
          in -> RawHeader.create(in.readString(), in.readString()));

  static final Wire<ResponseEnvelope> WIRE =
      Wire.of(ResponseEnvelope.class, Wire.upTo(999).at("status"), HEADER.list().at("headers"));

  private static final Map<String, ContentType> COMMON =
      Stream.<ContentType>of(
              ContentTypes.APPLICATION_JSON,
              ContentTypes.APPLICATION_OCTET_STREAM,
              ContentTypes.NO_CONTENT_TYPE,
              Problem.PROBLEM_JSON,
              Responses.NDJSON)
          .collect(Collectors.toMap(Object::toString, type -> type));

  static ResponseEnvelope of(HttpResponse response, byte[] body, String worker, String rest) {
    List<HttpHeader> headers = new ArrayList<>();
    response.getHeaders().forEach(headers::add);
    HttpEntity entity = response.entity();
    return new ResponseEnvelope(
        response.status().intValue(),
        headers,
        entity.getContentType().toString(),
        entity instanceof HttpEntity.Strict
            ? STRICT
            : entity.getContentLengthOption().orElse(CHUNKED),
        body,
        worker,
        rest);
  }

  static ContentType contentType(String text) {
    ContentType common = COMMON.get(text);
    return common == null ? ContentTypes.parse(text) : common;
  }

  /** Returns the response, whose body continues with {@code more} if it is streamed. */
  HttpResponse response(Supplier<Source<ByteString, NotUsed>> more) {
    HttpResponse response = HttpResponse.create().withStatus(status).addHeaders(headers);
    ContentType type = contentType(contentType);
    ByteString first = ByteString.fromArrayUnsafe(body);
    if (length == STRICT || length == 0) {
      return response.withEntity(type, first);
    }
    Source<ByteString, NotUsed> all =
        rest.isEmpty() ? Source.single(first) : Source.single(first).concatLazy(more.get());
    return response.withEntity(
        length == CHUNKED
            ? HttpEntities.createChunked(type, all)
            : HttpEntities.create(type, length, all));
  }
}
