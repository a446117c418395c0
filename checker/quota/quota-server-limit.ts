import type { Findings } from '../findings.ts';
import { uncleanliness } from './quota-cancel.ts';
import {
  amount,
  atLeast,
  blame,
  nameOf,
  type QuotaEvidence,
  type QuotaPick,
  type QuotaStatement,
  unstoppable,
} from './quota-evidence.ts';

/** A node is looked at every 100 ms, by figures that may be 300 ms old. */
const NEGLECT_US = 1_000_000;
/** v8 gives up a victim that does not end, and picks another. */
const GIVE_UP_US = 60_000_000;

/**
 * A node that holds more than `tidb_server_memory_limit` ends sessions, one at a time, until it
 * does not: the largest that may be ended each time, which does not go on growing and is told why.
 */
export function checkServerLimit(findings: Findings, evidence: QuotaEvidence): void {
  const { statements, picks, neglects, version } = evidence;
  const ended = new Map(statements.map((statement) => [nameOf(statement), statement]));
  const previous = new Map<string, QuotaPick>();
  for (const pick of picks) {
    const wrong = wrongPick(pick, version);
    const before = previous.get(pick.node);
    previous.set(pick.node, pick);
    const isEnding = before && (ended.get(nameOf(before))?.endedUs ?? 0) > pick.atUs;
    const gaveUp = before && pick.atUs - before.atUs >= GIVE_UP_US && atLeast(version, [8, 0]);
    if (isEnding && !gaveUp) {
      wrong.push(
        `picked by the server limit while connection ${before.connection} was being ended`,
      );
    }
    wrong.push(...wrongEnd(pick, ended.get(nameOf(pick)), version));
    for (const text of wrong) blame(findings, pick, pick.atUs, text);
  }
  for (const { node, fromUs, untilUs, limit, heap } of neglects) {
    if (untilUs - fromUs <= NEGLECT_US) continue;
    const held = `held up to ${amount(heap)}, its limit is ${amount(limit)}`;
    const seconds = ((untilUs - fromUs) / 1_000_000).toFixed(1);
    findings.add(fromUs, `${node}: ${held}, and for ${seconds} s no session was ended for it`);
  }
}

/** Defects in the choice of a victim. */
function wrongPick({ consumed, peak, exempt, least, rival }: QuotaPick, version: string): string[] {
  const wrong: string[] = [];
  if (exempt) wrong.push('picked by the server limit, though it is exempt');
  if (peak < rival) {
    const held = `held ${amount(peak)} at the most, another ${amount(rival)}`;
    wrong.push(`picked by the server limit as the largest, but it ${held}`);
  }
  if (consumed < least && atLeast(version, [8, 0])) {
    const held = `${amount(consumed)}, less than ${amount(least)}`;
    wrong.push(`picked by the server limit, but it held ${held}`);
  }
  return wrong;
}

/** Defects in the end of a victim; one whose node was killed has none. */
function wrongEnd(pick: QuotaPick, victim: QuotaStatement | undefined, version: string): string[] {
  if (victim === undefined) return [];
  const wrong: string[] = [];
  const allowed = Math.max(pick.peak, pick.consumed + unstoppable(victim));
  if (victim.maxConsumed > allowed) {
    const grown = `from ${amount(pick.consumed)} to ${amount(victim.maxConsumed)}`;
    wrong.push(`went on growing ${grown} after the server limit had picked it`);
  }
  if (victim.errorCode !== undefined || victim.errorText !== undefined) {
    wrong.push(uncleanliness(victim, version));
  } else if (victim.grewPicked && atLeast(version, [7, 6])) {
    // One that did not grow any more ends as if nothing had happened.
    wrong.push('grew after the server limit had picked it, and was answered');
  }
  return wrong;
}
