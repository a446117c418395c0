import type { ComponentChildren, JSX } from 'preact';
import { useMemo, useState } from 'preact/hooks';
import { count, counted } from '../../../base/counted.ts';
import { clockMs, span } from '../../../base/virtual-time.ts';
import { operationFilter } from '../../drawing/operations/filter.ts';
import { type ListedOperation, OUTCOMES } from '../../drawing/operations/listed.ts';
import type { Run } from '../open-run.ts';
import { Card } from '../parts/card.tsx';
import { LISTS } from '../parts/list-state.ts';
import { useObserved } from '../parts/observable.ts';
import { SearchField } from '../parts/search-field.tsx';
import { OperationDetails } from './operation-details.tsx';

interface OperationListProps {
  readonly run: Run;
  /** Undefined while they are being read. */
  readonly all: readonly ListedOperation[] | undefined;
  /** Says which operations of the run these are. */
  readonly extent: ComponentChildren;
}

/** Rows that are rendered at a time. */
const PAGE = 50;
const EXAMPLES = '#478, acc7, key 3, client 12, start_ts 6199705601, 0:01:11, or any word';

export function OperationList({ run, all, extent }: OperationListProps): JSX.Element {
  const { search = '', only: outcome } = useObserved(LISTS.operations);
  const matching = useMemo(() => all?.filter(operationFilter(search)) ?? [], [all, search]);
  const found = useMemo(
    () => (outcome ? matching.filter(({ op }) => op.outcome === outcome) : matching),
    [matching, outcome],
  );
  const toggles = Object.entries(OUTCOMES).map(([kind, label]) => (
    <button
      type="button"
      aria-pressed={outcome === kind}
      onClick={() => LISTS.operations.set({ search, only: outcome === kind ? undefined : kind })}
    >
      {count(matching.reduce((sum, { op }) => sum + Number(op.outcome === kind), 0))} {label}
    </button>
  ));
  const hint = all && (
    <span id="operations-found" role="status">
      {found.length < all.length && `${count(found.length)} of `}
      {counted(all.length, 'operation')}
    </span>
  );
  return (
    <Card id="history" title="Operations" hint={hint}>
      <div class="filters">
        <SearchField
          things="operations"
          examples={EXAMPLES}
          value={search}
          onSearch={(words) => LISTS.operations.set({ search: words, only: outcome })}
        />
        {toggles}
      </div>
      {extent}
      {all && <Rows key={`${search} ${outcome} ${all.length}`} run={run} found={found} />}
    </Card>
  );
}

function Rows({ run, found }: { run: Run; found: readonly ListedOperation[] }): JSX.Element {
  const { open } = useObserved(LISTS.operations);
  const opened = found.findIndex(({ op }) => String(op.index) === open);
  const [from, setFrom] = useState(Math.max(0, opened - (opened % PAGE)));
  if (found.length === 0) return <p>No operation matches.</p>;
  const until = Math.min(found.length, from + PAGE);
  // A disabled button would lose the keyboard focus.
  const turn = (label: string, to: number): JSX.Element => {
    const start = Math.max(0, Math.min(to, PAGE * Math.floor((found.length - 1) / PAGE)));
    return (
      <button type="button" aria-disabled={start === from} onClick={() => setFrom(start)}>
        {label}
      </button>
    );
  };
  return (
    <>
      <div class="operation-row heads" aria-hidden="true">
        {['number', 'began', 'took', 'client', 'outcome', 'operation'].map((name) => (
          <span key={name}>{name}</span>
        ))}
      </div>
      {found.slice(from, until).map((one) => (
        <Row
          key={one.op.index}
          run={run}
          one={one}
          opens={found.length === 1 || one === found[opened]}
        />
      ))}
      {found.length > PAGE && (
        <div class="filters">
          {turn('First', 0)}
          {turn('Previous', from - PAGE)}
          <span class="soft">{`${count(from + 1)} to ${count(until)}`}</span>
          {turn('Next', until)}
          {turn('Last', found.length)}
        </div>
      )}
    </>
  );
}

function Row({ run, one, opens }: { run: Run; one: ListedOperation; opens: boolean }): JSX.Element {
  const [isOpen, setOpen] = useState(opens);
  const { op, words, checks } = one;
  const toggle = (isNowOpen: boolean): void => {
    setOpen(isNowOpen);
    const { open, ...list } = LISTS.operations.value;
    const own = String(op.index);
    if (isNowOpen && !opens) LISTS.operations.set({ ...list, open: own });
    else if (!isNowOpen && open === own) LISTS.operations.set(list);
  };
  return (
    <details
      class={checks.length > 0 ? 'operation affected' : 'operation'}
      open={isOpen}
      onToggle={({ currentTarget }) => toggle(currentTarget.open)}
    >
      <summary class="operation-row">
        <b>#{op.index}</b> <span>{clockMs(op.invokedAtUs)}</span>{' '}
        <span class="soft">{span(op.completedAtUs - op.invokedAtUs)}</span>{' '}
        <span>client {op.process}</span>{' '}
        <span class={op.outcome === 'ok' ? '' : 'unknown'}>{OUTCOMES[op.outcome]}</span>{' '}
        <span class="what">
          {words} {checks.length > 0 && <b class="invalid">✗ {checks.join(', ')} </b>}
          <span class="soft">{op.error}</span>
        </span>
      </summary>
      {isOpen && <OperationDetails run={run} one={one} />}
    </details>
  );
}
