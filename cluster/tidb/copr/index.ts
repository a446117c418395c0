/**
 * # The coprocessor client
 *
 * This client fetches the rows of a scan from the stores. A reader sends its requests as soon as it
 * is opened, and buffers the responses until its parent reads them. That prefetching is fast but
 * uses memory, so a reader is the first operator to be throttled when the quota is exceeded.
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
 * A *fin* marks the end of the responses of one task.
 *
 * **Tokens.** A reader has one token for each worker. In an ordered scan it has two, and each task
 * has its own channel, which is closed when the task is done. Every task needs a token, so the
 * number of tokens limits the responses that an idle reader buffers. Destroying tokens throttles
 * the reader (`rate-limit.ts`).
 *
 * **Memory.** The bytes of a response are tracked even while it waits for room in the channel, and
 * are released when the reader receives it. The decoded response is then tracked until the next one
 * arrives. Sizes come from formulas (`memory/chunk-bytes.ts`), and nothing is allocated. If
 * tracking a response raises a quota panic, the worker recovers, and sends the error instead of the
 * response, without tracking it.
 *
 * **Errors.** If a region has changed, the same worker locates its ranges again. If the scan
 * encounters a lock, the worker resolves the lock and retries the task. If a store is unreachable
 * or silent for a minute, the next peer is tried, within the backoff budget for that task and
 * region. Slow tasks are logged. A waiting reader polls for KILL every three seconds.
 *
 * **Closing** a reader cancels the workers that wait for a store, abandons the channels, releases
 * the tracked memory and returns the tokens. If the node is killed, the workers are dropped without
 * cleanup, like all its other tasks.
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
