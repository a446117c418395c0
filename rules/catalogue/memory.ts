import { declareRules } from '../rule.ts';

/** The contract of a memory quota. */
export const QUOTA_RULES = declareRules(
  { when: 'end', component: 'memory', harm: 'broken rule', row: 'memory' },
  {
    'quota.no-panic': {
      text: 'a memory quota must end a statement with an error, not with a panic or a lost session',
      unit: 'pressured statement',
      subject: 'quota-breach',
      harm: 'crash',
      skips: 'it ended in the known panic, with --known-panic=expect',
      harmName: 'a panic',
    },
    'quota.order': {
      text: 'a statement must be throttled, then spill to disk, and only then be cancelled',
      unit: 'pressured statement',
      subject: 'action-order',
      harmName: 'a wrong reaction to a quota',
    },
    'quota.order.no-action': {
      text: 'an action must be in effect whenever a statement allocates above its quota',
      unit: 'quota breach',
      harmName: 'an ignored quota',
    },
    'quota.order.after-cancel': {
      text: 'a cancelled statement must not be throttled or spilled again',
      unit: 'cancellation',
      harmName: 'a wrong reaction to a quota',
    },
    'quota.order.rate-limit': {
      text: 'the rate limit must throttle only active readers, and leave their last token to the next action',
      unit: 'action',
      harmName: 'a wrong reaction to a quota',
    },
    'quota.order.log': {
      text: 'with the OOM action LOG, a statement above its quota must be logged instead of cancelled',
      unit: 'logged statement',
      harmName: 'a wrong reaction to a quota',
    },
    'quota.order.cancel-last': {
      text: 'a statement must be cancelled only after the milder actions were tried',
      unit: 'cancellation',
      harmName: 'a needless cancellation',
    },
    'quota.overshoot': {
      text: 'a statement at its quota must run the quota actions before it allocates again',
      when: 'event',
      unit: 'quota breach',
      subject: 'quota-overshoot',
      harmName: 'an ignored quota',
    },
    'quota.clean-cancel': {
      text: 'a cancelled statement must return the right error and keep its transaction open',
      skips: 'a fault explains how it ended',
      unit: 'cancellation',
      subject: 'cancelled-session',
      harmName: 'a wrong error',
    },
    'quota.no-leak': {
      text: 'a statement must leak no file or request, and must spill only when an action requests it',
      skips: 'a fault stopped its server before its remains could be examined',
      unit: 'statement',
      subject: 'statement-leaks',
      harm: 'leak',
      harmName: 'leaked resources of a statement',
    },
    'quota.no-leak.resources': {
      text: 'a finished statement must leave no file, request or token',
      unit: 'statement',
      harm: 'leak',
      harmName: 'leaked requests',
      harmNameOfSite: { 'temporary file': 'leaked temporary files' },
    },
    'quota.no-leak.spill': {
      text: 'rows must be spilled only while a spill action is in effect',
      unit: 'spilling statement',
      harmName: 'a needless spill',
    },
    'quota.audit': {
      text: 'operators must track exactly the memory that they hold, and it must count against the quota',
      unit: 'comparison',
      subject: 'memory-tracking',
      when: 'event',
    },
    'quota.audit.held': {
      text: 'the bytes that an operator tracks must be the bytes that it holds',
      unit: 'comparison',
      when: 'event',
      skips: 'it was a write buffer with more than 1,024 writes',
    },
    'quota.audit.tree': {
      text: 'every tracker must be attached, and each total must be the sum of its parts',
      unit: 'tracker',
      when: 'event',
      harmName: 'wrongly tracked memory',
    },
    'quota.audit.chain': {
      text: 'a statement must have its own quota and all its actions, the mildest first',
      unit: 'comparison',
      when: 'event',
    },
    'quota.audit.trigger': {
      text: 'every allocation at the soft limit, or after a kill signal, must run the actions',
      unit: 'allocation',
      when: 'event',
    },
    'quota.audit.spill': {
      text: 'a spill must be requested once, start at the next chunk, and free the rows',
      unit: 'spill step',
      when: 'event',
    },
    'quota.audit.session': {
      text: 'a statement must leave no tracker, byte or kill signal for the next one',
      unit: 'statement',
      harm: 'leak',
      when: 'event',
      harmName: 'leaked memory or state of a session',
    },
    'quota.no-needless-cancel': {
      text: 'a statement must not be cancelled if spilling to disk could have saved it',
      unit: 'cancellation',
      subject: 'needless-cancel',
      harmName: 'a needless cancellation',
    },
    'quota.tmp-storage': {
      text: 'a statement must stop writing temporary files once the node reaches tmp-storage-quota',
      unit: 'disk quota breach',
      subject: 'tmp-storage-limit',
      harmName: 'an ignored limit of temporary storage',
    },
    'quota.server-limit': {
      text: 'a node above its memory limit must cancel its largest sessions, one at a time',
      unit: 'server limit breach',
      subject: 'server-limit',
      harmName: "a wrong reaction to the server's limit",
    },
    'quota.server-limit.reaction': {
      text: 'a node must kill a session within 1 s if it is above its memory limit, and only then',
      unit: 'server limit breach',
      harmName: "a wrong reaction to the server's limit",
    },
    'quota.server-limit.victim': {
      text: 'the victim must be the largest eligible session, one at a time',
      unit: 'victim',
      harmName: "a wrong victim of the server's limit",
    },
    'quota.server-limit.kill': {
      text: 'a killed session must stop growing and receive the right error',
      unit: 'victim',
      skips: 'its node was killed first, or it was only logged, as v6.5 does with the action LOG',
      harmName: "a wrong reaction to the server's limit",
    },
    'quota.gc-trigger': {
      text: "near tidb_server_memory_limit_gc_trigger, a node must raise Go's memory limit at most once a minute",
      unit: 'rise of GC_TOTAL',
      subject: 'gc-trigger',
      harmName: 'a mistimed garbage collection',
    },
    'quota.alarm': {
      text: 'a node above tidb_memory_usage_alarm_ratio must raise an alarm, and record its state',
      unit: 'alarm',
      subject: 'memory-alarm',
      harmName: 'a wrong memory alarm',
    },
    'quota.alarm.timing': {
      text: 'an alarm must come only above its threshold, and again after a minute or a tenth more memory',
      unit: 'alarm',
      harmName: 'a wrong memory alarm',
    },
    'quota.alarm.records': {
      text: 'a record must have the running statements, the heap and the goroutines, and only the newest may be kept',
      unit: 'alarm',
      harmName: 'a wrong memory alarm',
    },
    'quota.memory-usage': {
      text: 'MEMORY_USAGE must count every killed session, and its peak must be at least the heap at any kill',
      unit: 'reading',
      subject: 'memory-usage',
      harmName: 'wrong memory statistics',
    },
    'quota.ops-history': {
      text: 'MEMORY_USAGE_OPS_HISTORY must list the latest 50 kills, with the figures of the log',
      unit: 'reading',
      subject: 'ops-history',
      harmName: 'wrong memory statistics',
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
      text: 'a statement must end within its time limit, or at the latest after KILL',
      skips: 'a fault ended it, or it was killed while it may still have made progress',
      unit: 'execution',
      subject: 'memory-hangs',
      harm: 'no progress',
      harmName: 'a statement that hangs',
    },
    'quota.same-answer': {
      text: 'a statement must have the same result under every quota and plan, and one that fails must change nothing',
      unit: 'result',
      subject: 'results-under-quota',
      harm: 'wrong answer',
    },
    'quota.enforced': {
      text: 'a statement that grows far beyond its quota must be cancelled, and must track what it holds',
      skips: 'the server did not report its peak, or throttling allowed it',
      unit: 'result',
      subject: 'quota-overshoot',
      harmName: 'excess memory',
    },
    'quota.no-leak.files': {
      text: 'a statement must leave no temporary file behind',
      unit: 'pressured statement',
      harm: 'leak',
      harmName: 'leaked temporary files',
    },
    'quota.no-leak.goroutines': {
      text: 'a statement must leave no goroutine behind',
      unit: 'pressured statement',
      harm: 'leak',
      harmName: 'leaked goroutines',
    },
    'memory.searched': {
      text: 'the search must exceed a quota, and not end early',
      unit: 'pressured statement',
      subject: 'memory-search',
      skips: 'the statement failed without pressure, or a fault interrupted its preparation',
    },
    'quota.sweep-complete': {
      text: 'the sweep must exceed a quota, and not end early',
      unit: 'pressured statement',
      subject: 'quota-sweep',
    },
  },
);
