/** Tells the findings of a real TiDB that are known defects from the rest. In doubt, none is. */

import { hasFeature } from '../../base/releases.ts';
import { type ContractFinding, worstFirst } from './finding.ts';
import { withAnyTriggers } from './signature.ts';
import { TIDB_DEFECTS, type TidbDefect } from './tidb-defects.ts';
import { signatureOfScript, triggerOf } from './triggers.ts';

/** The findings with their marks: unknown ones first, then known ones, then expected ones. */
export function markKnownDefects(findings: readonly ContractFinding[]): ContractFinding[] {
  const rankOf = ({ isExpected, knownDefect }: ContractFinding): number =>
    2 * Number(isExpected) + Number(knownDefect !== undefined);
  return findings.map(withKnownDefect).sort((a, b) => rankOf(a) - rankOf(b) || worstFirst(a, b));
}

/** A smaller script may match another defect than the saved one did, or none. */
export function withKnownDefect({ knownDefect: _, ...finding }: ContractFinding): ContractFinding {
  const defect = defectOf(finding);
  if (defect === undefined) return finding;
  const { description, issue, remark } = defect;
  return {
    ...finding,
    knownDefect: { description, ...(issue && { issue }), ...(remark && { remark }) },
  };
}

/**
 * The signatures under which the known defect of a finding shows, such as a panic in one statement
 * and a wrong result in another. Those without a frame or a trigger would match other defects too.
 */
export function signaturesOfSameDefect(finding: ContractFinding): string[] {
  const { signatures = [], triggers = [] } = defectOf(finding) ?? {};
  return signatures.flatMap((signature) => {
    if (signature.startsWith('wrong result: '))
      return triggers.map((trigger) => `${signature} with ${trigger}`);
    return /^(?:\w+ panic|hang): /.test(signature) ? [signature] : [];
  });
}

function defectOf(finding: ContractFinding): TidbDefect | undefined {
  const signature = signatureOfScript(finding);
  return TIDB_DEFECTS.find((one) => isNamed(signature, one) && hasNeeds(finding, one));
}

/** A signature with triggers is a defect's only if each of them is one of the defect. */
export function isNamed(signature: string, { signatures, triggers = [] }: TidbDefect): boolean {
  return signatures.some((one) => withAnyTriggers(one, triggers).includes(signature));
}

export function hasNeeds(
  finding: Pick<ContractFinding, 'sql' | 'plan' | 'observed' | 'scenario' | 'version'>,
  { needs = {} }: TidbDefect,
): boolean {
  const { sql, plan = '', observed, scenario, version } = finding;
  const isKilled = triggerOf(scenario?.event) === 'KILL';
  const hasFullStorage = scenario?.server?.tmpStorageQuotaBytes !== undefined;
  return (
    !(needs.lacks && hasFeature(version, needs.lacks)) &&
    (needs.sql?.test(sql) ?? true) &&
    (needs.plan?.test(plan) ?? true) &&
    (needs.observed?.test(observed) ?? true) &&
    (needs.isKilled ?? isKilled) === isKilled &&
    (needs.hasFullStorage ?? hasFullStorage) === hasFullStorage
  );
}
