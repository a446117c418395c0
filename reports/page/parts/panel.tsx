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
  // biome-ignore lint/performance/useDomNodeTextContent: only visible text, with its word breaks.
  useEffect(() => setTerms(termsIn(box.current?.innerText ?? '')), []);
  return (
    <div class="panel" id={`tab-${tab.id}`} hidden={!isShown}>
      <h2 class="panel-title">{tab.label}</h2>
      <div ref={box}>{content}</div>
      {terms.length > 0 && <Terms class="glossary" terms={terms} />}
    </div>
  );
}
