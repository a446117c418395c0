import { expect, test } from 'vitest';
import { CASES, type CaseName } from '../../../cases/index.ts';
import { symptom } from '../../../checker/evidence-parts.ts';
import { drain } from '../../run/run.ts';
import { resolveOptions } from '../../settings/options.ts';
import type { Settings } from '../../settings/settings.ts';
import { assemble } from '../../simulation/assemble.ts';
import { simulate } from '../../simulation/simulate.ts';
import { type Observer, UNWATCHED } from '../../simulation/simulation.ts';
import { Audit } from './audit.ts';
import { Recorder } from './recorder.ts';

async function audited(name: CaseName, settings: Settings, isTapped = true) {
  const small = { preset: 'hot', nemeses: [], runTimeUs: 60_000, concurrency: 5 } as const;
  const options = resolveOptions(name, { ...small, ...settings }, () => '1');
  const { cluster, ...input } = assemble(options, UNWATCHED, drain);
  const audit = new Audit(cluster.truth);
  const recorder = new Recorder(symptom('', ''), 0, (statement) => audit.observe(statement));
  if (isTapped) cluster.watchTraffic(recorder);
  const flaws: string[] = [];
  let statements = 0;
  const operation: Observer['operation'] = (op, origin) => {
    const trace = recorder.completed(op, origin);
    statements += trace.statements.length;
    const flaw = audit.flawOf(trace.statements);
    if (flaw !== undefined) flaws.push(flaw.text);
  };
  const { hash } = await simulate({ ...input, cluster, observer: { ...UNWATCHED, operation } });
  return { flaws, statements, hash };
}

const OTHER_CASES = Object.keys(CASES).filter((name) => name !== 'ledger') as CaseName[];
const RUNS: readonly (readonly [CaseName, Settings])[] = [
  ['ledger', { accounts: 10, concurrency: 2, quotaProbe: 'off' }],
  ...OTHER_CASES.map((name) => [name, {}] as const),
  ['list-append', { isolation: 'read-committed' }],
  ['pbank', { txnMode: 'optimistic' }],
];

test.each(RUNS)(
  'the audit finds no flaw in a healthy run of %s with %j',
  async (name, settings) => {
    const { flaws, statements } = await audited(name, settings);
    expect(statements).toBeGreaterThan(30);
    expect(flaws).toEqual([]);
  },
);

test('recording the traffic does not change the trace', async () => {
  expect((await audited('bank', {})).hash).toBe((await audited('bank', {}, false)).hash);
});
