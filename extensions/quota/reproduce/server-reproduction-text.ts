import { counted } from '../../../base/counted.ts';
import { formatCommand } from '../../../base/format-command.ts';
import { groupBy } from '../../../base/group-by.ts';
import { painted, type TextOptions } from '../../../reports/terminal/terminal.ts';
import { wrap } from '../../../reports/terminal/wrap.ts';
import { bytes } from '../../../reports/wording/wording.ts';
import { renderIncident } from '../../explain/incident-text.ts';
import { outcomeWords } from './falling-quotas.ts';
import type { ServerReproduction } from './on-server.ts';

const ENDINGS: Readonly<Record<ServerReproduction['ending'], string>> = {
  answered: 'completes the verification under every quota',
  cancelled: 'cancels the verification with error 8175',
  killed: 'kills the verification',
  panicked: 'ends the verification with a panic',
  crashed: 'loses the connection of the verification',
};

/** How a server reacted: the incidents in its log, the client's error, and a summary line. */
export function renderServerReproduction(report: ServerReproduction, options: TextOptions): string {
  const { version, quota, ending, error, sessionUsable, incidents, asKnown } = report;
  const log =
    incidents.length > 0
      ? incidents.map(renderIncident).join('\n')
      : `The server log is not available. To analyse it there: ${formatCommand('explain', ['tidb.log'])}\n`;
  const client = error === '' ? '' : `the client got: ${error}\n`;
  const after = sessionUsable ? 'its session stays usable' : 'its session is lost';
  const sum = `${version} ${ENDINGS[ending]} (quota ${bytes(quota)}), and ${after}`;
  const last = asKnown
    ? painted(options, 'valid', wrap(`✓ ${sum}, as expected of this version`))
    : painted(options, 'invalid', wrap(`✗ ${sum}, which is not expected of this version`));
  return `${wrap(`${log}\n${client}${comparisonOf(report)}${countsOf(report)}`)}${last}\n`;
}

function comparisonOf({ ending, issueLog }: ServerReproduction): string {
  if (ending !== 'panicked' || issueLog.length === 0) return '';
  const required = issueLog.filter(({ kind }) => kind !== 'cop-process');
  const missing = required.find(({ found }) => !found);
  if (missing !== undefined)
    return `its log differs from the issue's: it lacks "${missing.words}" in its place\n`;
  return `its log has the issue's lines, in order: ${required.map(({ words }) => words).join('; ')}\n`;
}

function countsOf({ executions }: ServerReproduction): string {
  const parts = [...groupBy(executions, outcomeWords)].map(
    ([words, alike]) => `${alike.length} ${words}`,
  );
  return `${counted(executions.length, 'verification')} under falling quotas: ${parts.join(', ')}\n`;
}
