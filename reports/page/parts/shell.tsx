import type { ComponentChildren, JSX } from 'preact';
import { useEffect, useLayoutEffect, useMemo, useRef, useState } from 'preact/hooks';
import { parsePlace } from '../../html/moment-link.ts';
import { termsIn } from '../../wording/glossary.ts';
import { Masthead, type MastheadProps } from './masthead.tsx';
import { useObserved } from './observable.ts';
import { IS_PRINTING, unfoldForPrinting } from './printing.ts';
import type { Shortcut } from './shortcuts.tsx';
import { CURRENT_TAB, DESTINATION, goTo, reveal, type Tab } from './tabs.ts';
import { type Term, Terms } from './terms.tsx';

interface ShellProps extends Omit<MastheadProps, 'shortcuts'> {
  /** The first answers the question of the page. `false` stands for a tab that is left out. */
  readonly tabs: readonly (Tab | false)[];
  /** Keys of this page, in addition to those of all pages. */
  readonly shortcuts?: readonly Shortcut[];
  /** The address of a tab, if it has more than the tab's id. */
  addressOf?(tab: string): string;
  /** Beside the tabs. */
  readonly toolbar?: ComponentChildren;
  /** Above the content of every tab. */
  readonly notice?: ComponentChildren;
}

/** The frame of every page: its verdict in a sentence, and its tabs. */
export function Shell(props: ShellProps): JSX.Element {
  const { shortcuts = [], toolbar, notice } = props;
  const tabs = props.tabs.filter((tab) => tab !== false);
  const destination = useObserved(DESTINATION);
  const isPrinting = useObserved(IS_PRINTING);
  const wanted = destination?.id ?? '';
  const current =
    tabs.find(({ id }) => id === wanted) ??
    tabs.find(({ sections }) => sections?.includes(wanted)) ??
    (tabs[0] as Tab);
  // A tab that was open stays drawn, so that it keeps its filters and its results.
  const opened = useRef(new Set<string>()).current.add(current.id);
  useLayoutEffect(() => {
    CURRENT_TAB.set(current.id);
    if (destination !== undefined) reveal(destination);
  }, [destination]);
  useLayoutEffect(() => (isPrinting ? unfoldForPrinting() : undefined), [isPrinting]);
  const step = (by: number) => (): void => goTo((tabs[tabs.indexOf(current) + by] ?? current).id);
  const keys: Shortcut[] = [
    ...shortcuts,
    [']', 'Next tab', step(1)],
    ['[', 'Previous tab', step(-1)],
  ];
  return (
    <>
      <Masthead {...props} shortcuts={keys} />
      <nav aria-label="Tabs">
        <div class="tabs">{tabs.map((tab) => linkTo(tab, tab === current, props.addressOf))}</div>
        {toolbar}
      </nav>
      <main>
        {notice}
        {tabs
          .filter(({ id }) => isPrinting || opened.has(id))
          .map((tab) => (
            <Panel key={tab.id} tab={tab} isShown={isPrinting || tab === current} />
          ))}
      </main>
    </>
  );
}

function linkTo(
  { id, label }: Tab,
  isCurrent: boolean,
  addressOf: ShellProps['addressOf'],
): JSX.Element {
  // The browser reads the address only after these events, if it opens the link in another tab.
  const update = ({ currentTarget }: { currentTarget: HTMLAnchorElement }): void => {
    if (addressOf) currentTarget.href = addressOf(id);
  };
  const open = (event: MouseEvent): void => {
    if (event.ctrlKey || event.metaKey || event.shiftKey) return;
    event.preventDefault();
    goTo(id);
  };
  return (
    <a
      key={id}
      href={`#${id}`}
      aria-current={isCurrent ? 'page' : undefined}
      onClick={open}
      onPointerDown={update}
      onKeyDown={update}
    >
      {label}
    </a>
  );
}

function followFragment(): void {
  const { section } = parsePlace(location.hash);
  DESTINATION.set(section === undefined ? undefined : { id: section });
}

followFragment();
addEventListener('hashchange', followFragment);

/** The content of a tab, and below it the meaning of each of Wavetank's terms that it uses. */
function Panel({ tab, isShown }: { tab: Tab; isShown: boolean }): JSX.Element {
  const box = useRef<HTMLDivElement>(null);
  const content = useMemo(() => tab.draw(), [tab]);
  const [terms, setTerms] = useState<readonly Term[]>([]);
  // This effect runs after the first paint, when the drawings have their labels.
  useEffect(() => setTerms(box.current === null ? [] : unexplainedTerms(box.current)), []);
  return (
    <div class="panel" id={`tab-${tab.id}`} hidden={!isShown}>
      <h2 class="panel-title">{tab.label}</h2>
      <div ref={box}>{content}</div>
      {terms.length > 0 && <Terms class="glossary" terms={terms} />}
    </div>
  );
}

/** A card can explain its own terms, closer to where it uses them. */
function unexplainedTerms(content: HTMLElement): Term[] {
  const explained = [...content.querySelectorAll('.glossary dt')].map((one) => one.textContent);
  // biome-ignore lint/performance/useDomNodeTextContent: only visible text, with its word breaks.
  return termsIn(content.innerText).filter(([term]) => !explained.includes(term));
}
