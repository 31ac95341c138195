package dev.converge.node.http.files;

import dev.converge.node.files.FileKey;
import dev.converge.node.files.FileStore;
import dev.converge.node.http.Call;
import dev.converge.node.http.message.Body;
import dev.converge.node.http.message.HttpHeader;
import dev.converge.node.http.message.HttpResponse;
import dev.converge.node.http.message.MediaTypes;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.Optional;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.util.ByteString;

/** Builds the response with a file's content, which is read as the client takes it. */
final class Download {
  private static final int PIECE_BYTES = 32 << 10;

  /** Users choose the content, so a browser must never render it in the node's origin. */
  private static final List<HttpHeader> HEADERS =
      List.of(
          new HttpHeader("Content-Disposition", "attachment"),
          new HttpHeader("X-Content-Type-Options", "nosniff"),
          new HttpHeader("Content-Security-Policy", "sandbox; default-src 'none'"),
          new HttpHeader("Accept-Ranges", "bytes"));

  private Download() {}

  static HttpResponse of(Call call, FileStore store, FileKey key, long size) {
    String tag = "\"" + key.hash() + "\"";
    HttpResponse response =
        HttpResponse.create().addHeaders(HEADERS).addHeader(new HttpHeader("ETag", tag));
    if (call.header("If-None-Match").filter(known -> known.contains(tag)).isPresent()) {
      return response.withStatus(304);
    }
    Optional<ByteRange> range =
        call.header("If-Range").orElse(tag).equals(tag)
            ? call.header("Range").flatMap(header -> ByteRange.parse(header, size))
            : Optional.empty();
    if (range.isEmpty()) {
      return response.withBody(content(store, key, new ByteRange(0, size)));
    }
    return response
        .withStatus(206)
        .addHeader(new HttpHeader("Content-Range", range.get().within(size)))
        .withBody(content(store, key, range.get()));
  }

  private static Body content(FileStore store, FileKey key, ByteRange range) {
    if (range.length() == 0) {
      return new Body.Strict(MediaTypes.OCTET_STREAM, new byte[0]);
    }
    // The file is opened only once the body is sent, which that of a HEAD request never is.
    Source<ByteString, ?> bytes =
        Source.<ByteString, RangeReader>unfoldResource(
            () -> new RangeReader(store.open(key, range.start()), range.length()),
            RangeReader::next,
            RangeReader::close);
    return new Body.Streamed(MediaTypes.OCTET_STREAM, range.length(), bytes);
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
