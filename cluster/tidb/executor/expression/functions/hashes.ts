/** MD5, SHA1, SHA2 and CRC32. */

import { sha256 } from '@noble/hashes/sha2.js';
import { bytesToHex } from '@noble/hashes/utils.js';
import { notSimulated } from '../../../../shared/errors.ts';

export function digest(hash: (bytes: Uint8Array) => Uint8Array, binary: string): string {
  return bytesToHex(hash(Uint8Array.from(binary, (byte) => byte.charCodeAt(0))));
}

export function sha2(binary: string, bits: number): string | null {
  if (bits === 0 || bits === 256) return digest(sha256, binary);
  if (![224, 384, 512].includes(bits)) return null;
  throw notSimulated(`SHA2 of ${bits} bits`);
}

/** The polynomial of zlib, bits reversed. */
const POLYNOMIAL = 0xedb88320;

export function crc32(binary: string): number {
  let crc = -1;
  for (let at = 0; at < binary.length; at++) {
    crc ^= binary.charCodeAt(at);
    for (let bit = 0; bit < 8; bit++) crc = (crc >>> 1) ^ (crc & 1 ? POLYNOMIAL : 0);
  }
  return ~crc >>> 0;
}
