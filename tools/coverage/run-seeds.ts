/** Runs one shard of the first seeds of a soak, in a process whose coverage `index.ts` measures. */
import { trial } from '../../runner/run/trial.ts';
import { optionsOfPlainSeed } from '../../runner/soak/plain-soak.ts';

const [name = '', seeds, shard, shards] = process.argv.slice(2);

for (let seed = Number(shard); seed <= Number(seeds); seed += Number(shards)) {
  const { verdict } = await trial(optionsOfPlainSeed(seed, name), () => false);
  if (verdict !== 'valid') process.stderr.write(`seed ${seed} is ${verdict}\n`);
  if (seed % 25 === 0) process.stderr.write(`seed ${seed} of ${seeds}\n`);
}
