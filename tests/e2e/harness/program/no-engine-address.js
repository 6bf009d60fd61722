// Preloaded with NODE_OPTIONS. Stands for a CLI that tells dynamic providers its address in a way that the package does not know.
if (/dynamic-provider/.test(process.argv[1] ?? "")) process.argv.splice(2, Infinity, "--engine-is-elsewhere");
