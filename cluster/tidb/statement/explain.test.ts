import { runGoldenScripts } from '../../../testing/golden/golden-script.ts';
import { SessionWorld } from '../../../testing/sql/session-world.ts';
import { PROFILE_NAMES } from '../../shared/profiles.ts';

for (const profile of PROFILE_NAMES) {
  const folder = new URL(`../testdata/explain/${profile}/`, import.meta.url);
  runGoldenScripts(folder, () => new SessionWorld(profile));
}
