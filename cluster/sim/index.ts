/**
 * # The simulated world
 *
 * Time, network, disks and processes; nothing here knows about databases. Time is virtual: integer
 * microseconds from 0, advanced by one event queue ordered by (time, sequence). Idle time is free:
 * an hour without events costs one comparison.
 *
 * ```
 *   Scheduler ── fires ──▶ Network  (a call, a reply, a message arrives)
 *      │                   Disk     (a sync has ended)
 *      │                   Task     (a sleeper wakes)
 *      ▼                   DeadlineQueue (a call is overdue)
 *   Trace  (hash of every event)
 * ```
 *
 * **Two kinds of code.** Protocol logic is synchronous: a message comes in, state changes, messages
 * go out. Code that must wait (a SQL session, two-phase commit) is a generator: `yield*` means "may
 * wait", and a `Task` drives it. There are no promises in here.
 *
 * **A kill drops the stack frames.** A `Process` is one incarnation of a node. `World.kill` marks
 * it dead. Its queued tasks and timers are ignored, no `finally` block runs, and its peers see
 * their connections reset. The data that the node's `Disk` had synced survives.
 *
 * **Determinism contract.** Every random number comes from an `Rng` stream keyed by seed and label.
 * Ties in time are broken by the order of scheduling. No platform clock, timer, promise or random
 * source is reachable. The same seed gives the same sequence of events, and so the same trace hash,
 * in every process.
 *
 * **Faults.** `Faulty` is anything that a fault can be imposed on: a directed link
 * (`link-fault.ts`), a wall clock, a disk. A fault has a label and its own random stream, counts
 * its hits, and leaves nothing behind when it is lifted. Processes can be killed or paused; a
 * paused process loses no events, but receives them late and all at once. `World.kill` ends the
 * process; `Disk.processDied` or `Disk.lostPower` decides what happens to unsynced writes.
 *
 * `Points` are faults inside the code, and count the rare paths that a run has taken.
 *
 * ```
 *   a packet on a link with faults
 *     blocked ── held until TCP's next retransmission; keep-alive times out after 13 s
 *     clogged ── held; released in order when the clog is lifted
 *     lost or corrupt ── retransmitted after 10 ms, 210 ms, 610 ms, …; eight losses time out
 *     delayed ── later; one-way messages keep their order, as on a stream
 *     duplicated, reordered ── one-way messages only: a call gets one response
 * ```
 *
 * A message takes its link's minimum latency plus an exponential tail. A write is durable when a
 * sync that began after it has finished, and a kill keeps a random prefix of the unsynced writes.
 * Wall clocks can be skewed, monotonic clocks cannot.
 *
 * Not modelled: bandwidth and memory. Calls on one connection may overtake each other.
 */
export { Channel } from './channel.ts';
export { Cpu } from './cpu.ts';
export { Disk, type DiskFault } from './disk.ts';
export type { Disruption } from './disruption.ts';
export type { Faulty } from './faulty.ts';
export type { LinkFault } from './link-fault.ts';
export { Mutex } from './mutex.ts';
export { Delivery, KEEPALIVE_US } from './network.ts';
export type { ActivePoint } from './points.ts';
export { type Handler, Process } from './process.ts';
export { hashText, Rng } from './rng.ts';
export { Call, isRpcError, type RpcError } from './rpc.ts';
export { EVENT_HARNESS, type EventTarget, type FiredEvent, type Watchdog } from './scheduler.ts';
export type { Tap } from './tap.ts';
export { Gate, settleAll, sleep, type Task, type Wait } from './task.ts';
export { CHECKPOINT_EVENTS } from './trace.ts';
export { withItem } from './with-item.ts';
export { SimWorld } from './world.ts';
