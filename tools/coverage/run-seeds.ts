/** Runs one shard of the first seeds of a soak, in a process whose coverage `index.ts` measures. */
import { optionsOfSeed } from '../../commands/soak/generate-run.ts';
import { GENERATOR_VERSION } from '../../commands/soak/swarm.ts';
import { ANY_RUNS } from '../../commands/soak/swarm-run-time.ts';
import { NEMESES } from '../../nemesis/index.ts';
import { trial } from '../../runner/run/trial.ts';

const [name = '', seeds, shard, shards] = process.argv.slice(2);
const nemeses = NEMESES.map((nemesis) => nemesis.name);
const swarm = { pins: {}, nemeses, runTime: ANY_RUNS, draws: GENERATOR_VERSION } as const;

for (let seed = Number(shard); seed <= Number(seeds); seed += Number(shards)) {
  const options = optionsOfSeed(String(seed), { case: name, swarm, checkDeterminism: false });
  const { verdict } = await trial(options, () => false);
  if (verdict !== 'valid') process.stderr.write(`seed ${seed} is ${verdict}\n`);
  if (seed % 25 === 0) process.stderr.write(`seed ${seed} of ${seeds}\n`);
}
