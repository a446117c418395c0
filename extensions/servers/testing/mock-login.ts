/** The account of a TiDB after `--initialize-secure`. Source: TiDB `session/bootstrap.go`. */
import { createHash } from 'node:crypto';
import { existsSync, readFileSync, writeFileSync } from 'node:fs';

const HASH_FILE = 'root-hash';
const USER_OFFSET = 36;

export const ACCESS_DENIED = Buffer.from('\x16\0\0\x02\xff\x15\x04#28000Access denied', 'latin1');

export function notePassword(packet: Buffer): void {
  const [, hash] = /ALTER USER 'root'.* AS '\*(\w{40})'/.exec(packet.toString('latin1')) ?? [];
  if (hash !== undefined) writeFileSync(HASH_FILE, hash);
}

/** A client's handshake without its password; undefined if that is wrong, or has not been set. */
export function admitted(greeting: Buffer, handshake: Buffer): Buffer | undefined {
  const at = handshake.indexOf(0, USER_OFFSET) + 1;
  const proof = handshake.subarray(at + 1, at + 1 + (handshake[at] ?? 0));
  if (!existsSync(HASH_FILE)) return undefined;
  const stored = Buffer.from(readFileSync(HASH_FILE, 'utf8'), 'hex');
  const from = greeting.indexOf(0, 5) + 5;
  const nonce = [greeting.subarray(from, from + 8), greeting.subarray(from + 27, from + 39)];
  const mask = sha1(Buffer.concat([...nonce, stored]));
  if (!sha1(proof.map((byte, i) => byte ^ (mask[i] ?? 0))).equals(stored)) return undefined;
  const rest = handshake.subarray(at + 1 + proof.length);
  const packet = Buffer.concat([handshake.subarray(0, at), Buffer.of(0), rest]);
  packet.writeUIntLE(packet.length - 4, 0, 3);
  return packet;
}

function sha1(bytes: Uint8Array): Buffer {
  return createHash('sha1').update(bytes).digest();
}
