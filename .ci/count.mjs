// Prints the failures and then "N passed, N failed" from vitest's JSON reports, and exits 1 on any
// failure. The failures are repeated because a viewer may show only the end of a long log.
import { existsSync, readFileSync } from 'node:fs';
import { relative } from 'node:path';

const LONGEST_MESSAGE = 600;

const [status, ...paths] = process.argv.slice(2);
const tiers = paths.map(read);
const passed = tiers.reduce((sum, tier) => sum + tier.passed, 0);
const failures = tiers.flatMap((tier) => tier.failures);
if (failures.length === 0 && status !== '0')
  failures.push('the installation, type check, lint or build, or an error outside any test');
for (const failure of failures) console.log(`FAILED ${failure.slice(0, LONGEST_MESSAGE)}`);
console.log(`${passed} passed, ${failures.length} failed`);
process.exitCode = failures.length === 0 && passed > 0 ? 0 : 1;

function read(path) {
  if (!existsSync(path))
    return { passed: 0, failures: [`a tier never started: ${path} is missing`] };
  const { numPassedTests, testResults } = JSON.parse(readFileSync(path, 'utf8'));
  return { passed: numPassedTests, failures: testResults.flatMap(failuresOf) };
}

function failuresOf(file) {
  const name = relative('.', file.name);
  const failed = file.assertionResults.filter((test) => test.status === 'failed');
  // A file that failed to load has no failed test, but counts as a failure.
  if (file.status === 'failed' && failed.length === 0) return [`${name}\n${file.message}`];
  return failed.map((test) => `${name} > ${test.fullName}\n${test.failureMessages[0]}`);
}
