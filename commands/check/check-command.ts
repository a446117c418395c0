import { dirname } from 'node:path';
import { worst } from '../../checker/checker.ts';
import { MODEL_NAMES } from '../../checker/isolation/models.ts';
import type { Anomaly } from '../../checker/recorded/anomaly.ts';
import { WORKLOAD_NAMES } from '../../checker/workloads.ts';
import { printable } from '../../reports/text/printable.ts';
import { oneLine, painted } from '../../reports/text/terminal.ts';
import { count, counted, signed } from '../../reports/wording.ts';
import { oneNamed } from '../../runner/settings/suggest.ts';
import { UsageError } from '../../runner/settings/usage-error.ts';
import { EXIT } from '../../runner/store/exit-code.ts';
import { namesRun } from '../../runner/store/run-folder.ts';
import type { CheckFlags } from '../flags/command-options.ts';
import { hasColour } from '../shared/outcome.ts';
import { isSegment, piecesOf } from './check-files.ts';
import { type CheckedHistory, type CheckRequest, checkHistory } from './check-history.ts';

/** `wavetank check`: judges histories; the worst verdict gives the exit code. */
export async function checkCommand(files: readonly string[], flags: CheckFlags): Promise<number> {
  const request = requestOf(flags);
  const histories: CheckedHistory[] = [];
  for (const file of files) {
    const history = await checkFile(file, request);
    histories.push(history);
    if (flags.json !== true) process.stdout.write(renderHistory(history, hasColour()));
  }
  const verdict = histories.map((history) => history.verdict).reduce(worst);
  if (flags.json === true) {
    process.stdout.write(`${JSON.stringify({ schema: 'wavetank.check/1', verdict, histories })}\n`);
  }
  return EXIT[verdict];
}

/** Runs need the simulator's code, which takes longer to load than most histories to judge. */
async function checkFile(file: string, request: CheckRequest): Promise<CheckedHistory> {
  const folder = isSegment(file) ? dirname(file) : file;
  if (!namesRun(folder)) return checkHistory(file, piecesOf(file), request);
  const { checkRun } = await import('./check-run.ts');
  return checkRun(folder, request);
}

function requestOf({ workload, model, total }: CheckFlags): CheckRequest {
  if (total !== undefined && !/^-?\d{1,15}$/.test(total)) {
    throw new UsageError(`--total: expected a whole number, got "${total}"`);
  }
  return {
    ...(model === undefined ? {} : { model: oneNamed('model', model, MODEL_NAMES) }),
    ...(workload === undefined ? {} : { workload: oneNamed('workload', workload, WORKLOAD_NAMES) }),
    ...(total === undefined ? {} : { total: Number(total) }),
  };
}

export function renderHistory(history: CheckedHistory, colour: boolean): string {
  const { file, workload, verdict, operations, problem, notes, anomalies }: CheckedHistory =
    JSON.parse(JSON.stringify(history), (_, value) =>
      typeof value === 'string' ? printable(value) : value,
    );
  const sign = painted({ colour }, verdict, signed(verdict));
  const size = `${counted(operations.all, 'operation')}, ${count(operations.ok)} ok`;
  const lines = [`${sign}  ${file}: ${workload}, ${size}`];
  if (problem !== '') lines.push(`  ${problem}`);
  lines.push(...notes.map((note) => `  ${note}`));
  for (const anomaly of anomalies) lines.push('', ...anomalyLines(history, anomaly, colour));
  const { weakest, stronger } = history.ruledOut;
  const beyond = stronger.length > 0 ? ' and every stronger model' : '';
  if (weakest.length > 0) lines.push('', `  rules out ${weakest.join(', ')}${beyond}`);
  return `${lines.join('\n')}\n`;
}

function anomalyLines({ allowed }: CheckedHistory, anomaly: Anomaly, colour: boolean): string[] {
  const { name, count: times, text, witnesses, reasons } = anomaly;
  const often = times > 1 ? ` × ${count(times)}` : '';
  const harmless = allowed.includes(name) ? ' (allowed)' : '';
  const names = witnesses.map((_, i) => (reasons.length > 0 ? `T${i + 1} = ` : ''));
  return [
    `  ${painted({ colour }, 'plain', oneLine(name))}${often}${harmless}: ${oneLine(text)}`,
    ...witnesses.map((witness, i) => {
      const by = witness.process < 0 ? '' : `, process ${witness.process}`;
      return `    ${names[i]}operation ${witness.position}${by}: ${oneLine(witness.text)}`;
    }),
    ...reasons.map(({ kind, text: why }, i) => {
      const next = ((i + 1) % reasons.length) + 1;
      return `    T${i + 1} ─${kind}→ T${next}: ${why}`;
    }),
    ...(reasons.length > 0 ? ['    so T1 would have to come before itself'] : []),
  ];
}
