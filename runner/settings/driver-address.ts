/** Translates the addresses of JDBC, Go's MySQL driver and SQLAlchemy into Wavetank's own form. */
import { UsageError } from '../../base/usage-error.ts';

const URL_FORM =
  /^(?:jdbc:(?:mysql|mariadb|tidb)|(?:mysql|mariadb|tidb)\+\w+|mysql2|mariadb|tidb):\/\/(?:([^@/?]*)@)?([^@/?,]+)(?:\/([^?]*))?(?:\?(.*))?$/i;
const GO_FORM = /^(?:mysql:\/\/)?(?:([^@/]*)@)?tcp\(([^),]+)\)(?:\/([^?]*))?(?:\?(.*))?$/;

/** The default of those drivers. */
const MYSQL_PORT = 3306;

/** Their TLS settings in lower case, from the weakest to the strictest. */
const TLS = [
  ['off', /^(?:ssl-?mode=disabled?|(?:usessl|tls)=false|ssl_disabled=true)$/],
  ['on', /^(?:ssl-?mode=(?:required|trust)|(?:usessl|requiressl)=true|tls=skip-verify)$/],
  ['verify', /^(?:ssl-?mode=verify.*|(?:tls|verifyservercertificate|ssl_verify_\w+)=true)$/],
] as const;

/** Parameters that only tune the driver, or that repeat a default. */
const IRRELEVANT = new RegExp(
  '^(?:(?:user|ssl_ca|charset|collation|characterencoding|useunicode|parsetime|loc|' +
    'servertimezone|autoreconnect|allowpublickeyretrieval|allownativepasswords|useconfigs|' +
    'allowmultiqueries|multistatements|interpolateparams|rewritebatchedstatements|' +
    'enabledtlsprotocols|' +
    String.raw`\w*prepstmt\w*|\w*timeout)=.*|password=|` +
    String.raw`(?:requiressl|verifyservercertificate|ssl_\w+)=false)$`,
  's',
);

/** Undefined if it has none of those forms. Throws a `UsageError` if its meaning is not certain. */
export function fromDriverAddress(text: string): string | undefined {
  const [found, login = '', host = '', database = '', query = ''] =
    GO_FORM.exec(text) ?? URL_FORM.exec(text) ?? [];
  if (found === undefined) return undefined;
  const parameters = new URLSearchParams(query);
  const user = login.replace(/:$/, '') || encodeURIComponent(parameters.get('user') ?? '');
  if (user === '') throw new UsageError('--target: the address names no user: add user@ or ?user=');
  const server = /:\d+$/.test(host) ? host : `${host}:${MYSQL_PORT}`;
  const own = new URLSearchParams();
  const tls = tlsOf(parameters);
  const ca = parameters.get('ssl_ca');
  if (tls !== undefined) own.set('tls', tls);
  if (ca !== null) own.set('ca', ca);
  return `mysql://${user}@${server}/${database}${own.size > 0 ? `?${own}` : ''}`;
}

function tlsOf(parameters: URLSearchParams): string | undefined {
  const settings = [...parameters].map((pair) => pair.join('=').toLowerCase());
  const isKnown = (setting: string): boolean =>
    IRRELEVANT.test(setting) || TLS.some(([, pattern]) => pattern.test(setting));
  const odd = [...parameters.keys()].find((_, i) => !isKnown(settings[i] ?? ''));
  if (odd !== undefined) {
    throw new UsageError(
      `--target: the parameter ${odd} has no equivalent here: remove it, or write ` +
        'mysql://user@host:port/database?tls=off|on|verify',
    );
  }
  return TLS.findLast(([, pattern]) => settings.some((setting) => pattern.test(setting)))?.[0];
}
