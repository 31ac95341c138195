package dev.converge.multinode.suite;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Random;

/**
 * A seeded row of HTTP/1.1 requests: words of the contract put together as no client should, half
 * of the bodies such as a client might send, some bytes damaged.
 */
final class FuzzedRequests {
  static final String FILE = "photo";
  static final String FILE_HASH =
      "55c64d0fcd6f9d5f7c828093857e3fdfda68478bb4e9bd24d481ef391c7804e8";

  /** An entity that references the file and has it, so that downloads reach their ranges. */
  static final String WITH_FILE = "/v1/entities/note/uploaded";

  /** An entity that references the file but lacks it, so that uploads reach their offsets. */
  static final String WITHOUT_FILE = "/v1/entities/note/announced";

  private static final List<String> METHODS =
      List.of("GET", "GET", "POST", "POST", "POST", "DELETE", "PUT", "PATCH", "HEAD", "OPTIONS");
  private static final List<String> PATHS =
      List.of(
          "/",
          "/v1/data",
          "/v1/data/@",
          "/v1/data/@/changes",
          "/v1/batch",
          "/v1/entities/counter/@",
          "/v1/entities/cart/@",
          "/v1/entities/note/@",
          "/v1/entities/profile/@",
          "/v1/entities/@/@",
          "/v1/entities/counter",
          "/v1/entities/note?states=true",
          "/v1/entities/note?index=@",
          "/v1/entities/note?count=true",
          "/v1/entities/note?count=true&states=true",
          "/v1/entities/note?index=words&search=@",
          "/v1/entities/note?index=words&match=prefix&search=@",
          "/v1/entities/note?index=words&search=a&after=@",
          "/v1/aggregates/@?index=@",
          "/v1/aggregates/note?index=values&group=@",
          "/v1/aggregates/note?index=values&group=1&after=@",
          "/v1/entities/note/@/files/@",
          "/v1/entities/@/@/files/" + FILE_HASH,
          WITH_FILE + "/files/" + FILE_HASH,
          WITHOUT_FILE + "/files/" + FILE_HASH,
          "/v1/types/@",
          "/v1/types/@/indexes",
          "/v1/entities/cart/@/history",
          "/v1/entities/cart/@/past",
          "/v1/entities/cart/@/export",
          "/v1/entities/@/@/readers",
          "/v1/public/@/@",
          "/v1/public/@/@/children?child=@",
          "/v1/entities/cart/@/repair",
          "/v1/entities/profile/@/erase",
          "/v1/shares/reclaim",
          "/v1/conflicts",
          "/v1/conflicts/@",
          "/v1/schedules",
          "/v1/hooks",
          "/v1/hooks/retry",
          "/v1/hooks/cart/@/retry",
          "/v1/hooks/@/@/skip",
          "/v1/feed",
          "/v1/stream",
          "/v1/devices",
          "/v1/devices?user=@",
          "/v1/devices/@",
          "/client/@",
          "/v1/cluster",
          "/v1/status",
          "/v1/region",
          "/v1/entities/cart/@/conflicts",
          "/v1/nodes/@/status",
          "/v1/nodes/node-2/data/@",
          "/console/@",
          "/manual/@",
          "/v1/session",
          "/v1/replicas",
          "/v1/replicas/introduce",
          "/v1/backup",
          "/v1/recording",
          "/v1/openapi.json",
          "/v1/telemetry/d",
          "/health/live",
          "/metrics",
          "/@/@");
  private static final List<String> QUERIES =
      List.of(
          "write",
          "read",
          "consistency",
          "timeout",
          "limit",
          "after",
          "prefix",
          "from",
          "seen",
          "equal",
          "count",
          "type",
          "user",
          "@");
  private static final List<String> VALUES =
      List.of(
          "local",
          "majority",
          "all",
          "session",
          "context",
          "1",
          "-1",
          "0",
          "99999999999",
          "true",
          "2s",
          "1ms",
          "start",
          "end",
          "@",
          "",
          "%00",
          "%ff",
          "%");
  private static final List<String> OFFSETS =
      List.of("0", "0", "0", "1", "-1", "9".repeat(18), "9".repeat(30), "", "@");
  private static final List<String> RANGES =
      List.of(
          "bytes=0-", "bytes=-1", "bytes=9-1", "bytes=0-1,3-4", "bytes=0-" + "9".repeat(30), "@");
  private static final List<String> FIELDS =
      List.of(
          "type",
          "op",
          "by",
          "element",
          "value",
          "field",
          "index",
          "count",
          "text",
          "command",
          "item",
          "quantity",
          "fields",
          "operations",
          "choose",
          "$file",
          "size",
          "key",
          "update",
          "to",
          "@");
  private static final List<String> WORDS =
      List.of(
          "gcounter",
          "pncounter",
          "gset",
          "orset",
          "rwset",
          "lwwset",
          "lwwregister",
          "mvregister",
          "ewflag",
          "dwflag",
          "lwwmap",
          "ormap",
          "rga",
          "text",
          "boundedcounter",
          "increment",
          "decrement",
          "add",
          "remove",
          "set",
          "enable",
          "disable",
          "put",
          "update",
          "insert",
          "delete",
          "transfer",
          "take-over",
          "setQuantity",
          "checkout",
          "patch",
          "replace",
          "@");

  private final Random random;

  FuzzedRequests(Random random) {
    this.random = random;
  }

  private <T> T any(List<T> choice) {
    return choice.get(random.nextInt(choice.size()));
  }

  /** Replaces each @ with an unusual value. */
  private String odd(String pattern) {
    StringBuilder text = new StringBuilder();
    for (int i = 0; i < pattern.length(); i++) {
      char c = pattern.charAt(i);
      if (c == '@') {
        text.append(
            switch (random.nextInt(8)) {
              case 0 -> "%C3%BC%2F%20";
              case 1 -> "%00";
              case 2 -> "%ED%A0%80";
              case 3 -> "x".repeat(random.nextInt(700));
              case 4 -> "..";
              case 5 -> "%zz";
              default -> "k" + random.nextInt(5);
            });
      } else {
        text.append(c);
      }
    }
    return text.toString();
  }

  private String json(int depth) {
    return switch (random.nextInt(depth > 3 ? 7 : 12)) {
      case 0 -> "null";
      case 1 -> "true";
      case 2 -> Integer.toString(random.nextInt(20) - 5);
      case 3 -> "1" + "0".repeat(random.nextInt(1_200));
      case 4 -> "1e" + (random.nextInt(2_000_000) - 1_000_000);
      case 5 -> "\"" + any(WORDS) + "\"";
      case 6 -> "\"\\ud800" + random.nextInt(9) + "\"";
      case 7 -> "[" + json(depth + 1) + "," + json(depth + 1) + "]";
      case 8 -> "[".repeat(random.nextInt(200));
      default -> object(depth);
    };
  }

  private String object(int depth) {
    StringBuilder text = new StringBuilder("{");
    int fields = random.nextInt(5);
    for (int i = 0; i < fields; i++) {
      text.append(i == 0 ? "" : ",").append('"').append(any(FIELDS)).append("\":");
      text.append(random.nextBoolean() ? "\"" + any(WORDS) + "\"" : json(depth + 1));
    }
    return text.append('}').toString();
  }

  /** Generates a body; half of them are plausible client requests. */
  private String body() {
    return switch (random.nextInt(10)) {
      case 0 -> "{\"type\":\"gcounter\",\"op\":\"increment\",\"by\":" + json(9) + "}";
      case 1 -> "{\"type\":\"orset\",\"op\":\"add\",\"element\":" + json(9) + "}";
      case 2 -> "{\"type\":\"lwwregister\",\"op\":\"set\",\"value\":" + json(1) + "}";
      case 3 -> "{\"command\":\"add\",\"item\":" + json(9) + ",\"quantity\":" + json(9) + "}";
      case 4 -> "{\"command\":\"patch\",\"fields\":" + object(1) + "}";
      case 5 -> "{\"operations\":[" + object(2) + "," + object(2) + "]}";
      case 6 -> {
        byte[] noise = new byte[random.nextInt(200)];
        random.nextBytes(noise);
        yield new String(noise, StandardCharsets.ISO_8859_1);
      }
      default -> object(0);
    };
  }

  /** Returns the bytes of the next one, head and body. */
  byte[] next() throws IOException {
    StringBuilder target = new StringBuilder(odd(any(PATHS)));
    for (int i = random.nextInt(3); i > 0; i--) {
      target.append(target.indexOf("?") < 0 ? '?' : '&');
      target.append(odd(any(QUERIES))).append('=').append(odd(any(VALUES)));
    }
    String method = random.nextInt(50) == 0 ? "BREW" : any(METHODS);
    boolean isFile = target.indexOf("/files/") >= 0;
    boolean isUpload = isFile && (method.equals("PATCH") || method.equals("PUT"));
    byte[] body =
        method.equals("POST") || isUpload || random.nextInt(10) == 0
            ? body().getBytes(StandardCharsets.ISO_8859_1)
            : new byte[0];
    StringBuilder head = new StringBuilder(method + " " + target + " HTTP/1.1\r\nHost: node\r\n");
    head.append("Connection: close\r\n");
    if (body.length > 0) {
      int length = random.nextInt(100) == 0 ? body.length + 5 : body.length;
      head.append("Content-Length: ").append(length).append("\r\n");
      head.append("Content-Type: ")
          .append(random.nextInt(20) == 0 ? "text/plain" : "application/json")
          .append("\r\n");
    }
    if (isFile) {
      head.append("Upload-Offset: ").append(odd(any(OFFSETS))).append("\r\n");
      head.append("Range: ").append(odd(any(RANGES))).append("\r\n");
    }
    header(head, "Converge-Context");
    header(head, "Idempotency-Key");
    header(head, "Prefer");
    header(head, "Last-Event-ID");
    head.append("\r\n");
    ByteArrayOutputStream request = new ByteArrayOutputStream();
    request.write(head.toString().getBytes(StandardCharsets.ISO_8859_1));
    request.write(body);
    byte[] bytes = request.toByteArray();
    if (random.nextInt(40) == 0) {
      bytes[random.nextInt(bytes.length)] = (byte) random.nextInt(256);
    }
    return bytes;
  }

  private void header(StringBuilder head, String name) {
    if (random.nextInt(12) == 0) {
      head.append(name).append(": ").append(odd(any(VALUES))).append("\r\n");
    }
  }
}
