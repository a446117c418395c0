import { expect, test } from 'vitest';
import { decodeText } from '../settings/decode-text.ts';
import { withScenarios } from './add-scenarios.ts';
import { parseConfig } from './config.ts';

const ADDED = 'größe:\n  case: bank\n';

const LAYOUTS = {
  'no text': '',
  'only comments': '# nothing yet',
  'no scenarios': '# the top\n\n# about the run time\nrun-time: 1s  # short\n',
  'an empty key': 'scenarios:  # none\nexpected-findings:\n',
  'four spaces': 'scenarios:\n    # first\n    one:\n        case: ledger\n# the end',
  'a margin': '  run-time: 1s\n',
  'a document marker': '---\nrun-time: 1s\n...\n',
  'a code block': 'Copy this:\n```yaml\nscenarios:\n  one: {}\n```\n',
};

const FORMS: Readonly<Record<string, (text: string) => Buffer>> = {
  'UTF-8': (text) => Buffer.from(text),
  'UTF-8 with a mark and CRLF': (text) => Buffer.from(`\ufeff${text.replaceAll('\n', '\r\n')}`),
  CR: (text) => Buffer.from(text.replaceAll('\n', '\r')),
  'UTF-16LE': (text) => Buffer.from(`\ufeff${text}`, 'utf16le'),
  'UTF-16BE': (text) => Buffer.from(`\ufeff${text}`, 'utf16le').swap16(),
};

function linesOf(bytes: Uint8Array): string[] {
  return decodeText(bytes).split(/\r\n|\r|\n/);
}

test.each(Object.entries(LAYOUTS))('a file with %s gains only the new lines', (_, text) => {
  for (const encode of Object.values(FORMS)) {
    const lines = linesOf(withScenarios('c.yaml', encode(text), ADDED));
    const { scenarios } = parseConfig('c.yaml', lines.join('\n'));
    expect(scenarios?.[0]).toMatchObject({ name: 'größe', case: 'bank' });
    const isNew = (line: string): boolean =>
      /größe|case: bank/.test(line) || (!text.includes('scenarios') && line.includes('scenarios'));
    expect(
      lines
        .filter((line) => !isNew(line))
        .join('\n')
        .trimEnd(),
    ).toBe(text.trimEnd());
  }
});

test('the line ends of the file, and a comment in Latin-1, stay as they are', () => {
  const saved = Buffer.from('# größe\r\nscenarios:\r\n', 'latin1');
  const edited = Buffer.from(withScenarios('c.yaml', saved, 'one: {}'));
  expect(edited.toString('latin1')).toBe('# größe\r\nscenarios:\r\n  one: {}\r\n');
});

test('scenarios in braces are refused', () => {
  const saved = Buffer.from('scenarios: { one: {} }');
  expect(() => withScenarios('c.yaml', saved, ADDED)).toThrow('write each key on its own line');
});
