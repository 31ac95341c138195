package dev.converge.edge.client;

import dev.converge.edge.client.internal.store.SqlDatabase;
import java.io.File;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A platform together with the application's token supplier and user. {@link EdgeConfig} keeps them
 * here because a public record cannot gain a component.
 */
record CredentialPlatform(Platform base, @Nullable Supplier<String> token, @Nullable String user)
    implements Platform {
  static CredentialPlatform of(Platform platform) {
    return platform instanceof CredentialPlatform with
        ? with
        : new CredentialPlatform(platform, null, null);
  }

  /** Returns {@code base} itself if there is nothing to add. */
  static Platform of(Platform base, @Nullable Supplier<String> token, @Nullable String user) {
    Platform plain = of(base).base;
    return token == null && user == null ? plain : new CredentialPlatform(plain, token, user);
  }

  @Override
  public SqlDatabase openDatabase(File file) {
    return base.openDatabase(file);
  }

  @Override
  public long steadyMillis() {
    return base.steadyMillis();
  }

  @Override
  public long wallMillis() {
    return base.wallMillis();
  }

  @Override
  public boolean allowsCleartext(String host) {
    return base.allowsCleartext(host);
  }
}
