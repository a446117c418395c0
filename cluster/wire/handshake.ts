import { type AuthPlugin, NONCE_LENGTH } from './auth.ts';
import type { ByteReader } from './byte-reader.ts';
import type { ByteWriter } from './byte-writer.ts';
import { CAPABILITY, SERVER_CAPABILITIES, STATUS, TLS_CAPABILITY } from './capabilities.ts';
import { UTF8MB4_BIN } from './column-type.ts';
import type { WireOptions } from './connection.ts';

const PROTOCOL_VERSION = 10;
/** Length of the first part of the nonce, which is all that the old protocol had. */
const NONCE_HEAD = 8;
const RESERVED_GREETING = 10;
const RESERVED_RESPONSE = 23;
const TLS_REQUEST_BYTES = 32;

/** Writes `HandshakeV10`, the server's first packet. */
export function writeGreeting(out: ByteWriter, options: WireOptions): void {
  const { version, connectionId, nonce, account, claimsTls } = options;
  out.u8(PROTOCOL_VERSION);
  out.zeroEnded(version);
  out.u32(connectionId);
  out.raw(nonce.subarray(0, NONCE_HEAD));
  out.u8(0);
  out.u16((SERVER_CAPABILITIES & 0xffff) | (claimsTls ? TLS_CAPABILITY : 0));
  out.u8(options.collation ?? UTF8MB4_BIN);
  out.u16(STATUS.autocommit);
  out.u16(SERVER_CAPABILITIES >>> 16);
  out.u8(NONCE_LENGTH + 1);
  out.skip(RESERVED_GREETING);
  out.raw(nonce.subarray(NONCE_HEAD));
  out.u8(0);
  out.zeroEnded(account.plugin);
}

/** The client's handshake response, or its request to change the user. */
export interface Login {
  /** Those that both sides support. */
  readonly capabilities: number;
  readonly user: string;
  readonly proof: Uint8Array;
  /** Empty: none was named. */
  readonly database: string;
  /** Plugin of the proof; undefined if the client names none, which means the oldest. */
  readonly plugin: string | undefined;
  /** Number of the collation that the client's literals have. */
  readonly collation: number;
}

/** `SSLRequest` is a handshake response that ends before the user's name. */
export function isTlsRequest(payload: Uint8Array): boolean {
  return payload.length === TLS_REQUEST_BYTES;
}

/** Reads `HandshakeResponse41`. */
export function readLogin(reader: ByteReader): Login {
  const capabilities = reader.u32() & SERVER_CAPABILITIES;
  const has = (flag: number): boolean => (capabilities & flag) !== 0;
  reader.skip(4);
  const collation = reader.u8();
  reader.skip(RESERVED_RESPONSE);
  const user = reader.zeroEnded();
  const proof = readProof(reader, capabilities);
  const database = has(CAPABILITY.connectWithDatabase) ? reader.zeroEnded() : '';
  const plugin = has(CAPABILITY.pluginAuth) ? reader.zeroEnded() : undefined;
  return { capabilities, user, proof, database, plugin, collation };
}

function readProof(reader: ByteReader, capabilities: number): Uint8Array {
  if ((capabilities & CAPABILITY.lenencAuthData) !== 0) return reader.lenencBytes();
  if ((capabilities & CAPABILITY.secureConnection) !== 0) return reader.raw(reader.u8());
  return new TextEncoder().encode(reader.zeroEnded());
}

/** Reads COM_CHANGE_USER after its command byte. */
export function readChangeUser(reader: ByteReader, capabilities: number): Login {
  const user = reader.zeroEnded();
  const proof = reader.raw(reader.u8());
  const database = reader.zeroEnded();
  const collation = reader.left > 1 ? reader.u16() : UTF8MB4_BIN;
  const named = reader.left > 0 && (capabilities & CAPABILITY.pluginAuth) !== 0;
  const plugin = named ? reader.zeroEnded() : undefined;
  return { capabilities, user, proof, database, plugin, collation };
}

/** Writes `AuthSwitchRequest`. */
export function writeAuthSwitch(out: ByteWriter, plugin: AuthPlugin, nonce: Uint8Array): void {
  out.u8(0xfe);
  out.zeroEnded(plugin);
  out.raw(nonce);
  out.u8(0);
}

/** Writes caching_sha2_password's "fast auth success". */
export function writeFastAuthOk(out: ByteWriter): void {
  out.u8(1);
  out.u8(3);
}
