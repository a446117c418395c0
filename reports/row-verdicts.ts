/** The verdicts on money and on memory. Each rests only on the checks of its own subject. */
import type { Evidence } from '../rules/evidence.ts';
import type { ReportedCheck, RunReport } from './model/run-report.ts';
import { signed } from './wording.ts';

export type RowSubject = 'money' | 'memory';

const OF_MEMORY = /^(?:quota\.|memory\.|ledger\.same-answer|generated-sql\.quota)/;
const MEMORY_FINDING = /^(?:wrong (?:result|error)|(?:session|worker) panic|leak|excess memory):/;
/** Late verifications are a matter of liveness. */
const OF_MONEY = /^ledger\.(?!verification-rate)/;

/** @param name of a rule or a check, or a signature */
export function subjectOf(name: string, evidence?: Evidence): RowSubject | undefined {
  if (evidence?.component === 'memory' || OF_MEMORY.test(name) || MEMORY_FINDING.test(name))
    return 'memory';
  return OF_MONEY.test(name) ? 'money' : undefined;
}

export function isOfMoney(name: string): boolean {
  return subjectOf(name) === 'money';
}

type Checked = Pick<RunReport, 'checks' | 'running'>;

/** `✗ quota.no-panic violated`, `? not decided`; undefined if the subject has passed so far. */
export function failedVerdict(subject: RowSubject, report: Checked): string | undefined {
  const own = report.checks.filter(({ name, evidence }) => subjectOf(name, evidence) === subject);
  const violated = own.find(({ verdict }) => verdict === 'invalid');
  if (violated) return signed('invalid', `${violated.name} violated`);
  const accepted = own.find(({ expected }) => expected);
  if (accepted) return `${accepted.name} violated as expected`;
  // No check is decided before the end.
  const isOpen = report.running === undefined && own.some(isUndecided);
  const lacksTotal = subject === 'money' && !report.checks.some(hasSeenTotal);
  return isOpen || lacksTotal ? signed('unknown', 'not decided') : undefined;
}

function isUndecided({ verdict, isCutShort }: ReportedCheck): boolean {
  return verdict === 'unknown' || isCutShort === true;
}

/** The earliest releases recorded no counts. */
function hasSeenTotal({ name, verdict, examined }: ReportedCheck): boolean {
  return (
    name === 'ledger.total-zero' && (examined === undefined ? verdict === 'valid' : examined > 0)
  );
}
