/** Follows the advice of failed runs as a user does: by appending it to the file of `init`. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { packageRoot } from '../../package-root.ts';
import type { RunReport } from '../../reports/model/run-report.ts';
import { renderText } from '../../reports/text/text.ts';
import { DEFAULT_CONFIG } from '../../runner/request/config-file.ts';
import { parseConfig } from '../../runner/scenarios/config.ts';
import type { RunOptions } from '../../runner/settings/options.ts';
import { reportInMemory } from '../runs/failure-in-memory.ts';

/** The lines that an output tells its reader to append; empty if it offers none. */
export function adviceIn(output: string): string {
  return /^expected-findings:\n(?: {2}- .*(?:\n|$))+/m.exec(output)?.[0] ?? '';
}

/** The reports of a run, and of its repetitions with all advice so far, until it offers no more. */
export async function followAdvice(options: RunOptions): Promise<RunReport[]> {
  let config = readFileSync(join(packageRoot(), DEFAULT_CONFIG), 'utf8');
  const reports: RunReport[] = [];
  for (;;) {
    const { expectedFindings } = parseConfig(DEFAULT_CONFIG, config).settings;
    const report = await reportInMemory({
      ...options,
      ...(expectedFindings && { expectedFindings }),
    });
    reports.push(report);
    const advice = adviceIn(renderText(report, { colour: false, columns: 40, verbose: true }));
    if (advice === '' || config.includes(advice)) return reports;
    config += advice;
  }
}
