import type { ComponentChildren, JSX } from 'preact';
import { useLayoutEffect } from 'preact/hooks';
import { useObserved } from './observable.ts';
import {
  CURRENT_SECTION,
  goToSection,
  type SectionLink,
  stepSection,
  trackSections,
} from './sections.ts';
import { type Shortcut, Shortcuts } from './shortcuts.tsx';
import { IS_DARK, switchTheme } from './theme.ts';

interface TopBarProps {
  /** The kind of page, after the product's name. */
  readonly title: string;
  readonly sections: readonly SectionLink[];
  /** Keys of this page, in addition to those of all pages. */
  readonly shortcuts?: readonly Shortcut[];
  /** A second row. */
  readonly children?: ComponentChildren;
}

/** The bar that stays at the top of every page: navigation, keyboard help and the theme. */
export function TopBar({ title, sections, shortcuts = [], children }: TopBarProps): JSX.Element {
  const current = useObserved(CURRENT_SECTION);
  const isDark = useObserved(IS_DARK);
  useLayoutEffect(() => trackSections(sections), [sections.join()]);
  const links = sections.map(([id, label]) => (
    <a key={id} href={`#${id}`} aria-current={id === current} onClick={() => goToSection(id)}>
      {label}
    </a>
  ));
  const keys: Shortcut[] = [
    ...shortcuts,
    [']', 'Next section', () => stepSection(sections, 1)],
    ['[', 'Previous section', () => stepSection(sections, -1)],
    ['t', 'Switch between light and dark', switchTheme],
  ];
  return (
    <header class="top">
      <div class="top-bar">
        <span class="brand">
          <svg viewBox="0 0 20 20" aria-hidden="true">
            <path d="M2 3v14h16V3M2 10c2.7-4 5.3-4 8 0s5.3 4 8 0" />
          </svg>
          Wavetank <span class="soft">{title}</span>
        </span>
        <nav aria-label="Sections">{links}</nav>
        <Shortcuts shortcuts={keys} />
        <button type="button" aria-pressed={isDark} onClick={switchTheme}>
          Dark
        </button>
      </div>
      {children}
    </header>
  );
}
