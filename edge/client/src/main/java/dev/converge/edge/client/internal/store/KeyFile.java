package dev.converge.edge.client.internal.store;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import dev.converge.crdt.internal.Hex;
import dev.converge.edge.client.crypto.AesGcm;
import dev.converge.edge.client.store.StorageKeyException;
import dev.converge.edge.client.store.StoreException;
import dev.converge.edge.protocol.internal.Checksum;
import dev.converge.entity.internal.platform.DurableFiles;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.Optional;
import javax.crypto.SecretKey;

/**
 * The file with a folder's data key, encrypted by the app's key. The app's key is thus needed only
 * on opening, which suits a slow hardware key, and can be changed without rewriting the data.
 */
final class KeyFile {
  private static final String FORM = "1";
  private static final List<String> CONTEXT = List.of("data key");

  private final File file;

  KeyFile(File folder) {
    this.file = new File(folder, "edge.key");
  }

  boolean exists() {
    return file.exists();
  }

  /** Decrypts the data key by any of the app's keys, and leaves it encrypted by the first. */
  SecretKey read(List<SecretKey> appKeys) {
    if (appKeys.isEmpty()) {
      throw new StorageKeyException(
          "the data in "
              + file.getParent()
              + " is encrypted; pass its key to EdgeConfig.storageKey");
    }
    byte[] wrapped = wrapped();
    for (SecretKey appKey : appKeys) {
      Optional<SecretKey> dataKey = AesGcm.decrypt(appKey, wrapped, CONTEXT).map(AesGcm::key);
      if (dataKey.isPresent()) {
        return appKey == appKeys.get(0) ? dataKey.get() : write(dataKey.get(), appKeys.get(0));
      }
    }
    throw new StorageKeyException(
        "the data in "
            + file.getParent()
            + " is encrypted with a different key; pass that key, or delete the directory to start over");
  }

  private byte[] wrapped() {
    try {
      for (String line : Files.readAllLines(file.toPath(), ISO_8859_1)) {
        String[] parts = line.split(" ", -1);
        if (parts.length == 3 && line.equals(line(parts[1]))) {
          return Hex.parse(parts[1]);
        }
      }
    } catch (IOException e) {
      throw new StoreException(
          "cannot read " + file + ", which is required to decrypt the device's data", e);
    }
    throw new StoreException(
        file
            + " is corrupt or was written by a newer version;"
            + " restore it, or delete its directory to start over",
        null);
  }

  /** Stores the data key twice, as all data is lost with it, and returns it. */
  SecretKey write(SecretKey dataKey, SecretKey appKey) {
    String line = line(Hex.format(AesGcm.encrypt(appKey, dataKey.getEncoded(), CONTEXT)));
    try {
      DurableFiles.replace(file.toPath(), (line + "\n\n" + line + "\n").getBytes(UTF_8));
      return dataKey;
    } catch (IOException e) {
      throw new StoreException("cannot write " + file + ": " + e.getMessage(), e);
    }
  }

  /** Adds a checksum, which tells damage from a wrong key. */
  private static String line(String wrapped) {
    return FORM + " " + wrapped + " " + Checksum.of(wrapped.getBytes(UTF_8));
  }
}
