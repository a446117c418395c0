import { expect, test } from 'vitest';
import { RECORD } from '../read/record.ts';
import { RUN_REPORT } from '../read/report.ts';

test.each([RECORD, RUN_REPORT])(
  'the scripts of format 2 are split into statements, and are still followed by the search',
  (format) => {
    const text = "CREATE USER a IDENTIFIED BY 'b';\nSELECT 1;";
    const sqlScripts = [{ name: 'a.sql', database: 'script', text, rank: 0 }];
    const stored = { format: 2, options: { caseOverrides: {}, sqlScripts } };
    const steps = [
      { line: 1, reason: 'it manages accounts' },
      { line: 2, sql: 'SELECT 1' },
    ];
    expect(format.upgrade(stored, 'run.json').options).toEqual({
      caseOverrides: { search: 'full' },
      sqlScripts: [{ database: 'script', files: [{ name: 'a.sql', steps }], rank: 0 }],
    });
  },
);
