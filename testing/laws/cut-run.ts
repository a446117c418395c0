/** Simulated runs whose folders can be left as a kill at any moment would leave them. */
import { readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { WrappedSession } from '../../cases/shared/wrapped-session.ts';
import type { SessionSource } from '../../cluster/shared/session.ts';
import type { ClientReports } from '../../runner/phases/client-reports.ts';
import {
  type Observer,
  type PhasesResult,
  UNWATCHED,
} from '../../runner/phases/input-and-result.ts';
import { runPhasesOnNode } from '../../runner/phases/run-phases-on-node.ts';
import { drain } from '../../runner/run/drain.ts';
import { loadDefinitions } from '../../runner/run/load-definitions.ts';
import { type RunOptions, resolveOptions } from '../../runner/settings/options.ts';
import type { Settings } from '../../runner/settings/settings.ts';
import { assemble } from '../../runner/simulation/assemble.ts';
import { observedSource } from '../../runner/simulation/simulated-connection.ts';
import { HistoryFiles } from '../../runner/store/history-files.ts';
import { HISTORY } from '../../runner/store/read/history.ts';
import { RunFolder } from '../../runner/store/run-folder.ts';
import { versions } from '../../runner/store/version.ts';

const CLIENTS = 4;
const STARTED_AT = '2020-01-01T00:00:00.000Z';
/** One client's COMMIT responses are this late, so that the others read what is in flight. */
const LATE_US = 50_000;

export function optionsOf(name: string, settings: Settings = {}): RunOptions {
  const short = {
    runTimeUs: 400_000,
    concurrency: CLIENTS,
    transfersPerSecond: 300,
    nemeses: [],
    ...settings,
  };
  // With few keys, a write in flight is soon read.
  const keys = ['list-append', 'rw-register', 'register'].includes(name) && { keyCount: 2 };
  return resolveOptions(name as RunOptions['case'], { ...keys, ...short }, () => '1');
}

export async function runWithLateCommits(
  options: RunOptions,
  observer: Partial<Observer>,
): Promise<PhasesResult> {
  const { kind } = await loadDefinitions(options);
  const input = assemble(options, { ...UNWATCHED, ...observer }, drain, kind);
  const { cluster } = input;
  let sessions = 0;
  class LateSession extends WrappedSession {
    override async execute(...statement: Parameters<WrappedSession['execute']>) {
      const result = await super.execute(...statement);
      if (statement[0] === 'COMMIT') await cluster.sleep(LATE_US);
      return result;
    }
  }
  const late: SessionSource = {
    nodeCount: cluster.source.nodeCount,
    async connect(node) {
      const session = await cluster.source.connect(node);
      return ++sessions % CLIENTS === 0 ? new LateSession(session) : session;
    },
  };
  const source = observedSource(cluster, input.reports as ClientReports, late);
  return runPhasesOnNode({ ...input, source }, {});
}

/** Where a kill has ended the files of a run. */
export interface Cut {
  /** The number of whole lines of the history, modulo the number that the run wrote. */
  readonly lines: number;
  /** The characters of the next line that were written. */
  readonly torn: number;
  /** A release before 0.9.0 wrote no invocations. */
  readonly isOlder: boolean;
}

export interface CutRun {
  readonly folder: RunFolder;
  readonly lines: readonly string[];
  /** Rewrites the folder, and returns the text of its history. */
  cut(at: Cut): string;
}

export async function recordRun(out: string, options: RunOptions): Promise<CutRun> {
  const folder = RunFolder.create(out, options, STARTED_AT);
  const record = {
    schema: 'wavetank.record/1',
    historyFormat: HISTORY.current,
    startedAt: STARTED_AT,
    versions: versions(),
    platform: '',
    options,
  } as const;
  folder.writeRecord(record);
  const files = new HistoryFiles(folder.path);
  await runWithLateCommits(options, {
    operation: (op) => files.append(op),
    invocation: (invocation) => files.invoke(invocation),
  });
  files.flush();
  const [history, log] = ['history-000.ndjson', 'invocations.ndjson'].map((name) =>
    join(folder.path, name),
  ) as [string, string];
  const invocations = readFileSync(log, { flag: 'a+' });
  await files.close();
  const lines = readFileSync(history, 'utf8').split(/(?<=\n)/);
  return {
    folder,
    lines,
    cut({ lines: count, torn, isOlder }) {
      const kept = count % (lines.length + 1);
      const text = lines.slice(0, kept).join('') + (lines[kept]?.slice(0, torn) ?? '');
      writeFileSync(history, text);
      writeFileSync(log, invocations);
      if (isOlder) rmSync(log);
      rmSync(folder.file('report.json'), { force: true });
      folder.writeRecord(record);
      return text;
    },
  };
}
