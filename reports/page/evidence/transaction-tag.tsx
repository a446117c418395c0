import type { JSX } from 'preact';

/** Number of colours that the style sheet has for transactions. */
const COLOURS = 5;
const TAG_CHARS = 12;

/** The class that gives an element the colour of a transaction. */
export function colourOf(transactions: readonly string[], name: string | undefined): string {
  const index = transactions.indexOf(name ?? '');
  return index < 0 ? '' : `txn-${index % COLOURS}`;
}

/** The short form of a name: `#12` for `transfer #12`, `T1` for `T1`, else its last characters. */
export function tagOf(name: string): string {
  const [, number] = /(?:#|^operation |^connection )(\d+)/.exec(name) ?? [];
  if (number !== undefined) return `#${number}`;
  return name.length <= TAG_CHARS ? name : `…${name.slice(1 - TAG_CHARS)}`;
}

/** A transaction's short name, in the colour that it has everywhere on the page. */
export function TransactionTag(props: {
  transactions: readonly string[];
  name: string | undefined;
}): JSX.Element | null {
  const { transactions, name } = props;
  if (name === undefined) return null;
  return (
    <span class={`tag ${colourOf(transactions, name)}`} title={name}>
      {tagOf(name)}
    </span>
  );
}
