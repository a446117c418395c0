/** The migrations of `run.json`. */
import { capabilitiesOf } from '../../../cases/index.ts';
import { parseScripts } from '../../../cases/memory/scripts/parse-script.ts';
import type { SourceFile } from '../../../cases/memory/scripts/source-file.ts';
import type { Versions } from '../../../reports/model/run-report.ts';
import type { CaseOverrides, RunOptions } from '../../settings/options.ts';
import { targetOf } from '../../settings/target.ts';
import type { RunRecord } from '../read/record.ts';
import {
  type SummaryOfFormat1,
  summaryToFormat2,
  type VersionsOfFormat1,
  versionsToFormat2,
} from './summary.ts';

interface RecordOfFormat1 extends Omit<RunRecord, 'versions' | 'summary' | 'historyFormat'> {
  readonly versions: VersionsOfFormat1;
  readonly summary?: SummaryOfFormat1;
}

export function recordToFormat2({ summary, ...stored }: RecordOfFormat1): RunRecord {
  const versions = versionsToFormat2(stored.versions);
  return {
    ...stored,
    versions,
    historyFormat: 1,
    options: withDefaultsOfTrace(stored.options, versions),
    ...(summary && { summary: summaryToFormat2(summary) }),
  };
}

export function recordToFormat3(stored: RunRecord): RunRecord {
  return { ...stored, options: withParsedScripts(stored.options) };
}

/** Format 2 has the whole text of each script. Each ran alone, and the search followed them. */
export function withParsedScripts(options: RunOptions): RunOptions {
  const files = options.sqlScripts as unknown as readonly SourceFile[] | undefined;
  if (files === undefined) return options;
  return {
    ...options,
    sqlScripts: files.flatMap((file) => parseScripts([file])),
    caseOverrides: { search: 'full', ...options.caseOverrides },
  };
}

/** A run is repeated with the defaults of its trace version. */
export function withDefaultsOfTrace(options: RunOptions, { trace }: Versions): RunOptions {
  const { verifiesTransfers: isLedger, searchesMemory } = capabilitiesOf(options.case);
  const hadOtherTable = isLedger && trace < 6 && options.preset === 'oom';
  const hadBasicSearch = isLedger ? trace >= 4 && trace < 8 : searchesMemory && trace < 7;
  // 0.5.0 saved this in the runs that it shrank from older ones.
  const { hasBasicSearch = hadBasicSearch, ...known }: RunOptions & { hasBasicSearch?: boolean } =
    options;
  const ofSimulation: CaseOverrides = {
    ...(hadOtherTable && { primaryKey: 'default' }),
    ...(hasBasicSearch && { search: 'basic' }),
  };
  const defaults: CaseOverrides = {
    ...(isLedger && trace < 4 && { quotaProbe: 'off' }),
    ...(targetOf(options).isSimulated && ofSimulation),
  };
  return { ...known, caseOverrides: { ...defaults, ...options.caseOverrides } };
}
