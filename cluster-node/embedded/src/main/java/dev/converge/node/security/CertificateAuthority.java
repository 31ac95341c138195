package dev.converge.node.security;

import java.io.IOException;
import java.io.StringWriter;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.PrivateKey;
import java.security.SecureRandom;
import java.security.cert.X509Certificate;
import java.security.spec.ECGenParameterSpec;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Date;
import java.util.List;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x500.X500NameBuilder;
import org.bouncycastle.asn1.x500.style.BCStyle;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.ExtendedKeyUsage;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.bouncycastle.asn1.x509.KeyUsage;
import org.bouncycastle.cert.X509CertificateHolder;
import org.bouncycastle.cert.jcajce.JcaX509CertificateConverter;
import org.bouncycastle.cert.jcajce.JcaX509ExtensionUtils;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.openssl.jcajce.JcaPEMWriter;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;
import org.bouncycastle.util.io.pem.PemObject;

/**
 * A certificate authority in a directory, for installations without one: {@code ca.crt}, {@code
 * ca.key}, and a certificate with its key for each name. Keys use the elliptic curve P-256. The CA
 * certificate is valid for 10 years, and issued certificates for one.
 */
public final class CertificateAuthority {
  private static final int AUTHORITY_DAYS = 3_650;
  private static final int DAYS = 365;
  private static final int SERIAL_BITS = 127;

  /** The pattern of valid names, which become file names. */
  private static final String NAME = "[A-Za-z0-9][A-Za-z0-9._-]{0,63}";

  private final Path folder;
  private final SecureRandom random = new SecureRandom();
  private final X509Certificate certificate;
  private final PrivateKey key;

  private CertificateAuthority(Path folder) throws IOException, GeneralSecurityException {
    this.folder = folder;
    Path certificateFile = folder.resolve("ca.crt");
    Path keyFile = folder.resolve("ca.key");
    if (Files.exists(certificateFile)) {
      this.certificate = KeyFiles.certificates(certificateFile).get(0);
      this.key = KeyFiles.key(keyFile);
    } else {
      KeyPair pair = pair();
      this.key = pair.getPrivate();
      this.certificate = issue(name("Converge CA"), pair, AUTHORITY_DAYS, List.of(), null, key);
      write(keyFile, "PRIVATE KEY", key.getEncoded(), true);
      write(certificateFile, "CERTIFICATE", certificate.getEncoded(), false);
    }
  }

  /**
   * Returns the authority in that folder; a new one if there is none.
   *
   * @throws IOException if it cannot be read or written
   */
  public static CertificateAuthority in(Path folder) throws IOException {
    Files.createDirectories(folder);
    try {
      return new CertificateAuthority(folder);
    } catch (GeneralSecurityException e) {
      throw new IOException("cannot create the certificate: " + e.getMessage(), e);
    }
  }

  /**
   * Issues a certificate for a node into {@code NAME.crt} and {@code NAME.key}.
   *
   * @param hosts by which it is reached: names and addresses
   * @throws IllegalArgumentException if one of them is none
   */
  public void issueNode(String name, List<String> hosts) throws IOException {
    List<GeneralName> names = new ArrayList<>();
    names.add(new GeneralName(GeneralName.uniformResourceIdentifier, NodeNames.PREFIX + name));
    for (String host : hosts) {
      boolean isAddress = host.matches("[0-9.]+") || host.contains(":");
      names.add(new GeneralName(isAddress ? GeneralName.iPAddress : GeneralName.dNSName, host));
    }
    issue(name, names);
  }

  /** Issues a certificate for a program that asks nodes, likewise. */
  public void issueClient(String name) throws IOException {
    issue(
        name,
        List.of(
            new GeneralName(
                GeneralName.uniformResourceIdentifier, NodeNames.PROGRAM + checked(name))));
  }

  private static String checked(String name) {
    if (!name.matches(NAME) || name.equals("ca")) {
      throw new IllegalArgumentException(
          "invalid certificate name '"
              + name
              + "': use 1 to 64 characters of [A-Za-z0-9._-]; the name ca is reserved");
    }
    return name;
  }

  private void issue(String name, List<GeneralName> names) throws IOException {
    checked(name);
    try {
      KeyPair pair = pair();
      X509Certificate issued = issue(name(name), pair, DAYS, names, certificate, key);
      write(folder.resolve(name + ".key"), "PRIVATE KEY", pair.getPrivate().getEncoded(), true);
      write(folder.resolve(name + ".crt"), "CERTIFICATE", issued.getEncoded(), false);
    } catch (GeneralSecurityException e) {
      throw new IOException("cannot create the certificate: " + e.getMessage(), e);
    }
  }

  private static X500Name name(String common) {
    return new X500NameBuilder(BCStyle.INSTANCE).addRDN(BCStyle.CN, common).build();
  }

  private KeyPair pair() throws GeneralSecurityException {
    KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
    generator.initialize(new ECGenParameterSpec("secp256r1"), random);
    return generator.generateKeyPair();
  }

  /**
   * @param issuer null for one that issues itself
   */
  private X509Certificate issue(
      X500Name subject,
      KeyPair pair,
      int days,
      List<GeneralName> names,
      @org.jspecify.annotations.Nullable X509Certificate issuer,
      PrivateKey signing)
      throws IOException, GeneralSecurityException {
    Instant now = Instant.now();
    X500Name by =
        issuer == null
            ? subject
            : X500Name.getInstance(issuer.getSubjectX500Principal().getEncoded());
    JcaX509v3CertificateBuilder builder =
        new JcaX509v3CertificateBuilder(
            by,
            new BigInteger(SERIAL_BITS, random).add(BigInteger.ONE),
            // Clocks of nodes differ.
            Date.from(now.minus(1, ChronoUnit.HOURS)),
            Date.from(now.plus(days, ChronoUnit.DAYS)),
            subject,
            pair.getPublic());
    JcaX509ExtensionUtils ids = new JcaX509ExtensionUtils();
    boolean isAuthority = issuer == null;
    builder
        .addExtension(Extension.basicConstraints, true, new BasicConstraints(isAuthority))
        .addExtension(
            Extension.subjectKeyIdentifier, false, ids.createSubjectKeyIdentifier(pair.getPublic()))
        .addExtension(
            Extension.keyUsage,
            true,
            new KeyUsage(
                isAuthority ? KeyUsage.keyCertSign | KeyUsage.cRLSign : KeyUsage.digitalSignature));
    if (issuer != null) {
      builder
          .addExtension(
              Extension.authorityKeyIdentifier, false, ids.createAuthorityKeyIdentifier(issuer))
          .addExtension(
              Extension.extendedKeyUsage,
              false,
              new ExtendedKeyUsage(
                  new KeyPurposeId[] {
                    KeyPurposeId.id_kp_serverAuth, KeyPurposeId.id_kp_clientAuth
                  }))
          .addExtension(
              Extension.subjectAlternativeName,
              false,
              new GeneralNames(names.toArray(GeneralName[]::new)));
    }
    try {
      X509CertificateHolder issued =
          builder.build(new JcaContentSignerBuilder("SHA256withECDSA").build(signing));
      return new JcaX509CertificateConverter().getCertificate(issued);
    } catch (OperatorCreationException e) {
      throw new GeneralSecurityException("cannot sign with the CA's private key", e);
    }
  }

  private static void write(Path file, String type, byte[] content, boolean isSecret)
      throws IOException {
    StringWriter text = new StringWriter();
    try (JcaPEMWriter pem = new JcaPEMWriter(text)) {
      pem.writeObject(
          (org.bouncycastle.util.io.pem.PemObjectGenerator) new PemObject(type, content));
    }
    AtomicFiles.write(file, text.toString().getBytes(StandardCharsets.US_ASCII), isSecret);
  }
}
