import { counted } from '../../base/counted.ts';
import { formatSize } from '../../base/size.ts';
import type { ContractFinding, KnownDefect } from '../../checker/contract/finding.ts';
import type { Protocol, Scenario, SecondEvent } from '../../checker/contract/scenario.ts';
import type { FindingOrigin } from '../model/finding-origin.ts';
import { printsManyRows } from './repro-steps.ts';

export function describeRate({ rate, count }: Pick<ContractFinding, 'rate' | 'count'>): string {
  if (rate === undefined) return `seen in ${counted(count, 'execution')}, and not repeated`;
  return `failed in ${rate.failed} of ${counted(rate.of, 'repetition')}`;
}

/** As a sentence; undefined if its statement is not known to have spilled. */
export function describeSpill({ spill }: ContractFinding): string | undefined {
  if (spill === undefined) return undefined;
  const who = spill.operators.join(' and ') || 'The statement';
  return spill.bytes > 0
    ? `${who} had spilled ${formatSize(spill.bytes)} to disk.`
    : `${who} had begun to spill, but no bytes on disk were reported.`;
}

export function issueUrl(issue: number): string {
  return `https://github.com/pingcap/tidb/issues/${issue}`;
}

/** Its public issue as a sentence; undefined if it has none. */
export function describeIssue(known: KnownDefect | undefined): string | undefined {
  if (known?.issue === undefined) return undefined;
  return `Reported before: ${issueUrl(known.issue)}${known.remark ? ` (${known.remark})` : ''}`;
}

/** The setting that a script cannot make itself, as a sentence. */
export function serverNeedOf({ scenario }: ContractFinding): string | undefined {
  const bytes = scenario?.server?.tmpStorageQuotaBytes;
  return bytes === undefined
    ? undefined
    : `Start the server with tmp-storage-quota = ${bytes} in its configuration file.`;
}

/** Why its steps do not repeat it on an empty database, as a sentence; undefined if they do. */
export function missingPartOf({ scenario, rule, sql }: ContractFinding): string | undefined {
  if (scenario === undefined && rule === 'servers.no-alarm' && sql !== '')
    return 'No script is known: the error may need other clients, a fault or a schema change.';
  if (scenario === undefined)
    return 'No script is known: its statement is unknown, it met a schema change, or its tables are too large.';
  return scenario.lacksRows && 'The rows were not saved: fill the tables first.';
}

/** The warning for the one part of a result that has a user's values; undefined if it has none. */
export function valuesWarningOf(
  findings: readonly ContractFinding[],
  origin: FindingOrigin | undefined,
): string | undefined {
  return origin?.isRedacted && findings.some(({ scenario, isExpected }) => scenario && !isExpected)
    ? "A new finding's script has values from your SQL, except those of secret columns: read it before you share it."
    : undefined;
}

const PROTOCOL_STEPS: Readonly<Partial<Record<Protocol, string>>> = {
  prepared: 'prepare the statement with COM_STMT_PREPARE',
  cursor: 'read the result through a cursor (COM_STMT_FETCH)',
  'reopened cursor': 'fetch one row through a cursor, and execute the statement again',
};

/** The steps that a SQL client cannot take, as a sentence; undefined if there are none. */
export function extraStepOf(finding: ContractFinding): string | undefined {
  const { scenario, kind } = finding;
  if (scenario === undefined) return undefined;
  const steps = [
    PROTOCOL_STEPS[scenario.protocol ?? 'text'],
    eventStepOf(scenario),
    kind === 'wrong result' && printsManyRows(finding) && 'compare the checksums of both results',
  ].filter(Boolean);
  return steps.length === 0 ? undefined : `SQL alone does not show it: ${steps.join(', and ')}.`;
}

function eventStepOf({ event, eventAt, mustCancel }: Scenario): string | undefined {
  const retries = mustCancel ? ', of which two retry it at once,' : '';
  const when = `${eventAt} ms after the statement under the quota begins`;
  const steps: Partial<Record<SecondEvent, string>> = {
    KILL: `send KILL QUERY from another connection ${when}`,
    disconnect: `close the connection ${when}`,
    'slow reader': `stop reading the result for ${eventAt} ms after its first row`,
    'server limit': `run the query in three sessions${retries} while the server is above tidb_server_memory_limit`,
    'forced spill': `force a spill at allocation ${eventAt}`,
    'forced cancellation': `force a cancellation at allocation ${eventAt}`,
  };
  return event && steps[event];
}

/** Where a defect shows that the client does not see. */
export function whereToLook({ rule, kind, stack }: ContractFinding): string | undefined {
  if (rule === 'quota.no-leak.files') return "Afterwards, list the server's tmp-storage-path.";
  if (rule === 'quota.no-leak.goroutines')
    return 'Afterwards, open /debug/pprof/goroutine?debug=2 on the status port.';
  if (rule === 'quota.audit.session') {
    return (
      'Keep the session open, and begin and roll back one more transaction. From a second ' +
      'session, read its MEM and DISK in information_schema.PROCESSLIST.'
    );
  }
  if (rule === 'quota.audit.tree') return 'Read the column `memory` of its output.';
  if (rule === 'quota.tmp-storage' || rule === 'quota.no-leak.spill')
    return 'Afterwards, read its MAX_DISK in information_schema.statements_summary.';
  if (kind === 'data race') return 'Build the server with -race, and read its standard error.';
  if (kind === 'excess memory') {
    return stack
      ? 'Meanwhile, open /debug/pprof/heap?gc=1&debug=1 on the status port.'
      : 'Afterwards, read its MAX_MEM in information_schema.statements_summary.';
  }
  return kind === 'worker panic'
    ? "The server's log has the panic, even if the client gets another error."
    : undefined;
}
