package dev.converge.node.sync.gateway;

import dev.converge.crdt.binary.BinaryReader;
import dev.converge.crdt.binary.BinaryWriter;
import dev.converge.crdt.binary.DecodingLimits;
import dev.converge.node.security.access.Principal;
import dev.converge.node.security.access.PrincipalJson;
import dev.converge.node.security.access.Role;
import dev.converge.node.security.access.Scopes;
import dev.converge.node.security.access.User;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * A device's message on its way to the gateway that has its session.
 *
 * @param id the number that the response begins with
 * @param node the gateway that has authenticated the caller, and awaits the response
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
record RelayedMessage(long id, String node, String session, Principal who, byte[] message) {
  private static final int FORMAT = 1;

  /** Adds a user under access rules. */
  private static final int WITH_USER = 2;

  byte[] encode() {
    BinaryWriter out = new BinaryWriter(message.length + 256);
    out.writeByte(who.user().isPresent() ? WITH_USER : FORMAT);
    out.writeVarint(id).writeString(node).writeString(session);
    out.writeString(who.name()).writeString(who.role().name());
    for (List<String> scopes : List.of(who.scopes().keys(), who.scopes().types())) {
      out.writeVarint(scopes.size());
      scopes.forEach(out::writeString);
    }
    out.writeString(who.until().map(Instant::toString).orElse(""));
    out.writeString(who.device().orElse(""));
    if (who.user().isPresent()) {
      User user = who.user().get();
      out.writeString(user.id()).writeVarint(user.groups().size());
      user.groups().forEach(out::writeString);
    }
    out.writeBytes(message);
    // These parts are optional.
    Map<String, Object> claims = who.user().map(User::claims).orElse(Map.of());
    if (who.isSubject() || !claims.isEmpty()) {
      out.writeByte(who.isSubject() ? 1 : 0);
    }
    if (!claims.isEmpty()) {
      out.writeString(PrincipalJson.writeClaims(claims));
    }
    return out.toByteArray();
  }

  /** Reads what {@link #encode} gave; throws an unchecked exception for anything else. */
  static RelayedMessage decode(byte[] bytes) {
    BinaryReader in = new BinaryReader(bytes, DecodingLimits.INPUT_SIZE);
    int format = in.readByte();
    if (format != FORMAT && format != WITH_USER) {
      throw in.malformed("a forwarded sync request has the unknown format version " + format);
    }
    long id = in.readNatural();
    String node = in.readString();
    String session = in.readString();
    String name = in.readString();
    Role role = Role.valueOf(in.readString());
    Scopes scopes = new Scopes(strings(in), strings(in));
    Optional<Instant> until = optional(in).map(Instant::parse);
    Optional<String> device = optional(in);
    Optional<User> user =
        format == WITH_USER
            ? Optional.of(new User(in.readString(), Set.copyOf(strings(in))))
            : Optional.empty();
    byte[] message = in.readBytes();
    boolean isSubject = in.remaining() > 0 && in.readByte() == 1;
    if (in.remaining() > 0) {
      Map<String, Object> claims = PrincipalJson.readClaims(in.readString());
      user = user.map(it -> it.withClaims(claims));
    }
    Principal who = new Principal(name, role, scopes, until, device, user, isSubject);
    return new RelayedMessage(id, node, session, who, message);
  }

  private static List<String> strings(BinaryReader in) {
    List<String> strings = new ArrayList<>();
    for (int left = in.readInt(in.remaining()); left > 0; left--) {
      strings.add(in.readString());
    }
    return strings;
  }

  private static Optional<String> optional(BinaryReader in) {
    return Optional.of(in.readString()).filter(text -> !text.isEmpty());
  }

  /** Returns a response: the request's id in eight bytes, then the response to the device. */
  static byte[] response(long id, byte[] body) {
    return ByteBuffer.allocate(Long.BYTES + body.length).putLong(id).put(body).array();
  }

  static long idOf(byte[] response) {
    return ByteBuffer.wrap(response).getLong();
  }

  static byte[] bodyOf(byte[] response) {
    return Arrays.copyOfRange(response, Long.BYTES, response.length);
  }
}
