import { expect, test } from 'vitest';
import { CASES, type CaseName } from '../../../cases/index.ts';
import { involved, symptom } from '../../../checker/evidence-parts.ts';
import { RequestAudit } from '../../../cluster/checks/requests/request-audit.ts';
import { render } from '../../../rules/render.ts';
import { type Observer, UNWATCHED } from '../../phases/input-and-result.ts';
import { runPhases } from '../../phases/run-phases.ts';
import { drain } from '../../run/drain.ts';
import { resolveOptions } from '../../settings/options.ts';
import type { Settings } from '../../settings/settings.ts';
import { assemble } from '../../simulation/assemble.ts';
import { Recorder } from './recorder.ts';

async function audited(name: CaseName, settings: Settings, isTapped = true) {
  const small = { preset: 'hot', nemeses: [], runTimeUs: 60_000, concurrency: 5 } as const;
  const options = resolveOptions(name, { ...small, ...settings }, () => '1');
  const { cluster, ...input } = assemble(options, UNWATCHED, drain);
  const audit = new RequestAudit(cluster.truth);
  const recorder = new Recorder(symptom('', ''), 0, (statement) => audit.observe(statement));
  if (isTapped) cluster.watchTraffic(recorder);
  const violations: string[] = [];
  let statements = 0;
  const operation: Observer['operation'] = (op, origin) => {
    const trace = recorder.completed(op, origin);
    statements += trace.statements.length;
    const violation = audit.check(trace.statements, involved(op, ''));
    if (violation !== undefined) violations.push(render(violation.message));
  };
  const { hash } = await runPhases({ ...input, cluster, observer: { ...UNWATCHED, operation } });
  return { violations, statements, hash };
}

// The case `memory` opens connections of its own, whose statements belong to no operation.
const OTHER_CASES = Object.keys(CASES).filter(
  (name) => name !== 'ledger' && name !== 'memory',
) as CaseName[];
const RUNS: readonly (readonly [CaseName, Settings])[] = [
  ['ledger', { accounts: 10, concurrency: 2, quotaProbe: 'off' }],
  ...OTHER_CASES.map((name) => [name, {}] as const),
  ['list-append', { isolation: 'read-committed' }],
  ['pbank', { txnMode: 'optimistic' }],
];

test.each(RUNS)(
  'the audit finds no violation in a healthy run of %s with %j',
  async (name, settings) => {
    const { violations, statements } = await audited(name, settings);
    expect(statements).toBeGreaterThan(30);
    expect(violations).toEqual([]);
  },
);

test('recording the traffic does not change the trace', async () => {
  expect((await audited('bank', {})).hash).toBe((await audited('bank', {}, false)).hash);
});
