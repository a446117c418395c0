import { atLeast, cancelsWithoutPanic } from '../../base/releases.ts';
import type { PickEvent, StatementEvent, UnattendedEvent } from '../../cluster/tidb/index.ts';
import { type Message, say } from '../../rules/message.ts';
import type { StatementViolation } from '../../rules/statement-violation.ts';
import type { StatedViolation } from '../../rules/violation.ts';
import type { CheckCollector } from '../check.ts';
import { cancelViolation, endedInKeyError } from './quota-cancel.ts';
import { type Episode, type Episodes, nameOf } from './quota-evidence.ts';
import { blame } from './quota-violation.ts';

/** The server limit is checked every 100 ms, against statistics that may be 300 ms old. */
const MAX_REACTION_US = 1_000_000;
/** After this time, v8 stops waiting for a victim that does not end and selects another. */
const GIVE_UP_US = 60_000_000;

/**
 * A node above `tidb_server_memory_limit` kills sessions one at a time until it is below. Each
 * victim is the largest eligible session, stops growing, and receives the right error.
 */
export function checkServerLimit(collector: CheckCollector, evidence: Episodes): number {
  const { statements, picks, neglects, version } = evidence;
  const ended = new Map(statements.map((statement) => [nameOf(statement), statement]));
  const previous = new Map<string, PickEvent>();
  for (const pick of picks) {
    const violations = victimChoiceViolations(pick, version);
    const before = previous.get(pick.node);
    previous.set(pick.node, pick);
    const isEnding = before && (ended.get(nameOf(before))?.endedUs ?? 0) > pick.atUs;
    const gaveUp = before && pick.atUs - before.atUs >= GIVE_UP_US && atLeast(version, [8, 0]);
    if (isEnding && !gaveUp) {
      const other = `connection ${before.connection}`;
      violations.push(wrongVictim(`while ${other} was still being killed`, `${other} ends first`));
    }
    const victim = ended.get(nameOf(pick));
    if (victim === undefined || wasOnlyLogged(victim, version))
      collector.skipped['quota.server-limit.kill']++;
    else collector.examined['quota.server-limit.kill']++;
    if (victim !== undefined) violations.push(...victimOutcomeViolations(pick, victim, version));
    for (const violation of violations) blame(collector, victim ?? pick, pick.atUs, violation);
  }
  for (const neglect of neglects) {
    if (neglect.untilUs - neglect.fromUs <= MAX_REACTION_US) continue;
    collector.report('quota.server-limit.reaction', neglect.fromUs, () => describeNeglect(neglect));
  }
  collector.examined['quota.server-limit.victim'] += picks.length;
  collector.examined['quota.server-limit.reaction'] += picks.length + neglects.length;
  return picks.length + neglects.length;
}

function describeNeglect({ node, fromUs, untilUs, limit, heap }: UnattendedEvent): StatedViolation {
  const usage = say`used up to ${{ bytes: heap }} with a limit of ${{ bytes: limit }}`;
  const observed = `killed no session for ${((untilUs - fromUs) / 1_000_000).toFixed(1)} s`;
  return {
    message: say`${{ node }}: ${usage}, but ${observed}`,
    evidence: {
      kind: 'cause',

      expected: `a session is killed within ${MAX_REACTION_US / 1_000_000} s`,
      observed,
      nodes: [node],
    },
  };
}

function wrongVictim(how: Message | string, expected: Message | string): StatementViolation {
  const text = say`killed by the server memory limit ${how}`;
  return { text, expected, rule: 'quota.server-limit.victim' };
}

function victimChoiceViolations(
  { consumed, peak, least, rival }: PickEvent,
  version: string,
): StatementViolation[] {
  const violations: StatementViolation[] = [];
  if (peak < rival) {
    const usage = say`the peak of all its statements was ${{ bytes: peak }} and another's was ${{ bytes: rival }}`;
    const expected = say`the session with ${{ bytes: rival }} is killed`;
    violations.push(wrongVictim(say`as the largest session, but ${usage}`, expected));
  }
  if (consumed < least && atLeast(version, [8, 0])) {
    const usage = say`${{ bytes: consumed }}, less than the minimum of ${{ bytes: least }}`;
    const expected = say`a victim that uses at least ${{ bytes: least }}`;
    violations.push(wrongVictim(say`although it used only ${usage}`, expected));
  }
  return violations;
}

/**
 * v6.5 kills through the last action, which only logs with `tidb_mem_oom_action = LOG`. It logs
 * once, which can be for the statement's own quota.
 */
function wasOnlyLogged({ steps }: Episode, version: string): boolean {
  return !cancelsWithoutPanic(version) && steps.some(({ action }) => action === 'log');
}

/** The response to a request in flight may end a victim before it notices the kill. */
function wasRefusedFirst(victim: Episode, version: string): boolean {
  return endedInKeyError(victim) && (!victim.grewPicked || wasOnlyLogged(victim, version));
}

/** Violations in how a victim ended. */
function victimOutcomeViolations(
  pick: PickEvent,
  victim: Episode,
  version: string,
): StatementViolation[] {
  const violations: Omit<StatementViolation, 'rule'>[] = [];
  const allowed = Math.max(pick.statementPeak, pick.consumed + unstoppable(victim));
  if (victim.maxConsumed > allowed && !wasOnlyLogged(victim, version)) {
    const grown = say`from ${{ bytes: pick.consumed }} to ${{ bytes: victim.maxConsumed }}`;
    violations.push({
      text: say`kept growing ${grown} after the server memory limit had killed it`,
      expected: say`a peak of at most ${{ bytes: allowed }}`,
      observed: say`a peak of ${{ bytes: victim.maxConsumed }}`,
    });
  }
  if (victim.errorCode !== undefined || victim.errorText !== undefined) {
    const violation = wasRefusedFirst(victim, version)
      ? undefined
      : cancelViolation(victim, version);
    if (violation !== undefined) violations.push(violation);
  } else if (victim.grewPicked && !victim.isCancellationUnread && cancelsWithoutPanic(version)) {
    // A victim may still succeed only if it allocates no more memory, or if the kill stopped a
    // worker whose rows the result did not need.
    violations.push({
      text: 'allocated memory after the server memory limit had killed it, and still succeeded',
      expected: 'error 8176 at its next allocation',
    });
  }
  return violations.map((violation) => ({ ...violation, rule: 'quota.server-limit.kill' }));
}

/**
 * Bytes that may still be tracked after a statement should have stopped: one response for each
 * request in flight, at the size of the largest so far, and one allocation per operator. Each
 * worker of a parallel operator notices the kill only at its own next allocation.
 */
function unstoppable({ inFlight }: StatementEvent): number {
  const { answers, largestAnswer, operators, workers, largestCharge } = inFlight;
  return answers * largestAnswer + Math.max(operators, workers) * largestCharge;
}
