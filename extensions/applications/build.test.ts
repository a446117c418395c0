import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { builtFile } from '../../package-root.ts';

test('the bundled compiler has its licence, with the notices of its own third parties', () => {
  expect(readFileSync(builtFile('app-compiler.cjs'), 'utf8')).toContain(
    '// node_modules/typescript/',
  );
  expect(readFileSync(builtFile('LICENCES.txt'), 'utf8')).toContain('TypeScript ThirdPartyNotices');
});
