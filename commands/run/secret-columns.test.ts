import { readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { expect, test } from 'vitest';
import { wavetankIn } from '../../testing/commands/command-line.ts';
import { filesMatching } from '../../testing/commands/saved-text.ts';
import { temporaryFolder } from '../../testing/commands/temporary-folder.ts';

/** Each password gets into its column in another way. The defect shows in the last statement. */
const SCRIPT = `
CREATE TABLE old (id INT PRIMARY KEY, name VARCHAR(20), code VARCHAR(40));
INSERT INTO old VALUES (1, 'Plain', 'Tulip-renamed');
ALTER TABLE old CHANGE code api_key VARCHAR(40);
ALTER TABLE old ADD COLUMN password VARCHAR(40) DEFAULT 'Tulip-default' AFTER id;
INSERT INTO old VALUES (2, 'Tulip-added', 'Plain', NULL);
RENAME TABLE old TO users;
INSERT INTO users VALUES (3, 'Tulip-overwritten', 'Plain', MD5('Tulip-hashed'));
CREATE TABLE copy LIKE users;
INSERT INTO copy VALUES (4, 'Tulip-like', 'Plain', 0x54756c6970);
INSERT INTO users SELECT * FROM copy;
UPDATE users SET password = CASE id WHEN 3 THEN 'Tulip-case' ELSE password END;
INSERT INTO users SELECT 5, 'Tulip-first', 'Plain', NULL UNION SELECT 6, 'Tulip-union', 'Plain', NULL;
SET @p = 'Tulip-variable';
PREPARE p FROM 'INSERT INTO users VALUES (7, ?, NULL, ''Tulip-prepared'')';
EXECUTE p USING @p;
CREATE TABLE d (d INT PRIMARY KEY, has_password ENUM('yes', 'no'));
INSERT INTO d (d) VALUES (0), (1), (2), (3), (4), (5), (6), (7), (8);
INSERT INTO d VALUES (9, 'yes');
CREATE TABLE v (id INT PRIMARY KEY, s CHAR(32));
INSERT INTO v SELECT 100 * a.d + 10 * b.d + c.d, MD5(a.d + b.d) FROM d a, d b, d c;
SELECT * FROM v WHERE s <> 'Plain' AND id >= (SELECT COUNT(*) FROM users u
  WHERE u.password <> 'Tulip-compared' AND u.password <> 'Tulip-added') ORDER BY s, id;`;

const FLAGS = ['--scripts=a.sql', '--run-time=3s', '--nemesis=none', '--seed=1'];

async function run(...flags: string[]) {
  const folder = temporaryFolder();
  writeFileSync(join(folder, 'a.sql'), SCRIPT);
  const result = await wavetankIn(folder, 'run', 'memory', ...FLAGS, ...flags);
  return { ...result, store: join(folder, 'store') };
}

test('only the script of a finding has values, none of a secret column, and it still fails', async () => {
  const { store, stdout, stderr } = await run('--bug=mem.sortPartitionLost', '--verbose');
  expect(stdout + stderr).not.toMatch(/Tulip|'Plain'/);
  expect(stdout.replaceAll(/\s+/g, ' ')).toContain('has values from your SQL');
  expect(filesMatching(store, /Tulip|54756c6970/)).toEqual([]);
  const files = filesMatching(store, /'Plain'/).sort();
  expect(files.map((file) => file.replace(/.*[\\/]/, ''))).toEqual([
    'repro.sql',
    'report.html',
    'report.json',
  ]);
  const path = join(store, files[0] ?? '');
  const script = readFileSync(path, 'utf8');
  expect(script).toContain('has values from your SQL');
  expect(script).toContain("(9, 'yes')");
  const [, mask] = /VALUES \(2, '(\d{11})'/.exec(script) ?? [];
  expect(script).toContain(`u.password <> '${mask}'`);
  const flags = [...FLAGS.slice(1), '--scripts=repro.sql', '--bug=mem.sortPartitionLost'];
  const again = await wavetankIn(dirname(path), 'run', 'memory', ...flags, `--out=${store}`);
  expect(again.stdout).toContain('wrong result');
});

test('an expected finding leaves no value', async () => {
  const first = await run('--bug=mem.sortPartitionLost', '--json');
  const signatures: string[] = JSON.parse(first.stdout).unexpected;
  const expected = `--expected-findings=${signatures.join()}`;
  const { store, stdout, exitCode } = await run('--bug=mem.sortPartitionLost', expected);
  expect(exitCode, stdout).toBe(0);
  expect(filesMatching(store, /Tulip|'Plain'/)).toEqual([]);
});

test('a violation inside the simulated server names its statement without the values', async () => {
  const { store, stdout, stderr, exitCode } = await run('--bug=mem.trackerLeak', '--verbose');
  expect(exitCode).toBe(1);
  expect(stdout + stderr).not.toMatch(/Tulip|'Plain'/);
  expect(filesMatching(store, /Tulip|'Plain'/)).toEqual([]);
});
