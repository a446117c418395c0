import type { JSX } from 'preact';

interface SearchFieldProps {
  /** Plural noun for the filtered items. */
  readonly things: string;
  readonly examples: string;
  /** Present if something else than typing can change it. */
  readonly value?: string;
  onSearch(words: string): void;
}

export function SearchField({ things, examples, value, onSearch }: SearchFieldProps): JSX.Element {
  return (
    <input
      type="search"
      value={value}
      placeholder={examples}
      aria-label={`Filter ${things}`}
      onInput={(event) => onSearch(event.currentTarget.value)}
    />
  );
}
