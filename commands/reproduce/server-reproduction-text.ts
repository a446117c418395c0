import { painted, type TextOptions } from '../../reports/text/terminal.ts';
import { bytes } from '../../reports/wording.ts';
import { renderIncident } from '../explain/incident-text.ts';
import type { ServerReproduction } from './on-server.ts';

const ENDINGS: Readonly<Record<ServerReproduction['ending'], string>> = {
  answered: 'answers the verification under every quota',
  cancelled: 'cancels the verification by an error of its own',
  killed: 'kills the verification',
  panicked: 'ends the verification by a panic',
  crashed: 'loses the connection of the verification',
};

/** A server's reaction: the story in its log, the client's error, and a last line as summary. */
export function renderServerReproduction(
  { version, quota, ending, error, sessionUsable, incidents, asKnown }: ServerReproduction,
  options: TextOptions,
): string {
  const told =
    incidents.length > 0
      ? incidents.map(renderIncident).join('\n')
      : 'The log is not at hand. Where it is, "npx wavetank explain tidb.log" tells the story.\n';
  const client = error === '' ? '' : `the client got: ${error}\n`;
  const after = sessionUsable ? 'its session stays usable' : 'its session is lost';
  const sum = `${version} ${ENDINGS[ending]} (quota ${bytes(quota)}), and ${after}`;
  const last = asKnown
    ? painted(options, 'valid', `✓ ${sum}, as is known of this version`)
    : painted(options, 'invalid', `✗ ${sum}, which is not known of this version`);
  return `${told}\n${client}${last}\n`;
}
