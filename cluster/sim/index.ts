/**
 * # The simulated world
 *
 * This folder simulates time, the network, disks and processes, and knows nothing about databases.
 * Time is virtual: it is an integer number of microseconds from 0, and it jumps from one event to
 * the next. One queue holds all events, ordered by their time and then by the order in which they
 * were scheduled. So idle time is free: an hour without events costs one comparison.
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
 * go out. Code that must wait, such as a SQL session or two-phase commit, is a JavaScript
 * generator. Each `yield*` marks a call that may wait, and a `Task` resumes the generator when the
 * wait is over. Neither kind of code uses promises.
 *
 * **A kill runs no cleanup code.** A `Process` is one incarnation of a node, from a start to the
 * next kill. `World.kill` marks the process as dead. The simulator then ignores its queued tasks
 * and timers, so no `finally` block runs, and other nodes see their connections to it reset. The
 * data that the node had synced to its `Disk` survives.
 *
 * **Determinism contract.** Every random number comes from an `Rng` stream keyed by seed and label.
 * Events at the same time fire in the order in which they were scheduled. The code cannot reach a
 * clock, timer, promise or random source of the platform. So the same seed gives the same sequence
 * of events in every operating system process, and with it the same *trace hash*, which is the hash
 * of all events.
 *
 * **Faults.** A fault can be injected into anything that implements `Faulty`: one direction of a
 * network link (`link-fault.ts`), a wall clock, or a disk. Each fault has a label and its own
 * random stream, counts how often it has taken effect, and leaves no state behind when it is
 * healed. A process can also be killed or paused. A paused process loses no events, but receives
 * them all at once when it resumes. `World.kill` only ends the process. `Disk.processDied` or
 * `Disk.lostPower` then decides what happens to its unsynced writes.
 *
 * `Points` holds the *fault points*, which are like TiDB's failpoints: named places where the code
 * can be made to behave in a legal but rare way. `Points` also counts the rare code paths that a
 * run has taken.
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
 * The latency of a message is the minimum latency of its link plus an exponentially distributed
 * delay. A disk write is durable once a sync that began after the write has finished. If only the
 * process dies, its unsynced writes survive too. After a power loss, only a random prefix of them
 * survives. A fault can skew a node's wall clock, but not its monotonic clock.
 *
 * Network bandwidth and physical memory are not modelled. Two RPC calls on one connection may
 * overtake each other.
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
