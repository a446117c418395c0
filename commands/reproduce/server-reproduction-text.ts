import { painted, type TextOptions } from '../../reports/text/terminal.ts';
import { wrap } from '../../reports/text/wrap.ts';
import { bytes } from '../../reports/wording.ts';
import { renderIncident } from '../explain/incident-text.ts';
import type { ServerReproduction } from './on-server.ts';

const ENDINGS: Readonly<Record<ServerReproduction['ending'], string>> = {
  answered: 'completes the verification under every quota',
  cancelled: 'cancels the verification with error 8175',
  killed: 'kills the verification',
  panicked: 'ends the verification with a panic',
  crashed: 'loses the connection of the verification',
};

/** How a server reacted: the incidents in its log, the client's error, and a summary line. */
export function renderServerReproduction(
  { version, quota, ending, error, sessionUsable, incidents, asKnown }: ServerReproduction,
  options: TextOptions,
): string {
  const log =
    incidents.length > 0
      ? incidents.map(renderIncident).join('\n')
      : 'The server log is not available. To analyse it there: npx wavetank explain tidb.log\n';
  const client = error === '' ? '' : `the client got: ${error}\n`;
  const after = sessionUsable ? 'its session stays usable' : 'its session is lost';
  const sum = `${version} ${ENDINGS[ending]} (quota ${bytes(quota)}), and ${after}`;
  const last = asKnown
    ? painted(options, 'valid', wrap(`✓ ${sum}, as expected of this version`))
    : painted(options, 'invalid', wrap(`✗ ${sum}, which is not expected of this version`));
  return `${wrap(`${log}\n${client}`)}${last}\n`;
}
