const fc = require("fast-check");

// Property tests try the same examples in every run, so that a change is judged by what it changes.
const { ROLLOUT_SEED = "20301" } = process.env;
if (!/^-?\d+$/.test(ROLLOUT_SEED)) throw new Error(`ROLLOUT_SEED must be an integer, not "${ROLLOUT_SEED}"`);
fc.configureGlobal({ seed: Number(ROLLOUT_SEED) });
