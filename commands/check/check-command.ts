import { dirname } from 'node:path';
import { count, counted } from '../../base/counted.ts';
import { UsageError } from '../../base/usage-error.ts';
import { MODEL_NAMES } from '../../checker/isolation/models.ts';
import type { InitialValue } from '../../checker/linear/register-checker.ts';
import type { HistoryAnomaly } from '../../checker/recorded/anomaly.ts';
import { WORKLOAD_NAMES } from '../../checker/workload/workloads.ts';
import { fitted, oneLine, painted } from '../../reports/terminal/terminal.ts';
import { signed } from '../../reports/wording/wording.ts';
import { worst } from '../../rules/verdict.ts';
import { oneNamed } from '../../runner/settings/suggest.ts';
import { EXIT } from '../../runner/store/exit-code.ts';
import { namesRun } from '../../runner/store/run-folder.ts';
import { readEach, reportUnreadable, type UnreadableFile } from '../shared/each-file.ts';
import { printJson, terminal } from '../shared/output.ts';
import { type CheckedHistory, type CheckRequest, checkHistory } from './check-history.ts';
import type { CheckFlags } from './check-options.ts';
import { historyChunks, isSegment } from './history-files.ts';

/**
 * `wavetank check`: the worst verdict gives the exit code. An unreadable file among several gives
 * the code of a usage error, unless another file is invalid.
 */
export async function checkCommand(files: readonly string[], flags: CheckFlags): Promise<number> {
  const request = requestOf(flags);
  const look = terminal();
  const histories: CheckedHistory[] = [];
  const unreadable = await readEach(files, async (file) => {
    const history = await checkFile(file, request, flags);
    histories.push(history);
    if (flags.json !== true)
      process.stdout.write(fitted(look, renderHistory(history, look.colour)));
  });
  reportUnreadable(unreadable, histories.length);
  const atBest = unreadable.length > 0 ? 'unknown' : 'valid';
  const verdict = histories.map((history) => history.verdict).reduce(worst, atBest);
  if (flags.json === true) {
    const result: CheckReport = { schema: 'wavetank.check/1', verdict, histories, unreadable };
    printJson(result);
  }
  return unreadable.length > 0 && verdict !== 'invalid' ? EXIT.usage : EXIT[verdict];
}

/** The result of `wavetank check --json`. */
export interface CheckReport {
  readonly schema: 'wavetank.check/1';
  /** The worst of all files, and at best `unknown` if one is unreadable. */
  readonly verdict: CheckedHistory['verdict'];
  readonly histories: readonly CheckedHistory[];
  readonly unreadable: readonly UnreadableFile[];
}

/** A run needs the simulator, which takes longer to load than most histories take to check. */
async function checkFile(
  file: string,
  request: CheckRequest,
  flags: CheckFlags,
): Promise<CheckedHistory> {
  const folder = isSegment(file) ? dirname(file) : file;
  if (!namesRun(folder)) return checkHistory(file, historyChunks(file), request);
  const { checkRun } = await import('./check-run.ts');
  return checkRun(folder, request, flags);
}

function requestOf({ workload, model, total, initialValue }: CheckFlags): CheckRequest {
  if (total !== undefined && !/^-?\d{1,15}$/.test(total)) {
    throw new UsageError(`--total: expected an integer, got "${total}"`);
  }
  return {
    ...(model === undefined ? {} : { model: oneNamed('model', model, MODEL_NAMES) }),
    ...(workload === undefined ? {} : { workload: oneNamed('workload', workload, WORKLOAD_NAMES) }),
    ...(total === undefined ? {} : { total: Number(total) }),
    ...(initialValue === undefined ? {} : { initialValue: parseInitialValue(initialValue) }),
  };
}

/** `any`, or a scalar as EDN or JSON writes it. A bare word is a string. */
export function parseInitialValue(text: string): InitialValue {
  if (text === 'any') return text;
  if (text === 'nil' || text === 'null') return { value: null };
  if (text === 'true' || text === 'false') return { value: text === 'true' };
  if (/^-?\d{1,15}(?:\.\d+)?$/.test(text)) return { value: Number(text) };
  if (/^[[{(#]/.test(text)) {
    throw new UsageError(`--initial-value: expected nil, a number, a string or any, got ${text}`);
  }
  return { value: text.replace(/^:|^"(.*)"$/s, '$1') };
}

export function renderHistory(history: CheckedHistory, colour: boolean): string {
  const { file, workload, verdict, operations, problem, notes, anomalies }: CheckedHistory =
    JSON.parse(JSON.stringify(history), (_, value) =>
      typeof value === 'string' ? oneLine(value) : value,
    );
  // A green verdict must not be the first thing that is read about a run that failed.
  const label =
    history.runVerdict === 'invalid'
      ? `${painted({ colour }, 'invalid', signed('invalid', 'invalid run'))}, ${verdict} history`
      : painted({ colour }, verdict, signed(verdict));
  const size = `${counted(operations.all, 'operation')}, ${count(operations.ok)} ok`;
  const lines = [`${label}  ${file}: ${workload}, ${size}`];
  if (problem !== '') lines.push(`  ${problem}`);
  lines.push(...notes.map((note) => `  ${note}`));
  for (const anomaly of anomalies) lines.push('', ...anomalyLines(history, anomaly, colour));
  const { weakest, stronger } = history.ruledOut;
  const beyond = stronger.length > 0 ? ' and every stronger model' : '';
  if (weakest.length > 0) lines.push('', `  rules out ${weakest.join(', ')}${beyond}`);
  return `${lines.join('\n')}\n`;
}

function anomalyLines(
  { allowed }: CheckedHistory,
  anomaly: HistoryAnomaly,
  colour: boolean,
): string[] {
  const { name, count: times, text, witnesses, reasons } = anomaly;
  const occurrences = times > 1 ? ` × ${count(times)}` : '';
  const allowance = allowed.includes(name) ? ' (allowed)' : '';
  const names = witnesses.map((_, i) => (reasons.length > 0 ? `T${i + 1} = ` : ''));
  return [
    `  ${painted({ colour }, 'plain', oneLine(name))}${occurrences}${allowance}: ${oneLine(text)}`,
    ...witnesses.map((shown, i) => {
      const by = shown.process < 0 ? '' : `, client ${shown.process}`;
      return `    ${names[i]}operation ${shown.position}${by}: ${oneLine(shown.text)}`;
    }),
    ...reasons.map(({ kind, text: why }, i) => {
      const next = ((i + 1) % reasons.length) + 1;
      return `    T${i + 1} ─${kind}→ T${next}: ${why}`;
    }),
    ...(reasons.length > 0 ? ['    so T1 would have to precede itself'] : []),
  ];
}
