import { messageOf } from '../../../checker/errors/error-message.ts';
import { NOT_SIMULATED } from '../node/programs.ts';
import type { SimulatedProcess } from '../runtime/process.ts';
import { hasFailed } from '../sql/statement.ts';
import { summaryOf } from './connection-violations.ts';
import type { Observations } from './observations.ts';
import { withRefusedConnections } from './refused-connections.ts';

/** Explains why a migration, the setup or the first start of an instance has failed. */
export function startFailure(
  error: unknown,
  process: SimulatedProcess | undefined,
  observations: Observations,
): string {
  if (observations.refusal !== undefined) return observations.refusal;
  if (process === undefined) return messageOf(error);
  const statements = observations.statementsOf(process);
  const failed = statements.findLast(hasFailed);
  const label = failed === statements.at(-1) ? 'statement' : 'SQL error';
  const { output } = process;
  // The process may have hidden the error of a refused thread or program.
  const escaped = observations.inconclusiveReasons.get('repeatable');
  return [
    ...(escaped === undefined || messageOf(error).includes(NOT_SIMULATED) ? [] : [escaped]),
    withRefusedConnections(messageOf(error), observations),
    ...(failed !== undefined ? [`its last ${label} was ${summaryOf(failed)}`] : []),
    ...(output.length > 0 ? [`its last output was:\n${output.join('\n')}`] : []),
  ].join('; ');
}
