/** Components that several pages share. */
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
  /** Buttons and fields after the hint. */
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

/** `look` holds the CSS classes of its cells; `num` right-aligns the cells and the heading. */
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

/** A table, with a header row if any column has a name. */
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

/** Columns for rows that are arrays of strings. */
export function textColumns(names: readonly string[]): Columns<readonly string[]> {
  return names.map((name, i) => [name, '', (row) => row[i]]);
}

/** A fraction as a CSS percentage. */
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
      aria-label={`Filter ${things}`}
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

/** A shell command with a copy button; `purpose` labels the button for screen readers. */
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
 * Copies with the clipboard API, and falls back to `execCommand` where browsers deny that to local
 * files. If both fail, the text stays selected for copying by hand.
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
 * Renders a page from its embedded data. `name` appears in the error message if the data cannot be
 * read, as in a truncated file or an old browser.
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
 * Decodes a value that `pack` embedded in the page: base64 → gzip → JSON. It avoids `fetch`, even
 * of a data URL, because the page's content security policy forbids all connections.
 */
export async function unpack(id: 'data' | 'simulation'): Promise<unknown> {
  const binary = atob(document.getElementById(id)?.textContent ?? '');
  const packed = Uint8Array.from(binary, (char) => char.charCodeAt(0));
  const stream = new Blob([packed]).stream().pipeThrough(new DecompressionStream('gzip'));
  return JSON.parse(await new Response(stream).text());
}
