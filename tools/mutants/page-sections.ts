/** Sections of the seeded-defects page that separate, longer measurements write. */
const TITLES = { blind: 'Without a recipe', mechanical: 'Mechanical mutants' } as const;

type Section = keyof typeof TITLES;

function patternOf(section: Section): RegExp {
  return new RegExp(`\n## ${TITLES[section]}\n\n(.*?)(?=\n## |$)`, 's');
}

/** Replaces the text of a section, or inserts the section before the first other one. */
export function withSection(page: string, section: Section, text: string): string {
  const part = `\n## ${TITLES[section]}\n\n${text}`;
  if (patternOf(section).test(page)) return page.replace(patternOf(section), () => part);
  const at = page.indexOf('\n## ');
  return at < 0 ? page + part : page.slice(0, at) + part + page.slice(at);
}

/** A new page with the measured sections of the old one. */
export function keepingSections(page: string, old: string): string {
  return (['mechanical', 'blind'] as const).reduce((result, section) => {
    const text = patternOf(section).exec(old)?.[1];
    return text === undefined ? result : withSection(result, section, text);
  }, page);
}
