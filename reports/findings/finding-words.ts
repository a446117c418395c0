import { counted } from '../../base/counted.ts';
import type { ContractFinding } from '../../checker/contract/finding.ts';
import type { Scenario } from '../../checker/contract/scenario.ts';

export function describeRate({ rate, count }: Pick<ContractFinding, 'rate' | 'count'>): string {
  if (rate === undefined) return `seen in ${counted(count, 'execution')}, and not repeated`;
  return `failed in ${rate.failed} of ${counted(rate.of, 'repetition')}`;
}

/** The settings that a script cannot make itself, as sentences. */
export function serverNeedsOf({ scenario }: ContractFinding): string[] {
  const bytes = scenario?.server?.tmpStorageQuotaBytes;
  if (bytes !== undefined)
    return [`Start the server with tmp-storage-quota = ${bytes} in its configuration file.`];
  return scenario === undefined
    ? []
    : ['Wavetank has changed no setting of the server for it, besides those in the script.'];
}

/** The step that SQL alone cannot take, as a sentence; undefined if there is none. */
export function extraStepOf({ scenario }: ContractFinding): string | undefined {
  if (scenario === undefined)
    return 'No script is known: its statement is unknown, or its tables are too large.';
  if (scenario.lacksRows) return 'The rows were not saved: fill the tables first.';
  const steps = [
    scenario.protocol === 'cursor' ? 'read the result through a cursor (COM_STMT_FETCH)' : [],
    eventStepOf(scenario) ?? [],
  ].flat();
  return steps.length === 0 ? undefined : `SQL alone does not repeat it: ${steps.join(', and ')}.`;
}

function eventStepOf({ event, eventAt }: Scenario): string | undefined {
  const when = `${eventAt} ms after the statement under the quota begins`;
  const steps: Partial<Record<NonNullable<typeof event>, string>> = {
    KILL: `send KILL QUERY from another connection ${when}`,
    disconnect: `close the connection ${when}`,
    'slow reader': `stop reading the result for ${eventAt} ms after its first row`,
    'server limit':
      'run the query in three sessions while the server is above tidb_server_memory_limit',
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
  if (kind === 'excess memory' && stack)
    return 'Meanwhile, open /debug/pprof/heap?gc=1&debug=1 on the status port.';
  return kind === 'worker panic'
    ? "The server's log has the panic, even if the client gets another error."
    : undefined;
}
