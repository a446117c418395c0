import type { JSX } from 'preact';

/** Number of colours that the style sheet has for transactions. */
const COLOURS = 5;

/** The class that gives an element the colour of a transaction. */
export function colourOf(transactions: readonly string[], name: string | undefined): string {
  const index = transactions.indexOf(name ?? '');
  return index < 0 ? '' : `txn-${index % COLOURS}`;
}

/** `T1`, in the colour that the transaction has everywhere on the page. */
export function TransactionTag(props: {
  transactions: readonly string[];
  name: string | undefined;
}): JSX.Element | null {
  const { transactions, name } = props;
  if (name === undefined) return null;
  return (
    <span class={`tag ${colourOf(transactions, name)}`} title={name}>
      T{transactions.indexOf(name) + 1}
    </span>
  );
}
