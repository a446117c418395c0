/**
 * # The MySQL protocol
 *
 * This folder translates between a client's bytes and a session, so that any MySQL client can talk
 * to a simulated cluster. The code is synchronous and owns no socket and no clock, so its caller
 * decides when bytes move. `wavetank serve` moves the bytes over TCP. A test moves them between two
 * events of the simulation, so that a run through a real driver has the same trace as a run without
 * one.
 *
 * ```
 *   bytes ─▶ PacketReader ─▶ WireConnection ─▶ COMMANDS ─▶ Backend (a session)
 *                                 │                             │
 *   bytes ◀─ PacketWriter ◀─ resultPackets ◀────────────────────┘ Reply
 * ```
 *
 * - `packet-reader.ts` and `packet-writer.ts` handle the numbered frames of at most 16 MiB.
 * - `byte-reader.ts` and `byte-writer.ts` handle integers and strings in the protocol's encodings.
 * - `handshake.ts` and `auth.ts` send the greeting, check passwords, and switch between
 *   authentication plugins.
 * - `commands.ts` has one entry for each command, and `prepared.ts` reads the input of EXECUTE.
 * - `column-type.ts`, `responses.ts`, `rows.ts` and `temporal.ts` encode the responses.
 * - `backend.ts` wraps the SQL session, and turns the session's promises into replies.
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
