/**
 * # The coprocessor client
 *
 * Fetches the rows of a scan from the stores. A reader sends its requests as soon as it is opened
 * and buffers responses until they are read. That makes it fast, and makes it the first operator to
 * be throttled when the quota is exceeded.
 *
 * ```
 *  ranges ── split at region boundaries ─▶ tasks
 *                                        │ one token each
 *       sender ──▶ queue of 1 ──▶ workers ── CopRequest ──▶ stores
 *                                        │ tracked by the reader
 *                                        ▼
 *                         channel: response, response, fin, response, …
 *                                        │ released
 *                                        ▼
 *    CopIterator.next ──▶ SelectResult.next ── chunk ──▶ TableReader
 *         │ at a fin                │ tracked until the next response
 *         └─ token returned, or destroyed (RateLimitAction)
 * ```
 *
 * **Tokens.** There is one per worker, or two per worker in an ordered scan, where each task has
 * its own channel and closes it when done. Every task needs a token, so the tokens bound the
 * responses that an idle reader buffers. Destroying tokens throttles the reader (`rate-limit.ts`).
 *
 * **Memory.** A response is tracked before the channel has room for it, released when it is
 * received, and tracked again in decoded form until the next one arrives. Sizes come from formulas
 * (`memory/chunk-bytes.ts`); nothing is allocated. If tracking raises a quota panic, the worker
 * recovers and sends the error instead, untracked.
 *
 * **Errors.** If a region has changed, the same worker locates its ranges again. A lock is resolved
 * and the task retried. If a store is unreachable or silent for a minute, the next peer is tried,
 * within the backoff budget for that task and region. Slow tasks are logged. A waiting reader polls
 * for KILL every three seconds.
 *
 * **Closing** cancels the workers that wait for a store, abandons the channels, releases the
 * tracked memory and returns the tokens. Killing the node drops these tasks like any others.
 *
 * Not simulated: store batching, region buckets, extra workers for small tasks, the coprocessor
 * cache. Source: TiDB `store/copr`, `distsql`.
 */
export type {
  ConsumedResponse,
  CopSettings,
  ResponseDetails,
  ScanReader,
} from './cop-scan.ts';
export { SelectResult } from './select-result.ts';
