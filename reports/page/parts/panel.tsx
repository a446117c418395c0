import type { JSX } from 'preact';
import { useEffect, useMemo, useRef, useState } from 'preact/hooks';
import { termsIn } from '../../wording/glossary.ts';
import type { Tab } from './tabs.ts';
import { type Term, Terms } from './terms.tsx';

/** The content of a tab, and below it the meaning of each of Wavetank's terms that it uses. */
export function Panel({ tab, isShown }: { tab: Tab; isShown: boolean }): JSX.Element {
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
