// Only for a checkout of Wavetank, whose bundle Vite would otherwise compile.
export default { test: { server: { deps: { external: [/dist\/bundle/] } } } };
