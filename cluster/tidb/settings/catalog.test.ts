import { existsSync, readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { costsAtScale } from '../../shared/costs.ts';
import { PROFILE_NAMES, PROFILES } from '../../shared/profiles.ts';
import { catalogOf } from './catalog.ts';
import { GlobalVariables } from './global-variables.ts';

const TIDB = new URL('../', import.meta.url);

test.each(PROFILE_NAMES)('every variable of %s declares the effect of SET', (version) => {
  const wrong: string[] = [];
  for (const { name, effect, readBy, scope } of catalogOf(version).values()) {
    const file = new URL(readBy ?? '', TIDB);
    const simulated = readBy !== undefined && existsSync(file);
    if ((effect === 'simulated') !== simulated) wrong.push(`${name}: ${effect}, ${readBy}`);
    else if (simulated && !readFileSync(file, 'utf8').includes(`'${name}'`)) {
      wrong.push(`${name} is not read by ${readBy}`);
    }
    if (!/^(none|global|session|both|instance|process)$/.test(scope))
      wrong.push(`${name} ${scope}`);
  }
  expect(wrong).toEqual([]);
});

test.each(PROFILE_NAMES)('every variable of %s accepts its own default', (version) => {
  const globals = new GlobalVariables(PROFILES[version], costsAtScale(1));
  const context = {
    global: true,
    tidbVersion: 'v8.5.0' as const,
    database: 'tidb' as const,
    get: (name: string) => globals.get(name),
  };
  const wrong: string[] = [];
  for (const { name, domain, value, readOnly } of globals.variables.values()) {
    if (readOnly || value === '') continue;
    const { text } = domain.check(name, value, context);
    if (text !== value) wrong.push(`${name}: ${value} becomes ${text}`);
  }
  expect(wrong).toEqual([]);
});

test('setting a variable that is not simulated fails, unless the value is unchanged', () => {
  const globals = new GlobalVariables(PROFILES['v8.5.0'], costsAtScale(1));
  expect(globals.set('tidb_opt_agg_push_down', 'off')).toBeUndefined();
  expect(() => globals.set('tidb_opt_agg_push_down', '1')).toThrow(
    'Wavetank does not simulate tidb_opt_agg_push_down = ON',
  );
});
