import type { JSX } from 'preact';
import type { Evidence } from '../../../rules/evidence.ts';
import type { ServerEvidence } from '../../../rules/server-evidence.ts';
import { type TransactionSpan, timestampLine } from '../../drawing/timestamp-line.ts';
import { share } from '../parts/share.ts';
import { ShortNumber, ShortText } from '../parts/short-text.tsx';
import { colourOf } from './transaction-tag.tsx';

export interface ServerEvidenceProps extends Evidence {
  readonly servers: ServerEvidence;
  /** Of the page's transactions, in the order of their colours. */
  readonly names: readonly string[];
}

const OF_READ = { expected: '✓ should have returned', observed: '✗ the read returned' };
const OF_OTHERS = { expected: '✓ expected', observed: '✗ observed' };

/** The transactions on a line of timestamps, with the version that was read and the right one. */
export function TimestampDrawing(evidence: ServerEvidenceProps): JSX.Element {
  const { servers, names } = evidence;
  const { ticks, read, spans } = timestampLine(servers, evidence.transactions);
  const labels = servers.read ? OF_READ : OF_OTHERS;
  const x = (tick: number): string => share(tick + 0.5, ticks.length);
  const row = (span: TransactionSpan): JSX.Element => {
    const { name, words, start, commit, results } = span;
    const ownRead = span === spans.at(-1) ? read : undefined;
    const end = commit ?? ownRead;
    return (
      <li class={colourOf(names, name)}>
        <p>
          <span>
            <span class="tag">{name}</span> <ShortText text={words} context={`${ticks} ${words}`} />
          </span>
        </p>
        {start !== undefined && (
          <div
            class="marks"
            role="img"
            aria-label={`from ${ticks[start]} to ${ticks[end ?? -1] ?? 'an unknown end'}`}
          >
            <i
              class={end === undefined ? 'lifetime open' : 'lifetime'}
              style={{
                left: x(start),
                width: share((end ?? ticks.length - 0.5) - start, ticks.length),
              }}
            />
            <i class="start" style={{ left: x(start) }} />
            {commit !== undefined && <i class="commit" style={{ left: x(commit) }} />}
            {ownRead !== undefined && (
              <i class="read" style={{ left: x(ownRead) }}>
                read
              </i>
            )}
          </div>
        )}
        {results.map((result) => (
          <div class="version">
            <span style={{ flexBasis: x(ownRead ?? commit ?? start ?? 0) }} />
            <span class={result}>
              {labels[result]}{' '}
              <b>
                <ShortText text={evidence[result]} />
              </b>
            </span>
          </div>
        ))}
      </li>
    );
  };
  return (
    <div id="timestamps" style={{ '--ticks': ticks.length }}>
      <div class="spans">
        {read !== undefined && <i class="read-line" style={{ left: x(read) }} />}
        <ol>{spans.map(row)}</ol>
      </div>
      <Axis ticks={ticks} />
    </div>
  );
}

function Axis({ ticks }: { ticks: readonly string[] }): JSX.Element {
  return (
    <>
      <div class="ticks">
        {ticks.map((ts) => (
          <span>
            <ShortNumber digits={ts} context={ticks.join()} />
          </span>
        ))}
      </div>
      <p class="footnote">
        ○ start_ts, ◆ commit_ts; in order, not to scale. Click a timestamp to copy it in full.
      </p>
    </>
  );
}
