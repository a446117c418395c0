import type { PickEvent, UnattendedEvent } from '../../cluster/tidb/index.ts';
import type { Finding, Findings } from '../check.ts';
import { cancelProblem } from './quota-cancel.ts';
import {
  amount,
  atLeast,
  cancelsWithoutPanic,
  type Episode,
  type Episodes,
  nameOf,
  unstoppable,
} from './quota-evidence.ts';
import { blame, type Problem } from './quota-problem.ts';

/** The server limit is checked every 100 ms, against statistics that may be 300 ms old. */
const MAX_REACTION_US = 1_000_000;
/** After this time, v8 stops waiting for a victim that does not end and selects another. */
const GIVE_UP_US = 60_000_000;

/**
 * A node above `tidb_server_memory_limit` kills sessions one at a time until it is below. Each
 * victim is the largest eligible session, stops growing, and receives the right error.
 */
export function checkServerLimit(findings: Findings, evidence: Episodes): number {
  const { statements, picks, neglects, version } = evidence;
  const ended = new Map(statements.map((statement) => [nameOf(statement), statement]));
  const previous = new Map<string, PickEvent>();
  for (const pick of picks) {
    const problems = victimChoiceProblems(pick, version);
    const before = previous.get(pick.node);
    previous.set(pick.node, pick);
    const isEnding = before && (ended.get(nameOf(before))?.endedUs ?? 0) > pick.atUs;
    const gaveUp = before && pick.atUs - before.atUs >= GIVE_UP_US && atLeast(version, [8, 0]);
    if (isEnding && !gaveUp) {
      const other = `connection ${before.connection}`;
      problems.push(wrongVictim(`while ${other} was still being killed`, `${other} ends first`));
    }
    const victim = ended.get(nameOf(pick));
    if (victim !== undefined) problems.push(...victimOutcomeProblems(pick, victim, version));
    for (const problem of problems) blame(findings, victim ?? pick, pick.atUs, problem);
  }
  for (const neglect of neglects) {
    if (neglect.untilUs - neglect.fromUs <= MAX_REACTION_US) continue;
    findings.add(neglect.fromUs, () => describeNeglect(neglect));
  }
  return picks.length + neglects.length;
}

function describeNeglect({ node, fromUs, untilUs, limit, heap }: UnattendedEvent): Finding {
  const usage = `used up to ${amount(heap)} with a limit of ${amount(limit)}`;
  const observed = `killed no session for ${((untilUs - fromUs) / 1_000_000).toFixed(1)} s`;
  return {
    cause: `${node}: ${usage}, but ${observed}`,
    evidence: {
      kind: 'cause',
      component: 'memory',
      subRule: 'quota.server-limit.reaction',
      expected: `a session is killed within ${MAX_REACTION_US / 1_000_000} s`,
      observed,
      nodes: [node],
    },
  };
}

function wrongVictim(how: string, expected: string): Problem {
  const text = `killed by the server memory limit ${how}`;
  return { text, expected, subRule: 'quota.server-limit.victim' };
}

function victimChoiceProblems(
  { consumed, peak, exempt, least, rival }: PickEvent,
  version: string,
): Problem[] {
  const problems: Problem[] = [];
  if (exempt) problems.push(wrongVictim('although it is exempt', 'an exempt statement survives'));
  if (peak < rival) {
    const usage = `its peak was ${amount(peak)} and another's was ${amount(rival)}`;
    const expected = `the session with ${amount(rival)} is killed`;
    problems.push(wrongVictim(`as the largest session, but ${usage}`, expected));
  }
  if (consumed < least && atLeast(version, [8, 0])) {
    const usage = `${amount(consumed)}, less than the minimum of ${amount(least)}`;
    const expected = `a victim that uses at least ${amount(least)}`;
    problems.push(wrongVictim(`although it used only ${usage}`, expected));
  }
  return problems;
}

/** Problems with how a victim ended. */
function victimOutcomeProblems(pick: PickEvent, victim: Episode, version: string): Problem[] {
  const problems: Problem[] = [];
  const allowed = Math.max(pick.peak, pick.consumed + unstoppable(victim));
  // v6.5 kills through the last action, which only logs with `tidb_mem_oom_action = LOG`.
  // It logs once, which can be for the statement's own quota.
  const wasOnlyLogged =
    !cancelsWithoutPanic(version) && victim.steps.some(({ action }) => action === 'log');
  if (victim.maxConsumed > allowed && !wasOnlyLogged) {
    const grown = `from ${amount(pick.consumed)} to ${amount(victim.maxConsumed)}`;
    problems.push({
      text: `kept growing ${grown} after the server memory limit had killed it`,
      expected: `a peak of at most ${amount(allowed)}`,
      observed: `a peak of ${amount(victim.maxConsumed)}`,
    });
  }
  if (victim.errorCode !== undefined || victim.errorText !== undefined) {
    const problem = cancelProblem(victim, version);
    if (problem !== undefined) problems.push(problem);
  } else if (victim.grewPicked && cancelsWithoutPanic(version)) {
    // Only a victim that allocates no more memory may still succeed.
    problems.push({
      text: 'allocated memory after the server memory limit had killed it, and still succeeded',
      expected: 'error 8176 at its next allocation',
    });
  }
  return problems.map((problem) => ({ ...problem, subRule: 'quota.server-limit.kill' }));
}
