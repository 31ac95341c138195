package dev.converge.node.http.files;

import dev.converge.node.files.FileKey;
import dev.converge.node.files.FileStore;
import dev.converge.node.http.Call;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.Optional;
import org.apache.pekko.http.javadsl.model.ContentTypes;
import org.apache.pekko.http.javadsl.model.HttpEntities;
import org.apache.pekko.http.javadsl.model.HttpHeader;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.model.ResponseEntity;
import org.apache.pekko.http.javadsl.model.StatusCodes;
import org.apache.pekko.http.javadsl.model.headers.RawHeader;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.util.ByteString;

/** Builds the response with a file's content, which is read as the client takes it. */
final class Download {
  private static final int PIECE_BYTES = 32 << 10;

  /** Users choose the content, so a browser must never render it in the node's origin. */
  private static final List<HttpHeader> HEADERS =
      List.of(
          RawHeader.create("Content-Disposition", "attachment"),
          RawHeader.create("X-Content-Type-Options", "nosniff"),
          RawHeader.create("Content-Security-Policy", "sandbox; default-src 'none'"),
          RawHeader.create("Accept-Ranges", "bytes"));

  private Download() {}

  static HttpResponse of(Call call, FileStore store, FileKey key, long size) {
    String tag = "\"" + key.hash() + "\"";
    HttpResponse response =
        HttpResponse.create().addHeaders(HEADERS).addHeader(RawHeader.create("ETag", tag));
    if (call.header("If-None-Match").filter(known -> known.contains(tag)).isPresent()) {
      return response.withStatus(StatusCodes.NOT_MODIFIED);
    }
    Optional<ByteRange> range =
        call.header("If-Range").orElse(tag).equals(tag)
            ? call.header("Range").flatMap(header -> ByteRange.parse(header, size))
            : Optional.empty();
    if (range.isEmpty()) {
      return response.withEntity(content(store, key, new ByteRange(0, size)));
    }
    return response
        .withStatus(StatusCodes.PARTIAL_CONTENT)
        .addHeader(RawHeader.create("Content-Range", range.get().within(size)))
        .withEntity(content(store, key, range.get()));
  }

  private static ResponseEntity content(FileStore store, FileKey key, ByteRange range) {
    if (range.length() == 0) {
      return HttpEntities.create(ContentTypes.APPLICATION_OCTET_STREAM, new byte[0]);
    }
    // The file is opened only once the body is sent, which that of a HEAD request never is.
    Source<ByteString, ?> bytes =
        Source.<ByteString, RangeReader>unfoldResource(
            () -> new RangeReader(store.open(key, range.start()), range.length()),
            RangeReader::next,
            RangeReader::close);
    return HttpEntities.create(ContentTypes.APPLICATION_OCTET_STREAM, range.length(), bytes);
  }

  /** Reads a given number of bytes in pieces; Pekko calls it on its dispatcher for blocking I/O. */
  private static final class RangeReader {
    private final InputStream in;
    private long remaining;

    RangeReader(InputStream in, long length) {
      this.in = in;
      this.remaining = length;
    }

    Optional<ByteString> next() throws IOException {
      byte[] bytes = in.readNBytes((int) Math.min(PIECE_BYTES, remaining));
      remaining -= bytes.length;
      return bytes.length == 0 ? Optional.empty() : Optional.of(ByteString.fromArrayUnsafe(bytes));
    }

    void close() throws IOException {
      in.close();
    }
  }
}
