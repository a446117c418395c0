import { declareRules } from '../rule.ts';

/** The contract of a memory quota. */
export const QUOTA_RULES = declareRules(
  { when: 'end', component: 'memory', harm: 'broken rule', row: 'memory' },
  {
    'quota.no-panic': {
      text: 'a memory quota ends a statement with an error, not with a panic or a lost session',
      unit: 'pressured statement',
      subject: 'quota-breach',
      harm: 'crash',
      skips: 'it ended in the known panic, with --known-panic=expect',
    },
    'quota.order': {
      text: 'a statement is throttled, then spills to disk, and only then is cancelled',
      unit: 'pressured statement',
      subject: 'action-order',
    },
    'quota.order.no-action': {
      text: 'an action is in effect whenever a statement allocates above its quota',
      unit: 'quota breach',
    },
    'quota.order.after-cancel': {
      text: 'a cancelled statement is not throttled or spilled again',
      unit: 'cancellation',
    },
    'quota.order.rate-limit': {
      text: 'the rate limit throttles only active readers, and leaves their last token to the next action',
      unit: 'action',
    },
    'quota.order.log': {
      text: 'with the OOM action LOG, a statement above its quota is logged instead of cancelled',
      unit: 'logged statement',
    },
    'quota.order.cancel-last': {
      text: 'a statement is cancelled only after the milder actions were tried',
      unit: 'cancellation',
    },
    'quota.overshoot': {
      text: 'a statement at its quota runs the quota actions before it allocates again',
      when: 'event',
      unit: 'quota breach',
      subject: 'quota-overshoot',
    },
    'quota.clean-cancel': {
      text: 'a cancelled statement returns the right error and keeps its transaction open',
      skips: 'a fault explains how it ended',
      unit: 'cancellation',
      subject: 'cancelled-session',
    },
    'quota.no-leak': {
      text: 'a statement leaks no file or request, and spills only when an action requests it',
      skips: 'a fault stopped its server before its remains could be examined',
      unit: 'statement',
      subject: 'statement-leaks',
      harm: 'leak',
    },
    'quota.no-leak.resources': {
      text: 'a finished statement leaves no file, request or token',
      unit: 'statement',
      harm: 'leak',
    },
    'quota.no-leak.spill': {
      text: 'rows are spilled only while a spill action is in effect',
      unit: 'spilling statement',
    },
    'quota.audit': {
      text: 'operators track exactly the memory that they hold, and it counts against the quota',
      unit: 'comparison',
      subject: 'memory-tracking',
      when: 'event',
    },
    'quota.audit.held': {
      text: 'the bytes that an operator tracks are the bytes that it holds',
      unit: 'comparison',
      when: 'event',
      skips: 'it was a write buffer with more than 1,024 writes',
    },
    'quota.audit.tree': {
      text: 'every tracker is attached, and each total is the sum of its parts',
      unit: 'tracker',
      when: 'event',
    },
    'quota.audit.chain': {
      text: 'a statement has its own quota and all its actions, the mildest first',
      unit: 'comparison',
      when: 'event',
    },
    'quota.audit.trigger': {
      text: 'every allocation at the soft limit, or after a kill signal, runs the actions',
      unit: 'allocation',
      when: 'event',
    },
    'quota.audit.spill': {
      text: 'a spill is requested once, starts at the next chunk, and frees the rows',
      unit: 'spill step',
      when: 'event',
    },
    'quota.audit.session': {
      text: 'no tracker, byte or kill signal is left for the next statement',
      unit: 'statement',
      harm: 'leak',
      when: 'event',
    },
    'quota.no-needless-cancel': {
      text: 'no statement is cancelled if spilling to disk could have saved it',
      unit: 'cancellation',
      subject: 'needless-cancel',
    },
    'quota.tmp-storage': {
      text: 'a statement stops writing temporary files once the node reaches tmp-storage-quota',
      unit: 'disk quota breach',
      subject: 'tmp-storage-limit',
    },
    'quota.server-limit': {
      text: 'a node above its memory limit cancels its largest sessions, one at a time',
      unit: 'server limit breach',
      subject: 'server-limit',
    },
    'quota.server-limit.reaction': {
      text: 'a node above its memory limit kills a session within 1 s, and no other node does',
      unit: 'server limit breach',
    },
    'quota.server-limit.victim': {
      text: 'the victim is the largest eligible session, one at a time',
      unit: 'victim',
    },
    'quota.server-limit.kill': {
      text: 'a killed session stops growing and receives the right error',
      unit: 'victim',
      skips: 'its node was killed first, or it was only logged, as v6.5 does with the action LOG',
    },
    'quota.gc-trigger': {
      text: "near tidb_server_memory_limit_gc_trigger, a node raises Go's memory limit at most once a minute",
      unit: 'rise of GC_TOTAL',
      subject: 'gc-trigger',
    },
    'quota.alarm': {
      text: 'a node above tidb_memory_usage_alarm_ratio raises an alarm, and records its state',
      unit: 'alarm',
      subject: 'memory-alarm',
    },
    'quota.alarm.timing': {
      text: 'an alarm comes only above its threshold, and again after a minute or a tenth more memory',
      unit: 'alarm',
    },
    'quota.alarm.records': {
      text: 'a record has the running statements, the heap and the goroutines, and only the newest are kept',
      unit: 'alarm',
    },
    'quota.memory-usage': {
      text: 'MEMORY_USAGE counts every killed session, and its peak is at least the heap at any kill',
      unit: 'reading',
      subject: 'memory-usage',
    },
    'quota.ops-history': {
      text: 'MEMORY_USAGE_OPS_HISTORY lists the latest 50 kills, with the figures of the log',
      unit: 'reading',
      subject: 'ops-history',
    },
  },
);

/**
 * Further rules of the contract as a client sees it: in `wavetank quota`, `memory` and on real
 * servers.
 */
export const CLIENT_QUOTA_RULES = declareRules(
  { when: 'end', component: 'memory', harm: 'broken rule', row: 'memory' },
  {
    'quota.ends': {
      text: 'a statement ends within its time limit, or at the latest after KILL',
      skips: 'a fault ended it, or it was killed while it may still have made progress',
      unit: 'execution',
      subject: 'memory-hangs',
      harm: 'no progress',
    },
    'quota.same-answer': {
      text: 'a statement has the same result under every quota and plan, and one that fails changes nothing',
      unit: 'result',
      subject: 'results-under-quota',
      harm: 'wrong answer',
    },
    'quota.enforced': {
      text: 'a statement that grows far beyond its quota is cancelled, and tracks what it holds',
      skips: 'the server did not report its peak, or throttling allowed it',
      unit: 'result',
      subject: 'quota-overshoot',
    },
    'quota.no-leak.files': {
      text: 'a statement leaves no temporary file behind',
      unit: 'pressured statement',
      harm: 'leak',
    },
    'quota.no-leak.goroutines': {
      text: 'a statement leaves no goroutine behind',
      unit: 'pressured statement',
      harm: 'leak',
    },
    'memory.searched': {
      text: 'the search exceeded a quota, and did not end early',
      unit: 'pressured statement',
      subject: 'memory-search',
      skips: 'the statement failed without pressure, or a fault interrupted its preparation',
    },
    'quota.sweep-complete': {
      text: 'the sweep exceeded a quota, and did not end early',
      unit: 'pressured statement',
      subject: 'quota-sweep',
    },
  },
);
