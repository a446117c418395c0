import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { RunOptions } from '../../runner/settings/options.ts';
import { FILE_LIST, LIST_HEADER } from '../../runner/store/claim/file-list.ts';
import { TRACE_VERSION } from '../../runner/store/version.ts';
import type { WorkerProgram } from '../../runner/worker/worker-process.ts';

const WRITTEN = `${LIST_HEADER}\nwrote run.json\nwrote history-000.ndjson\n`;

/**
 * Behaviour of a scripted worker, instead of a run:
 * - `valid`, `invalid`, `no-progress`, `unknown`, `case-crash`: it reports that result;
 * - `other-trace`: it is valid, but its replay gives another trace;
 * - `replay-crash`: it is valid, but its replay crashes;
 * - `crash`: it throws; `crash-if-warm`: it does if its process has run another seed before;
 * - `memory`: it allocates until the heap is exhausted;
 * - `suicide`: SIGKILL, as from the kernel's OOM killer;
 * - `hang`: it ends on request, as a slow run does; `deaf`: it spins and ignores requests;
 * - `wait`: it is valid, but only after a file `go` has appeared beside the script;
 * - `long`: it runs until it is asked to finish, and passes; `long-unknown` is inconclusive;
 * - `found-…`: its history shows a violation, and then it behaves as the rest of the name says.
 *   Only `found-hang` reports the violation itself, when it is stopped.
 */
export type FakeRun =
  | 'valid'
  | 'invalid'
  | 'no-progress'
  | 'unknown'
  | 'case-crash'
  | 'other-trace'
  | 'replay-crash'
  | 'crash'
  | 'crash-if-warm'
  | 'memory'
  | 'suicide'
  | 'hang'
  | 'deaf'
  | 'wait'
  | 'long'
  | 'long-unknown'
  | 'long-invalid'
  | 'found-hang'
  | 'found-deaf'
  | 'found-suicide'
  | 'found-memory';

/** Writes a worker that behaves as `runs` says for a seed, and as `valid` for every other. */
export function fakeWorker(folder: string, runs: Readonly<Record<string, FakeRun>>): WorkerProgram {
  const script = join(folder, 'worker.mjs');
  writeFileSync(script, `const RUNS = ${JSON.stringify(runs)};\n${SCRIPT}`);
  return { file: process.execPath, before: ['--max-old-space-size=48', script] };
}

const CALLS = 'calls.txt';

/** A task that a worker received, and the worker's process id. */
export interface WorkerCall {
  readonly pid: number;
  readonly run?: RunOptions;
  readonly replay?: string;
}

/** The tasks so far. A line that is still being written does not count. */
export function callsIn(folder: string): WorkerCall[] {
  const path = join(folder, CALLS);
  if (!existsSync(path)) return [];
  const lines = readFileSync(path, 'utf8').split('\n').slice(0, -1);
  return lines.map((line) => JSON.parse(line) as WorkerCall);
}

const SCRIPT = String.raw`
import { appendFileSync, existsSync, mkdirSync, writeFileSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';

const here = dirname(fileURLToPath(import.meta.url));
const answer = (value) => process.send({ answer: value, residentBytes: 1000 });
let tasks = 0;
let stop = () => {};
for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP']) process.on(signal, () => {});
process.on('disconnect', () => process.exit());
process.on('message', (message) => {
  if (message.jobs) return;
  if (message === 'leave') process.disconnect();
  else if (typeof message === 'string') stop(message);
  else {
    const { task } = message;
    tasks++;
    appendFileSync(join(here, '${CALLS}'), JSON.stringify({ pid: process.pid, ...task }) + '\n');
    if (task.replay !== undefined) replay(task.replay);
    else {
      const { seed, case: name } = task.run;
      run(seed, join(task.out, name, '20260101T000000Z-' + seed), task.run);
    }
  }
});

function replay(folder) {
  const does = RUNS[basename(folder).split('-').at(-1)];
  if (does === 'replay-crash') throw new RangeError('replay went wrong');
  const same = does !== 'other-trace';
  const difference = same ? '' : 'the traces part after event 4096';
  answer({ schema: 'wavetank.replay/1', same, hash: 'b', events: 1, difference, interrupted: false });
}

function run(seed, folder, options) {
  mkdirSync(folder, { recursive: true });
  writeFileSync(join(folder, '${FILE_LIST}'), ${JSON.stringify(WRITTEN)});
  const record = { schema: 'wavetank.record/1', startedAt: new Date().toISOString(), options,
    versions: { wavetank: '', node: '', trace: ${TRACE_VERSION} }, platform: '' };
  const keep = (more) =>
    writeFileSync(join(folder, 'run.json'), JSON.stringify({ ...record, ...more }));
  keep({});
  const end = (verdict, exitCode, check, cause) => {
    const value = summary(seed, folder, verdict, exitCode, check, cause);
    keep({ summary: value });
    answer(value);
  };
  const valid = () => end('valid', 0, 'ledger.total-zero', '');
  const finish = (reason, verdict) => {
    const isPlanned = reason === 'wall-time';
    const value = isPlanned && verdict === 'valid'
      ? summary(seed, folder, 'valid', 0, 'run.complete', '')
      : summary(seed, folder, 'unknown', 3, 'run.complete', isPlanned ? '' : 'interrupted');
    value.checks.push({ name: 'ledger.total-zero', verdict, cause: '' });
    answer({ ...value, simulatedSeconds: 50, endedEarly: { reason, atSeconds: 50 } });
  };
  const crash = () => { throw new TypeError('x is not a function'); };
  const acts = {
    valid,
    invalid: () => end('invalid', 1, 'ledger.total-zero', 'summed to ' + seed + ', not 0'),
    'no-progress': () => end('invalid', 4, 'progress.after-heal', 'client-3 had no success'),
    unknown: () => end('unknown', 3, 'faults.healed', 'tikv-0 is not alive'),
    'case-crash': () => end('unknown', 5, 'run.complete', 'safety failed: no such table'),
    'other-trace': valid,
    'replay-crash': valid,
    crash,
    'crash-if-warm': () => (tasks > 1 ? crash() : valid()),
    memory: () => { for (const all = []; ; ) all.push(new Array(100000).fill(seed)); },
    suicide: () => process.kill(process.pid, 'SIGKILL'),
    hang: () => {
      stop = () => end('unknown', 3, 'run.complete', 'interrupted in the safety phase');
    },
    long: () => { stop = (reason) => finish(reason, 'valid'); },
    'long-unknown': () => { stop = (reason) => finish(reason, 'unknown'); },
    'long-invalid': () => {
      stop = acts.invalid;
      const breaches = { spilled: 0, cancelled: 0, panicked: 0 };
      const violations = [{ rule: 'ledger.total-zero', cause: 'summed to 7', atUs: 1 }];
      process.send({ reached: 0, run: { phase: 'safety', runTimeUs: 1, breaches, violations } });
    },
    'found-hang': () => {
      stop = acts.invalid;
    },
    deaf: () => { for (;;); },
    wait: () => {
      const timer = setInterval(() => {
        if (existsSync(join(here, 'go'))) { clearInterval(timer); valid(); }
      }, 20);
      stop = () => { clearInterval(timer); end('unknown', 3, 'run.complete', 'interrupted in x'); };
    },
  };
  const does = RUNS[seed] ?? 'valid';
  if (does.startsWith('found-')) {
    const op = { index: 0, process: 0, f: 'verify', outcome: 'ok', value: { total: '7' } };
    const line = JSON.stringify({ ...op, invokedAtUs: 1, completedAtUs: 2 });
    writeFileSync(join(folder, 'history-000.ndjson'), line + '\n{"index":1,"pro');
  }
  acts[does.replace(/^found-(?!hang)/, '')]();
}

function summary(seed, runDir, verdict, exitCode, name, cause) {
  const violation = { signature: name, rule: name, check: name, component: 'unknown', cause };
  const harm = verdict === 'invalid' && { harm: exitCode === 4 ? 'no progress' : 'corrupt data' };
  return {
    schema: 'wavetank.run/1', verdict, exitCode, cause, seed, runDir, hash: 'abc' + seed,
    simulatedSeconds: 100, wallSeconds: 2, peakMemoryBytes: 1000,
    case: 'ledger', operations: { ok: 1, fail: 0, info: 0 }, faults: [],
    check: verdict === 'valid' ? '' : name, checks: [{ name, verdict, cause }], counters: {},
    ...(verdict !== 'valid' && { violations: [{ ...violation, ...harm }] }),
    ...(cause.startsWith('interrupted') && { interrupted: true }),
  };
}
`;
