/** Tells the findings of a real TiDB that are known defects from the rest. In doubt, none is. */

import { fixOf, isAffected } from '../../base/releases.ts';
import type { SignatureParts } from '../../rules/identity.ts';
import { type ContractFinding, KNOWN_DEFECTS, worstFirst } from './finding.ts';
import { GOROUTINES, withAnyTriggers } from './signature.ts';
import { TIDB_DEFECTS, type TidbDefect } from './tidb-defects.ts';
import { signatureOfScript, triggerOf } from './triggers.ts';

type DefectExample = Pick<
  ContractFinding,
  'sql' | 'plan' | 'observed' | 'stack' | 'scenario' | 'circumstances' | 'version'
>;

/** The findings with their marks: unknown ones first, then known ones, then expected ones. */
export function markKnownDefects(findings: readonly ContractFinding[]): ContractFinding[] {
  const rankOf = ({ isExpected, knownDefect }: ContractFinding): number =>
    2 * Number(isExpected) + Number(knownDefect !== undefined);
  return findings.map(withKnownDefect).sort((a, b) => rankOf(a) - rankOf(b) || worstFirst(a, b));
}

/** A smaller script may match another defect than the saved one did, or none. */
export function withKnownDefect({
  knownDefect: _,
  regression: __,
  ...finding
}: ContractFinding): ContractFinding {
  const defect = defectOf(finding);
  if (defect === undefined) {
    const regression = regressionOf(finding);
    return { ...finding, ...(regression && { regression }) };
  }
  const { description, issue, remark, corruptsData } = defect;
  const optional = {
    ...(issue && { issue }),
    ...(remark && { remark }),
    ...(corruptsData && { corruptsData }),
  };
  return { ...finding, knownDefect: { description, ...optional } };
}

/** Every operator that leaves its input open has the same stacks, so they prove no regression. */
function regressionOf(finding: ContractFinding): string | undefined {
  for (const defect of defectsLike(finding).filter(({ leavesInputOpen }) => !leavesInputOpen)) {
    const fix = fixOf(finding.version, defect);
    if (fix !== undefined) return `regression of issue ${defect.issue}, fixed in ${fix}`;
  }
  return undefined;
}

/** Adds the impossible responses that `known-tidb-defects` accepts of this version to a list. */
export function withKnownResponses(
  expected: readonly string[],
  version: string | undefined,
): readonly string[] {
  if (!expected.includes(KNOWN_DEFECTS)) return expected;
  const signatures = TIDB_DEFECTS.flatMap((one) =>
    isAffected(version, one) ? one.signatures : [],
  );
  return [...expected, ...signatures.filter((one) => one.startsWith('statements.responses: '))];
}

/** The defects that `known-tidb-defects` would accept in an execution, given their signature. */
export function acceptableDefects(example: DefectExample): TidbDefect[] {
  return TIDB_DEFECTS.filter(
    (defect) =>
      !defect.corruptsData && isAffected(example.version, defect) && hasNeeds(example, defect),
  );
}

/** The signature of the known defect that explains the workers of an unclosed input, if any. */
export function knownUnclosedInput(
  { kind, symptom }: SignatureParts,
  example: DefectExample,
  operators: readonly string[],
): SignatureParts | undefined {
  if (!symptom.startsWith(`${GOROUTINES} of `)) return undefined;
  const operator = acceptableDefects(example)
    .flatMap(({ leavesInputOpen }) => leavesInputOpen ?? [])
    .find((name) => operators.includes(name));
  return operator === undefined ? undefined : { kind, symptom: GOROUTINES, suspects: [operator] };
}

/**
 * The signatures under which the known defect of a finding shows, such as a panic in one statement
 * and a wrong result in another. Those without a frame or a trigger would match other defects too.
 */
function signaturesOfSameDefect(finding: ContractFinding): string[] {
  const { signatures = [], triggers = [] } = defectOf(finding) ?? {};
  return signatures.flatMap((signature) => {
    if (signature.startsWith('wrong result: '))
      return triggers.map((trigger) => `${signature} with ${trigger}`);
    return /^(?:\w+ panic|hang): /.test(signature) ? [signature] : [];
  });
}

/** The signatures under which a run has seen a finding. */
export function seenSignatures({ signature, alsoSeenAs = [] }: ContractFinding): string[] {
  return [signature, ...alsoSeenAs];
}

/** The signatures that a later run must expect, whichever symptom the finding's defect shows. */
export function signaturesToExpect(finding: ContractFinding): string[] {
  return [...seenSignatures(finding), ...signaturesOfSameDefect(finding)];
}

function defectOf(finding: ContractFinding): TidbDefect | undefined {
  return defectsLike(finding).find((defect) => isAffected(finding.version, defect));
}

/** Whatever its version. */
function defectsLike(finding: ContractFinding): TidbDefect[] {
  const signature = signatureOfScript(finding);
  return TIDB_DEFECTS.filter((one) => isNamed(signature, one) && hasNeeds(finding, one));
}

/** A signature with triggers is a defect's only if each of them is one of the defect. */
export function isNamed(signature: string, { signatures, triggers = [] }: TidbDefect): boolean {
  return signatures.some((one) => withAnyTriggers(one, triggers).includes(signature));
}

export function hasNeeds(finding: DefectExample, { needs = {} }: TidbDefect): boolean {
  const { sql, plan = '', observed, stack = '', scenario, circumstances } = finding;
  const isKilled = triggerOf(scenario?.event) === 'KILL';
  const hasFullStorage =
    scenario?.server?.tmpStorageQuotaBytes !== undefined ||
    circumstances?.includes('full storage') === true;
  return (
    // A saved finding may have no circumstances, and keeps its mark.
    (needs.circumstance === undefined || (circumstances?.includes(needs.circumstance) ?? true)) &&
    (needs.protocol === undefined || needs.protocol === scenario?.protocol) &&
    (needs.stack?.test(stack) ?? true) &&
    (needs.sql?.test(sql) ?? true) &&
    (needs.plan?.test(plan) ?? true) &&
    (needs.observed?.test(observed) ?? true) &&
    (needs.isKilled ?? isKilled) === isKilled &&
    (needs.hasFullStorage ?? hasFullStorage) === hasFullStorage
  );
}
