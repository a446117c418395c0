/** The commands that repeat a finding, with and without Wavetank. */
import { formatCommand, unquoted } from '../../base/format-command.ts';
import type { ContractFinding } from '../../checker/contract/finding.ts';
import { isRepeatable } from '../../checker/contract/scenario-sql.ts';
import type { FindingOrigin } from '../model/finding-origin.ts';
import { printsManyRows } from './repro-steps.ts';

export const PROGRAM_FILE = 'Repro.java';

export const PROGRAM_COMMAND = `java -cp mysql-connector-j-9.1.0.jar ${PROGRAM_FILE} 127.0.0.1:4000/test`;

const CLIENT_COMMAND = 'mysql --comments --force -h 127.0.0.1 -P 4000 -u root test < repro.sql';

/** Errors go to standard error, so `tail` cuts none of them. */
export function clientCommand(finding: ContractFinding): string {
  return printsManyRows(finding) ? `${CLIENT_COMMAND} | tail -n 3` : CLIENT_COMMAND;
}

/** Repeats the finding of a real server. */
export function repeatCommand(finding: ContractFinding, origin: FindingOrigin): string {
  return isRepeatable(finding)
    ? formatCommand('replay', [`${unquoted(origin.quotedFolder)}/findings/${finding.name}`])
    : origin.command;
}
