import {
  appendFileSync,
  cpSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join, sep } from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { lockFolder } from '../../runner/soak/folder/folder-lock.ts';
import { SoakFolder } from '../../runner/soak/folder/soak-folder.ts';
import { wavetankIn } from '../../testing/commands/command-line.ts';
import { sampleReproduction } from '../../testing/samples/sample-reproduction.ts';

const FAILED = 'store/bank/20261226T062335Z-1';
const VALID = 'store/ledger/20261226T062338Z-2';
const SOAK = 'store/soak/20261226T062339Z';

let home = '';
const at = (...path: string[]): string => join(home, ...path);
const withSlashes = (text: string): string => text.replaceAll(sep, '/');

async function report(...args: string[]) {
  const { exitCode, stdout, stderr } = await wavetankIn(home, 'report', ...args);
  return { exitCode, stdout: withSlashes(stdout), stderr: withSlashes(stderr) };
}

beforeEach(() => {
  home = mkdtempSync(join(tmpdir(), 'wavetank-report-command-'));
  const saved = fileURLToPath(new URL('../../testing/releases/0.2.0/kept', import.meta.url));
  cpSync(saved, at('store'), { recursive: true });
  vi.stubEnv('BROWSER', 'none');
});

afterEach(() => {
  vi.unstubAllEnvs();
  rmSync(home, { recursive: true });
});

describe('wavetank report', () => {
  it('without an argument shows the newest result, and never an older one instead', async () => {
    const stdout = `report: ${SOAK}/report.html`;
    const overview = expect.stringMatching(/^✓ valid\n\n.*soak of bank on simulated TiDB: /);
    expect(await report()).toEqual({ exitCode: 0, stdout, stderr: overview });
    rmSync(at(SOAK), { recursive: true });
    expect((await report()).stdout).toBe(`report: ${VALID}/report.html`);
    rmSync(at(VALID, 'report.json'));
    const stderr = expect.stringContaining(`${VALID} has no report.json`);
    expect(await report()).toEqual({ exitCode: 2, stdout: '', stderr });
  });

  it('tells a running soak from a killed one, and leaves its results log alone', async () => {
    appendFileSync(at(SOAK, 'ledger.ndjson'), '{"seed":');
    const release = await lockFolder(at(SOAK, 'soak.pid'), () => {});
    const running = await report().finally(release);
    expect(running.stderr).toContain('this soak is still in progress');
    expect(readFileSync(at(SOAK, 'report.html'), 'utf8')).toContain('<title>running · soak');
    rmSync(at(SOAK, 'summary.json'));
    expect((await report()).stderr).toMatch(/this soak was killed. To continue it: .* --resume/);
    expect(readFileSync(at(SOAK, 'report.html'), 'utf8')).toContain('<title>unknown · soak');
    expect(readFileSync(at(SOAK, 'ledger.ndjson'), 'utf8')).toMatch(/\{"seed":$/);
  });

  it('renders a soak of release 0.1.0', async () => {
    const saved = fileURLToPath(new URL('../../testing/releases/0.1.0/kept', import.meta.url));
    cpSync(saved, at('first'), { recursive: true });
    const [soak = ''] = SoakFolder.all(at('first'));
    expect(await report(soak)).toMatchObject({
      exitCode: 0,
      stdout: `report: ${withSlashes(soak)}/report.html`,
    });
  });

  it('shows the comparison after a reproduction, not its last run', async () => {
    rmSync(at(SOAK), { recursive: true });
    const { report: sample } = sampleReproduction();
    const columns = sample.columns.map((column) => ({
      ...column,
      summary: { ...column.summary, runDir: VALID },
    }));
    const folder = 'store/reproduce/20261226T062337Z-32624-1';
    mkdirSync(at(folder), { recursive: true });
    writeFileSync(at(folder, 'report.json'), JSON.stringify({ ...sample, columns }));
    expect((await report()).stdout).toBe(`report: ${folder}/report.html`);
  });

  it.each([
    ['last', `${VALID}/report.html`],
    ['20261226T062335Z-1', `${FAILED}/report.html`],
    [`${FAILED}/`, `${FAILED}/report.html`],
    [`${FAILED}/report.json`, `${FAILED}/report.html`],
    [SOAK, `${SOAK}/report.html`],
    ['20261226T062339Z', `${SOAK}/report.html`],
    ['store', 'store/index.html'],
  ])('finds %s', async (name, page) => {
    expect(await report(name)).toMatchObject({ exitCode: 0, stdout: `report: ${page}` });
    expect(existsSync(at(page))).toBe(true);
  });

  it('names the folder where a moved run is now, and leaves its data alone', async () => {
    const before = readFileSync(at(FAILED, 'report.json'), 'utf8');
    await report(FAILED);
    const page = readFileSync(at(FAILED, 'report.html'), 'utf8');
    expect(page).toContain(`serve --at ${FAILED}@failure`);
    expect(page).not.toContain('kept/bank');
    expect(readFileSync(at(FAILED, 'report.json'), 'utf8')).toBe(before);
  });

  it('keeps the page of another trace version, and embeds no simulator for that run', async () => {
    writeFileSync(at(FAILED, 'report.html'), 'original');
    expect((await report(FAILED)).stdout).toBe(`report: ${FAILED}/report-current.html`);
    expect(readFileSync(at(FAILED, 'report.html'), 'utf8')).toBe('original');
    const page = readFileSync(at(FAILED, 'report-current.html'), 'utf8');
    expect(page).toContain('id="simulation"></script>');
  });

  it.each([
    [{ SSH_CONNECTION: '1' }, 'this terminal has no display'],
    [{ CI: 'true' }, 'no browser is started in CI'],
  ])('prints the path and exits 0 with %o', async (variables, reason) => {
    const unset = ['BROWSER', 'CI', 'DISPLAY', 'WAYLAND_DISPLAY', 'WSL_DISTRO_NAME'];
    for (const name of unset) vi.stubEnv(name, '');
    for (const [name, value] of Object.entries(variables)) vi.stubEnv(name, value);
    expect(await report(VALID)).toEqual({
      exitCode: 0,
      stdout: `report: ${VALID}/report.html`,
      stderr: expect.stringContaining(reason),
    });
  });

  it.each([
    ['{"summary":', 'not valid JSON'],
    ['null', 'not the report of a run'],
    ['{"summary":{"schema":"wavetank.run/2"}}', 'schema wavetank.run/2, expected wavetank.run/1'],
    ['{"summary":{"schema":"wavetank.run/1"}}', 'a required field is missing'],
    ['{"format":2,"summary":{"schema":"wavetank.run/1"}}', '"checks" is not a list'],
    ['{"format":99,"summary":{"schema":"wavetank.run/1"}}', 'upgrade Wavetank'],
  ])('refuses a report.json of %s', async (text, message) => {
    writeFileSync(at(VALID, 'report.json'), text);
    const refused = { exitCode: 2, stderr: expect.stringContaining(message) };
    expect(await report(VALID)).toMatchObject(refused);
  });

  it('says what to do if there is no run, or the run has not ended', async () => {
    expect((await report('--out=nowhere')).stderr).toContain('no run in nowhere/');
    rmSync(at(VALID, 'report.json'));
    expect((await report(VALID)).stderr).toContain(`npx wavetank check ${VALID}`);
  });
});
