/** Parts that several pages are made of. */
import { type ComponentChildren, type JSX, render } from 'preact';
import { useRef, useState } from 'preact/hooks';
import type { VerdictKind } from '../../checker/checker.ts';
import { signed } from '../wording.ts';

interface SectionProps {
  readonly id?: string;
  readonly class?: string;
  readonly title: string;
  /** A remark beside the title. */
  readonly hint?: ComponentChildren;
  /** Buttons and fields behind that. */
  readonly tools?: ComponentChildren;
  readonly children: ComponentChildren;
}

export function Section({ title, hint, tools, children, ...rest }: SectionProps): JSX.Element {
  return (
    <section {...rest}>
      <div class="head">
        <h2>{title}</h2>
        {hint !== undefined && <span class="soft">{hint}</span>}
        {tools}
      </div>
      {children}
    </section>
  );
}

/** `look` has the classes of its cells; `num` puts them, and the name, at the right. */
type Column<Row> = readonly [name: string, look: string, cell: (row: Row) => ComponentChildren];

/** `false` stands for a column that is left out. */
export type Columns<Row> = readonly (Column<Row> | false)[];

interface TableProps<Row> {
  readonly id?: string;
  readonly class?: string;
  readonly caption?: string;
  readonly columns: Columns<Row>;
  readonly rows: readonly Row[];
  readonly rowProps?: (row: Row) => { readonly class: string; readonly onClick?: () => void };
}

/** It has a head if any of its columns has a name. */
export function Table<Row>(props: TableProps<Row>): JSX.Element {
  const { caption, columns, rows, rowProps, ...rest } = props;
  const shown = columns.filter((column) => column !== false);
  const head = shown.map(([name, look]) =>
    name === '' ? <td /> : <th class={look.includes('num') ? 'num' : ''}>{name}</th>,
  );
  const cellsOf = (row: Row) => shown.map(([, look, cell]) => <td class={look}>{cell(row)}</td>);
  return (
    <table {...rest}>
      {caption && <caption>{caption}</caption>}
      {shown.some(([name]) => name !== '') && (
        <thead>
          <tr>{head}</tr>
        </thead>
      )}
      <tbody>
        {rows.map((row) => (
          <tr {...rowProps?.(row)}>{cellsOf(row)}</tr>
        ))}
      </tbody>
    </table>
  );
}

/** For rows that have a text for each name. */
export function textColumns(names: readonly string[]): Columns<readonly string[]> {
  return names.map((name, i) => [name, '', (row) => row[i]]);
}

/** A part of a whole, as a length of CSS. */
export function share(part: number, whole: number): string {
  return `${whole > 0 ? (100 * part) / whole : 0}%`;
}

export function verdictOf({ verdict }: { readonly verdict: VerdictKind }): JSX.Element {
  return <span class={verdict}>{signed(verdict)}</span>;
}

export function searchField(things: string, examples: string, search: (words: string) => void) {
  return (
    <input
      type="search"
      placeholder={examples}
      aria-label={`Show ${things} with these words`}
      onInput={(event) => search(event.currentTarget.value)}
    />
  );
}

export type Term = readonly [name: string, value: ComponentChildren];

export function Terms(props: { class: string; terms: readonly Term[] }): JSX.Element {
  return (
    <dl class={props.class}>
      {props.terms.map(([name, value]) => (
        <div key={name}>
          <dt>{name}</dt>
          <dd>{value}</dd>
        </div>
      ))}
    </dl>
  );
}

/** A shell line with a button that copies it; `purpose` names it for a screen reader. */
export function CopyableCommand(props: { command: string; purpose?: string }): JSX.Element {
  const { command, purpose } = props;
  const code = useRef<HTMLElement>(null);
  const [label, setLabel] = useState('Copy');
  const copy = async (): Promise<void> => {
    const done = await copyText(command, code.current);
    setLabel(done ? 'Copied' : 'Press Ctrl+C');
    setTimeout(() => setLabel('Copy'), 2000);
  };
  const words = command.split(' ').map((word, i) => [i > 0 && ' ', <span>{word}</span>]);
  const spoken = purpose === undefined ? label : `${label}: ${purpose}`;
  return (
    <div class="command">
      <code ref={code}>{words}</code>
      <button type="button" aria-live="polite" aria-label={spoken} onClick={copy}>
        {label}
      </button>
    </div>
  );
}

/**
 * Copies by the clipboard API; where a browser refuses it to a local file, by selecting the shown
 * text and the old command. If both are refused the text is left selected for the reader's hand.
 */
async function copyText(text: string, shown: HTMLElement | null): Promise<boolean> {
  try {
    await navigator.clipboard.writeText(text);
    return true;
  } catch {
    const selection = getSelection();
    if (shown === null || selection === null) return false;
    selection.selectAllChildren(shown);
    return document.execCommand('copy');
  }
}

/**
 * Draws a page from the data inside it. `name` is that of the page, for a reader whose copy cannot
 * be read (cut off, or an old browser).
 */
export async function mount<Data>(name: string, draw: (data: Data) => JSX.Element): Promise<void> {
  const place = document.getElementById('page');
  if (place === null) return;
  try {
    render(draw((await unpack('data')) as Data), place);
  } catch (error) {
    render(<p>{`This ${name} cannot be read: ${error}`}</p>, place);
    throw error;
  }
}

/**
 * The value that `pack` put into the page: base64 → gzip → JSON, with the browser's own means. No
 * `fetch`, not even of a data URL: the content policy of the page forbids every connection.
 */
export async function unpack(id: 'data' | 'simulation'): Promise<unknown> {
  const binary = atob(document.getElementById(id)?.textContent ?? '');
  const packed = Uint8Array.from(binary, (char) => char.charCodeAt(0));
  const stream = new Blob([packed]).stream().pipeThrough(new DecompressionStream('gzip'));
  return JSON.parse(await new Response(stream).text());
}
