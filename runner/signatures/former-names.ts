/**
 * Earlier releases gave some findings other signatures, which stored findings and users' lists of
 * `expected-findings` still have. Those were derived from other parts of the execution, such as
 * its plan instead of its stacks, so an entry cannot be translated before that execution is known.
 */

import { INDEX_ALARM, WRONG_LOOKUP_ERROR } from '../../checker/contract/alarms.ts';
import {
  closesOperator,
  stuckFrames,
  unclosedOwners,
} from '../../checker/contract/blocked-goroutines.ts';
import { type ExecutionRecord, suspectsOf } from '../../checker/contract/execution.ts';
import type { ContractViolation } from '../../checker/contract/finding.ts';
import { topFrame } from '../../checker/contract/go-stack.ts';
import { UNTYPED_CANCELLATION } from '../../checker/contract/panics.ts';
import {
  DIFFERENT_ROWS,
  GOROUTINES,
  MISSING_ROWS,
  symptomOfText,
} from '../../checker/contract/signature.ts';
import type { FindingKind, SignatureParts } from '../../rules/identity.ts';

/** Without a kind, the name has that of its violation. */
type Name = Pick<SignatureParts, 'symptom' | 'suspects'> & { readonly kind?: FindingKind };

type Namer = (violation: ContractViolation, record: ExecutionRecord) => Name[];

const NAMERS: Readonly<Partial<Record<FindingKind, Namer>>> = {
  'wrong result': ofWrongResult,
  'dead server': ofCrash,
  'session panic': ofPanic,
  'worker panic': ofPanic,
  hang: ofHang,
  leak: ofLeak,
  'excess memory': ofExcessMemory,
  'wrong error': ofWrongError,
};

/** The signatures that earlier releases would have given to a violation of this execution. */
export function formerNames(
  violation: ContractViolation,
  record: ExecutionRecord,
): SignatureParts[] {
  const { kind } = violation;
  return (NAMERS[kind]?.(violation, record) ?? []).map((name) => ({ kind, ...name }));
}

/** A wrong result was named after its whole plan, without experiments that find its operator. */
function ofWrongResult(violation: ContractViolation, record: ExecutionRecord): Name[] {
  const { rows = 0, referenceRows = 0 } = record;
  const suspects = suspectsOf(record);
  if (violation.symptom !== MISSING_ROWS && violation.symptom !== DIFFERENT_ROWS) return [];
  if (!violation.suspects?.every((name) => suspects.includes(name))) return [];
  return [{ symptom: rows < referenceRows ? MISSING_ROWS : DIFFERENT_ROWS, suspects }];
}

/** A crash outside TiDB's own code was named after its message alone. */
function ofCrash({ symptom }: ContractViolation, { crash }: ExecutionRecord): Name[] {
  const isFrame = !symptom.includes(' ');
  if (crash === undefined || isFrame) return [];
  return [{ symptom: symptomOfText(crash.value || crash.message) }];
}

/** A cancelled PREPARE, and an operator that is closed twice, were named after their top frame. */
function ofPanic({ symptom, stack = '' }: ContractViolation): Name[] {
  const frame = topFrame(stack);
  return frame === undefined || symptom === UNTYPED_CANCELLATION ? [] : [{ symptom: frame }];
}

/** A hang was named after its plan, or after an outer frame of its stacks. */
function ofHang({ stack }: ContractViolation, record: ExecutionRecord): Name[] {
  const { ending, blocked = [], spinning = '' } = record;
  const suspects = suspectsOf(record);
  if (ending !== 'hung')
    return stack === undefined ? [] : [{ symptom: 'no progress until KILL', suspects }];
  if (topFrame(spinning) !== undefined) return [{ symptom: 'KILL has no effect', suspects }];
  return [blocked[0], blocked.find(closesOperator)]
    .flatMap((one) => topFrame(one ?? '') ?? [])
    .map((symptom) => ({ symptom }));
}

/** A leak was named after its plan, or after any frame in which its goroutines were blocked. */
function ofLeak({ rule, stack }: ContractViolation, record: ExecutionRecord): Name[] {
  const { leaksOnlyChunks, leakedGoroutines: stacks = [] } = record;
  const suspects = suspectsOf(record);
  if (rule === 'quota.no-leak.files')
    return leaksOnlyChunks ? [{ symptom: 'temporary files', suspects }] : [];
  if (rule !== 'quota.no-leak.goroutines' || stack === undefined) return [];
  const byFrame = stuckFrames(stacks).map((frame) => ({ symptom: `${GOROUTINES} at ${frame}` }));
  if (unclosedOwners(stacks).length === 0) return byFrame;
  const byPlan = [suspects, ...suspects.map((operator) => [operator])];
  return [...byPlan.map((names) => ({ symptom: GOROUTINES, suspects: names })), ...byFrame];
}

/** A missing cancellation named every suspect, and not only those that can spill. */
function ofExcessMemory({ symptom }: ContractViolation, record: ExecutionRecord): Name[] {
  return symptom === 'not cancelled' ? [{ symptom, suspects: suspectsOf(record) }] : [];
}

/** Error 8133 always counted as damage, and the two errors of Go's contexts had two names. */
function ofWrongError({ symptom }: ContractViolation, { error = '' }: ExecutionRecord): Name[] {
  if (symptom === WRONG_LOOKUP_ERROR) return [{ kind: 'inconsistency', symptom: INDEX_ALARM }];
  const asCancelled = error.replace('context deadline exceeded', 'context canceled');
  return symptom === symptomOfText(asCancelled) ? [{ symptom: symptomOfText(error) }] : [];
}
