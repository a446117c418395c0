/**
 * # The MySQL protocol
 *
 * Translates between a client's bytes and a session, so that any MySQL client can talk to a
 * simulated cluster. It is synchronous and owns no socket and no clock, so its caller decides when
 * bytes move. `wavetank serve` moves them over TCP. A test moves them between events, so that a run
 * through a real driver has the same trace as a run without one.
 *
 * ```
 *   bytes ─▶ PacketReader ─▶ WireConnection ─▶ COMMANDS ─▶ Backend (a session)
 *                                 │                             │
 *   bytes ◀─ PacketWriter ◀─ resultPackets ◀────────────────────┘ Reply
 * ```
 *
 * - `packet-reader.ts`, `packet-writer.ts`: frames of at most 16 MiB, numbered.
 * - `byte-reader.ts`, `byte-writer.ts`: integers and strings in the protocol's encodings.
 * - `handshake.ts`, `auth.ts`: greeting, passwords, switching between plugins.
 * - `commands.ts`: one entry per command; `prepared.ts`: the input of EXECUTE.
 * - `column-type.ts`, `responses.ts`, `rows.ts`, `temporal.ts`: the responses.
 * - `backend.ts`: the session, whose promises become replies.
 *
 * **Back-pressure.** A result is encoded in slices. When the peer's buffer is full, the connection
 * pauses in the middle of a result, and resumes when the buffer has drained.
 *
 * **Left out**: TLS and compression; LOCAL INFILE; cursors (COM_STMT_FETCH is error 1421, because
 * results are always returned in full, which the protocol allows); query attributes; character sets
 * other than utf8mb4 on the connection; names of tables in column definitions. A text column's
 * characters are UTF-8; a binary column's are bytes.
 */
export type { Account } from './auth.ts';
export { NONCE_LENGTH } from './auth.ts';
export { SessionBackend } from './backend.ts';
export { WireConnection } from './connection.ts';
