// Prints "N passed, N failed" from vitest's JSON reports, and exits 1 on any failure.
import { existsSync, readFileSync } from 'node:fs';

const [status, ...paths] = process.argv.slice(2);
const counts = paths.map(count);
const passed = counts.reduce((sum, tier) => sum + tier.passed, 0);
const failed = counts.reduce((sum, tier) => sum + tier.failed, 0);
// A failed type check, lint or build, or an error outside any test, counts as one failure.
const failures = failed === 0 && status !== '0' ? 1 : failed;
console.log(`${passed} passed, ${failures} failed`);
process.exitCode = failures === 0 && passed > 0 ? 0 : 1;

function count(path) {
  // A tier that never started counts as one failure.
  if (!existsSync(path)) return { passed: 0, failed: 1 };
  const { numPassedTests, numFailedTests, testResults } = JSON.parse(readFileSync(path, 'utf8'));
  // A file that failed to load has no failed test, but counts as a failure.
  const unloaded = testResults.filter(
    (file) =>
      file.status === 'failed' && !file.assertionResults.some((test) => test.status === 'failed'),
  );
  return { passed: numPassedTests, failed: numFailedTests + unloaded.length };
}
