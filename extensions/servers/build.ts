import type { ExtensionBuild } from '../../tools/build/extension-builds.ts';

export const BUILD: ExtensionBuild = {
  standalone: { 'proxy-thread': 'extensions/servers/fault/network/proxy-thread.ts' },
  benchmarks: {
    'long-recording': 'extensions/servers/bench/recording-cost.ts',
    'long-search': 'extensions/servers/bench/search-throughput.ts',
  },
};
