package dev.converge.node.http.listener;

import java.nio.ByteBuffer;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLEngineResult;
import javax.net.ssl.SSLEngineResult.HandshakeStatus;
import javax.net.ssl.SSLEngineResult.Status;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSession;
import org.apache.pekko.util.ByteString;

/**
 * Feeds one connection's bytes through an {@link SSLEngine}, which does all of the protocol and the
 * cryptography. No I/O. Not thread-safe.
 */
final class TlsRecords {
  private static final ByteString NONE = ByteString.emptyByteString();
  private static final int RECORD = 16 << 10;

  /** The most that is encrypted ahead of the socket, so a large response is not held twice. */
  private static final int AHEAD = 8 * RECORD;

  /** Room for the largest record; by thread, so that idle connections hold no buffers. */
  private static final ThreadLocal<ByteBuffer> SCRATCH =
      ThreadLocal.withInitial(() -> ByteBuffer.allocate(3 * RECORD));

  private final SSLEngine engine;
  private ByteString partialRecord = NONE;
  private ByteString decrypted = NONE;
  private ByteString unencrypted = NONE;
  private ByteString encrypted = NONE;
  private boolean isInboundDone;
  private boolean isOutboundDone;

  TlsRecords(SSLEngine engine) {
    this.engine = engine;
  }

  /** Takes bytes from the socket, split at any point. */
  void receive(ByteString bytes) throws SSLException {
    // A copy, as the engine decrypts in place.
    ByteBuffer records = ByteBuffer.wrap(partialRecord.concat(bytes).toArray());
    while (records.hasRemaining() && !isInboundDone) {
      ByteBuffer scratch = SCRATCH.get().clear();
      SSLEngineResult result = engine.unwrap(records, scratch);
      if (result.getStatus() == Status.BUFFER_UNDERFLOW) {
        break;
      }
      decrypted = decrypted.concat(produced(result, scratch));
      isInboundDone = result.getStatus() == Status.CLOSED;
      if (!handshake(result.getHandshakeStatus()) && result.bytesConsumed() == 0) {
        break;
      }
    }
    partialRecord = isInboundDone ? NONE : ByteString.fromByteBuffer(records);
  }

  /** Queues bytes of the application for {@link #encrypt}. */
  void send(ByteString bytes) {
    unencrypted = unencrypted.concat(bytes);
  }

  /** Encrypts the next part of the queue, unless a handshake has to hear from the peer first. */
  void encrypt() throws SSLException {
    while (unencrypted.nonEmpty() && encrypted.size() < AHEAD && !isOutboundDone) {
      SSLEngineResult result = wrap(ByteBuffer.wrap(unencrypted.take(RECORD).toArrayUnsafe()));
      unencrypted = unencrypted.drop(result.bytesConsumed());
      if (!handshake(result.getHandshakeStatus()) && result.bytesProduced() == 0) {
        break;
      }
    }
  }

  /** Ends the outbound side with the alert that tells the peer why, also after a failure. */
  void close() {
    engine.closeOutbound();
    try {
      handshake(HandshakeStatus.NEED_WRAP);
    } catch (SSLException e) {
      // The peer learns of the end from the socket instead.
    }
    isOutboundDone = true;
  }

  /** Does what the engine asks for until it needs input; returns whether there was anything. */
  private boolean handshake(HandshakeStatus first) throws SSLException {
    boolean hasAdvanced = false;
    HandshakeStatus status = first;
    while (status != HandshakeStatus.NOT_HANDSHAKING && status != HandshakeStatus.NEED_UNWRAP) {
      if (status == HandshakeStatus.NEED_TASK) {
        engine.getDelegatedTask().run();
      } else if (status == HandshakeStatus.NEED_WRAP
          && wrap(ByteBuffer.allocate(0)).bytesProduced() == 0) {
        break;
      }
      hasAdvanced = true;
      status = engine.getHandshakeStatus();
    }
    return hasAdvanced;
  }

  private SSLEngineResult wrap(ByteBuffer plain) throws SSLException {
    ByteBuffer scratch = SCRATCH.get().clear();
    SSLEngineResult result = engine.wrap(plain, scratch);
    encrypted = encrypted.concat(produced(result, scratch));
    isOutboundDone = result.getStatus() == Status.CLOSED;
    return result;
  }

  private static ByteString produced(SSLEngineResult result, ByteBuffer scratch)
      throws SSLException {
    if (result.getStatus() == Status.BUFFER_OVERFLOW) {
      throw new SSLException("a TLS record exceeds the maximum size");
    }
    return ByteString.fromByteBuffer(scratch.flip());
  }

  ByteString takeDecrypted() {
    ByteString all = decrypted;
    decrypted = NONE;
    return all;
  }

  ByteString takeEncrypted() {
    ByteString all = encrypted;
    encrypted = NONE;
    return all;
  }

  boolean hasDecrypted() {
    return decrypted.nonEmpty();
  }

  boolean hasEncrypted() {
    return encrypted.nonEmpty();
  }

  boolean hasUnencrypted() {
    return unencrypted.nonEmpty();
  }

  boolean isInboundDone() {
    return isInboundDone;
  }

  boolean isOutboundDone() {
    return isOutboundDone;
  }

  SSLSession session() {
    return engine.getSession();
  }
}
