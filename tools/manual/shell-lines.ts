/** Blocks of code without a language hold commands. `guides/` runs those of `console` blocks. */
const BLOCK = /^ *```(\w*)\n(.*?)^ *```$/gms;
const WORD = /'[^']*'|"[^"]*"|[^\s'"]+/g;

interface ShellLine {
  /** Without comment and environment variable. */
  readonly text: string;
  readonly words: readonly string[];
}

/** The commands of a page, in order. */
export function shellLines(page: string): ShellLine[] {
  return [...page.matchAll(BLOCK)]
    .flatMap(([, language, lines = '']) => (language === '' ? lines.split('\n') : []))
    .map((line) => line.replace(/(^|\s)#.*$/, '').trim())
    .map((line) => line.replace(/^[A-Z_]+=\S* /, ''))
    .filter((line) => line !== '')
    .map((text) => ({
      text,
      words: [...text.matchAll(WORD)].map(([word]) => word.replace(/^(['"])(.*)\1$/, '$2')),
    }));
}
