import { MODEL_NAMES } from '../../checker/isolation/models.ts';
import { WORKLOAD_NAMES } from '../../checker/workload/workloads.ts';
import type { Command, CommandRunner } from '../../testing/golden/golden-command.ts';
import { ExpectedError, unknownCommand } from '../../testing/golden/golden-command.ts';
import { runGoldenScripts } from '../../testing/golden/golden-script.ts';
import { parseInitialValue, renderHistory } from './check-command.ts';
import { checkHistory } from './check-history.ts';

/** `5-9 fail txn [[:r x nil]]`: invocation, completion, outcome, name and value of an operation. */
const OPERATION = /^(\d+)-(\d+) (?:(ok|fail|info) )?(?:([a-z-]+) )?(.+)$/;

/** Writes a history, one operation per command, and checks it as `wavetank check` does. */
class CheckScript implements CommandRunner {
  private readonly lines: string[] = [];

  async run(command: Command): Promise<string> {
    if (command.name === '>') return this.write(command.prefix ?? '0', command.raw);
    if (command.name !== 'check') return unknownCommand(command);
    const workload = WORKLOAD_NAMES.find((name) => command.args.flag(name));
    const model = MODEL_NAMES.find((name) => command.args.flag(name));
    const total = command.args.optionalInteger('total');
    const initial = command.args.optionalText('initial');
    const request = {
      ...(initial === undefined ? {} : { initialValue: parseInitialValue(initial) }),
      ...(model === undefined ? {} : { model }),
      ...(workload === undefined ? {} : { workload }),
      ...(total === undefined ? {} : { total }),
    };
    try {
      return renderHistory(await checkHistory('history', this.text(), request), false).trimEnd();
    } catch (error) {
      throw new ExpectedError(error instanceof Error ? error.message : String(error));
    }
  }

  private write(process: string, text: string): string {
    const [, from, until, outcome = 'ok', f = 'txn', value] = OPERATION.exec(text) ?? [];
    const times = `:invokedAtUs ${from} :completedAtUs ${until}`;
    const line = `{:process ${process} :type :${outcome} :f :${f} ${times} :value ${value}}\n`;
    this.lines.push(from === undefined ? `${text}\n` : line);
    return '';
  }

  private async *text(): AsyncGenerator<Uint8Array> {
    for (const line of this.lines) yield new TextEncoder().encode(line);
  }
}

runGoldenScripts(new URL('testdata/', import.meta.url), () => new CheckScript());
