// Node.js cannot issue certificates, and a committed one would need its private key in the repository.
import { generateKeyPairSync, sign, X509Certificate } from 'node:crypto';

/** Encodes a DER value. @param {number} tag @param {Buffer[]} parts */
function der(tag, ...parts) {
  const body = Buffer.concat(parts);
  const { length } = body;
  const size = length < 128 ? [length] : length < 256 ? [0x81, length] : [0x82, length >> 8, length & 255];
  return Buffer.concat([Buffer.from([tag, ...size]), body]);
}

/** @param {Buffer[]} parts */
const sequence = (...parts) => der(0x30, ...parts);
/** @param {number} tag @param {string} digits */
const hex = (tag, digits) => der(tag, Buffer.from(digits, 'hex'));

/** Returns `cert` and `key` for a server on 127.0.0.1, in PEM. */
export function selfSigned() {
  const { publicKey, privateKey } = generateKeyPairSync('ec', { namedCurve: 'P-256' });
  const [version3, serial] = [der(0xa0, hex(2, '02')), hex(2, '01')];
  const ecdsaWithSha256 = sequence(hex(6, '2a8648ce3d040302'));
  const commonName = sequence(der(0x31, sequence(hex(6, '550403'), der(12, Buffer.from('hub')))));
  const validity = sequence(der(23, Buffer.from('200101000000Z')), der(24, Buffer.from('99991231235959Z')));
  const key = publicKey.export({ type: 'spki', format: 'der' });
  const alternativeName = sequence(hex(6, '551d11'), der(4, sequence(hex(0x87, '7f000001'))));
  const extensions = der(0xa3, sequence(alternativeName));
  const signed = sequence(version3, serial, ecdsaWithSha256, commonName, validity, commonName, key, extensions);
  const signature = der(3, Buffer.of(0), sign('sha256', signed, privateKey));
  return {
    cert: new X509Certificate(sequence(signed, ecdsaWithSha256, signature)).toString(),
    key: privateKey.export({ type: 'pkcs8', format: 'pem' }),
  };
}
