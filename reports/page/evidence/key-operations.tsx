import type { JSX } from 'preact';
import { clockMs, span } from '../../../base/virtual-time.ts';
import type { PageOperation } from '../../drawing/page-data.ts';
import type { Run } from '../open-run.ts';
import { OperationLink } from '../operations/operation-link.tsx';
import { Card } from '../parts/card.tsx';
import { share } from '../parts/share.ts';
import { type Columns, Table } from '../parts/table.tsx';
import { TimeLink } from '../time/time-link.tsx';

/**
 * Operations that are not listed: the ledger's final read is too large, and the finding already
 * describes `progress`.
 */
const HIDDEN: Readonly<Record<string, readonly string[]>> = { ledger: ['progress', 'read'] };

/**
 * The operations that the findings refer to, those of the headline first, each with a bar for its
 * duration.
 */
export function KeyOperations({ report, keyOperations, view }: Run): JSX.Element | null {
  const { checks, headline, summary } = report;
  const deciding = checks.find(({ name }) => name === headline?.violated)?.ops ?? [];
  const rank = ({ index }: PageOperation): number => (deciding.includes(index) ? 0 : 1);
  const hidden = HIDDEN[summary.case] ?? ['progress'];
  const operations = keyOperations
    .filter(({ f }) => !hidden.includes(f))
    .sort((a, b) => rank(a) - rank(b));
  if (operations.length === 0) return null;
  const fromUs = Math.min(...operations.map(({ invokedAtUs }) => invokedAtUs));
  const untilUs = Math.max(...operations.map(({ completedAtUs }) => completedAtUs));
  const place = ({ invokedAtUs, completedAtUs }: PageOperation): Record<string, string> => ({
    'margin-left': share(invokedAtUs - fromUs, untilUs - fromUs),
    width: share(completedAtUs - invokedAtUs, untilUs - fromUs),
  });
  const failure = ({ outcome, error = '' }: PageOperation) =>
    outcome !== 'ok' && <div class="unknown">{`${OUTCOMES[outcome]}: ${error}`}</div>;
  const interval = `${clockMs(fromUs)} to ${clockMs(untilUs)}`;
  const columns: Columns<PageOperation> = [
    ['#', 'num', (op) => <OperationLink search={`#${op.index}`} />],
    ['client', 'tight', (op) => `client ${op.process}`],
    ['operation', 'wide', (op) => [op.words, failure(op)]],
    ['started', 'num', (op) => <TimeLink view={view} atUs={op.invokedAtUs} />],
    ['took', 'num tight', (op) => span(op.completedAtUs - op.invokedAtUs)],
    operations.length > 1 && [interval, 'when', (op) => <div style={place(op)} />],
  ];
  return (
    <Card title="What the clients saw">
      <Table class="stack operations" columns={columns} rows={operations} />
    </Card>
  );
}

const OUTCOMES = { fail: 'failed', info: 'outcome unknown' } as const;
