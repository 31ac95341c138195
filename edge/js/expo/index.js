// The client on iOS and Android, with the native modules of Expo.
/** @import { Platform } from '../client/types.js' */
/** @import { Driver, SqliteOptions } from '../sqlite/types.js' */
import * as Crypto from 'expo-crypto';
import { addNetworkStateListener } from 'expo-network';
import { openDatabaseAsync } from 'expo-sqlite';
import { gunzipSync, gzipSync } from 'fflate';
import { AppState } from 'react-native';
import { demand } from '../client/errors.js';
import { SqliteStore } from '../sqlite/index.js';

const TAG = 16;

/** @param {Uint8Array} bytes */
const unshared = (bytes) => /** @type {Uint8Array<ArrayBuffer>} */ (bytes);

/** @type {Platform['aesGcm']} */
async function aesGcm(bytes) {
  const key = await Crypto.AESEncryptionKey.import(bytes);
  /** @param {Uint8Array} additionalData */
  const authenticated = (additionalData) => (additionalData.length ? { additionalData } : {});
  return {
    async encrypt(nonce, plaintext, additionalData) {
      const options = { nonce: { bytes: nonce }, ...authenticated(additionalData) };
      const sealed = await Crypto.aesEncryptAsync(plaintext, key, options);
      return unshared(await sealed.ciphertext({ includeTag: true, encoding: 'bytes' }));
    },
    async decrypt(nonce, ciphertext, additionalData) {
      const sealed = Crypto.AESSealedData.fromParts(nonce, ciphertext, TAG);
      return unshared(await Crypto.aesDecryptAsync(sealed, key, { output: 'bytes', ...authenticated(additionalData) }));
    },
  };
}

/** @param {() => void} wake */
function onWake(wake) {
  // iOS also passes through `inactive` for a system dialog, during which connections stay open.
  let wasInBackground = AppState.currentState === 'background';
  /** @type {string | undefined} */
  let network;
  const subscriptions = [
    AppState.addEventListener('change', (/** @type {string} */ state) => {
      if (state === 'active' && wasInBackground) wake();
      if (state !== 'inactive') wasInBackground = state === 'background';
    }),
    addNetworkStateListener((/** @type {{ type?: string, isConnected?: boolean }} */ { type, isConnected }) => {
      // Android also reports changes of the signal strength.
      if (network !== `${type} ${isConnected}`) wake();
      network = `${type} ${isConnected}`;
    }),
  ];
  return () => {
    for (const subscription of subscriptions) subscription.remove();
  };
}

/**
 * Hashes and encrypts in native code, because doing so to a photo in JavaScript would block the interface.
 * @type {Platform}
 */
export const platform = {
  getRandomValues: (array) => Crypto.getRandomValues(array),
  sha256: async (bytes) => new Uint8Array(await Crypto.digest(Crypto.CryptoDigestAlgorithm.SHA256, bytes)),
  aesGcm,
  gzip: async (bytes) => unshared(gzipSync(bytes)),
  gunzip: async (bytes) => unshared(gunzipSync(bytes)),
  onWake,
};

/**
 * Opens a database, and returns the options of `EdgeClient.open` for a phone.
 * @param {string} name a file name in the default directory of `expo-sqlite` @param {SqliteOptions} [options]
 * @returns {Promise<{ store: SqliteStore, platform: Platform }>}
 */
export async function expo(name, options) {
  demand(typeof name === 'string' && name, "expo needs the name of a database file, such as 'app.db'");
  // Expo would otherwise give two clients one connection, on which their transactions would mix.
  const database = await openDatabaseAsync(name, { useNewConnection: true });
  /** @type {Driver} */
  const driver = {
    run: (sql, parameters) => database.runAsync(sql, parameters),
    all: (sql, parameters) => database.getAllAsync(sql, parameters),
    close: () => database.closeAsync(),
  };
  return { store: new SqliteStore(driver, options), platform };
}
