export default {
  test: {
    testTimeout: 300_000,
    // Only for a checkout of Wavetank, whose bundle Vite would otherwise compile.
    server: { deps: { external: [/dist\/bundle/] } },
  },
};
