package dev.converge.node.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.converge.node.config.TlsConfig;
import java.io.IOException;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.PrivateKey;
import java.security.interfaces.ECPrivateKey;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.bouncycastle.asn1.sec.SECObjectIdentifiers;
import org.bouncycastle.jce.provider.BouncyCastleProvider;
import org.bouncycastle.openssl.jcajce.JcaPEMWriter;
import org.bouncycastle.openssl.jcajce.JcePEMEncryptorBuilder;
import org.bouncycastle.util.io.pem.PemObject;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("integration")
class KeyFilesTest {
  @TempDir Path folder;

  @BeforeEach
  void issue() throws IOException {
    CertificateAuthority authority = CertificateAuthority.in(folder);
    authority.issueNode("node-1", List.of("127.0.0.1", "node-1.example"));
    authority.issueNode("node-2", List.of("127.0.0.2"));
  }

  private TlsConfig files(String certificate, String key) {
    return new TlsConfig(
        folder.resolve(certificate),
        folder.resolve(key),
        folder.resolve("ca.crt"),
        Duration.ofSeconds(1),
        Set.of());
  }

  private void refuses(String certificate, String key, String... said) {
    assertThatThrownBy(() -> KeyFiles.read(files(certificate, key)))
        .isInstanceOf(IOException.class)
        .hasMessageContainingAll(said);
  }

  private static String pem(Object part, String passphrase) throws IOException {
    StringWriter text = new StringWriter();
    try (JcaPEMWriter pem = new JcaPEMWriter(text)) {
      if (passphrase.isEmpty()) {
        pem.writeObject(part);
      } else {
        pem.writeObject(
            part,
            new JcePEMEncryptorBuilder("AES-256-CBC")
                .setProvider(new BouncyCastleProvider())
                .build(passphrase.toCharArray()));
      }
    }
    return text.toString();
  }

  @Test
  void whatTheAuthorityMakesFitsTogetherAndOnlyItsOwnerReadsTheKeys() throws Exception {
    KeyFiles read = KeyFiles.read(files("node-1.crt", "node-1.key"));
    assertThat(read.chain().get(0).getSubjectAlternativeNames().toString())
        .contains("converge:node:node-1", "127.0.0.1", "node-1.example");
    read.chain().get(0).verify(read.authorities().get(0).getPublicKey());
    for (String key : List.of("ca.key", "node-1.key")) {
      assertThat(Files.getPosixFilePermissions(folder.resolve(key)).toString())
          .doesNotContain("GROUP", "OTHERS");
    }
  }

  @Test
  void aCertificateAndTheKeyOfAnotherDoNotPass() {
    refuses(
        "node-1.crt",
        "node-2.key",
        "node-2.key does not match the first certificate",
        "node-1.crt");
  }

  @Test
  void anErrorSaysWhatToDo() throws Exception {
    refuses("none.crt", "node-1.key", "none.crt does not exist");
    refuses("node-1.key", "node-1.key", "node-1.key contains no PEM certificate");
    refuses("node-1.crt", "node-1.crt", "node-1.crt contains no PEM private key");
    KeyPairGenerator generator = KeyPairGenerator.getInstance("RSA");
    generator.initialize(2_048);
    KeyPair pair = generator.generateKeyPair();
    Files.writeString(folder.resolve("secret.key"), pem(pair.getPrivate(), "a passphrase"));
    refuses("node-1.crt", "secret.key", "secret.key is encrypted", "remove the passphrase");
    Files.writeString(folder.resolve("half.crt"), "-----BEGIN CERTIFICATE-----\nAAAA\n");
    refuses("half.crt", "node-1.key", "half.crt");
  }

  @Test
  void olderFormsOfKeysAreReadToo() throws Exception {
    KeyPairGenerator rsa = KeyPairGenerator.getInstance("RSA");
    rsa.initialize(2_048);
    PrivateKey pkcs1 = rsa.generateKeyPair().getPrivate();
    isRead("rsa.key", "RSA PRIVATE KEY", pem(pkcs1, ""), pkcs1);
    KeyPairGenerator curve = KeyPairGenerator.getInstance("EC");
    curve.initialize(256);
    PrivateKey sec1 = curve.generateKeyPair().getPrivate();
    byte[] bytes =
        new org.bouncycastle.asn1.sec.ECPrivateKey(
                256, ((ECPrivateKey) sec1).getS(), SECObjectIdentifiers.secp256r1)
            .getEncoded();
    isRead("ec.key", "EC PRIVATE KEY", pem(new PemObject("EC PRIVATE KEY", bytes), ""), sec1);
  }

  private void isRead(String name, String kind, String pem, PrivateKey key) throws IOException {
    Path file = folder.resolve(name);
    Files.writeString(file, "some words before it\n" + pem.replace("\n", "\r\n"));
    assertThat(pem).contains(kind);
    PrivateKey read = KeyFiles.key(file);
    if (key instanceof ECPrivateKey curve) {
      assertThat(((ECPrivateKey) read).getS()).isEqualTo(curve.getS());
    } else {
      assertThat(read).isEqualTo(key);
    }
  }

  @Test
  void certificatesThatWereJoinedWithoutALineBreakAreAllRead() throws IOException {
    String first = Files.readString(folder.resolve("ca.crt")).strip();
    String second = Files.readString(folder.resolve("node-1.crt"));
    for (String between : List.of("", " ", "\n\uFEFF", "\r\n  ")) {
      Path joined = Files.writeString(folder.resolve("joined.crt"), first + between + second);
      assertThat(KeyFiles.certificates(joined)).as("joined by '%s'", between).hasSize(2);
    }
  }
}
