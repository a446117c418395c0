import { expect, onTestFinished, test } from 'vitest';
import { MockPd } from '../testing/mock-pd.ts';
import { PdApi } from './pd-api.ts';

test('a scheduler is not removed while a new leader has yet to load it', async () => {
  const name = 'shuffle-region-scheduler';
  const pd = await MockPd.start();
  onTestFinished(() => pd.stop());
  const api = new PdApi(pd.address);
  await api.addScheduler(name);
  pd.schedulers.delete(name);
  pd.unloaded.add('shuffle-region');
  await expect(api.removeScheduler(name)).rejects.toThrow(`PD has not loaded ${name} yet`);
  pd.unloaded.clear();
  pd.schedulers.add(name);
  await api.removeScheduler(name);
  expect(pd.schedulers).not.toContain(name);
});
