import type { JSX } from 'preact';

interface SearchFieldProps {
  /** Plural noun for the filtered items. */
  readonly things: string;
  readonly examples: string;
  onSearch(words: string): void;
}

export function SearchField({ things, examples, onSearch }: SearchFieldProps): JSX.Element {
  return (
    <input
      type="search"
      placeholder={examples}
      aria-label={`Filter ${things}`}
      onInput={(event) => onSearch(event.currentTarget.value)}
    />
  );
}
