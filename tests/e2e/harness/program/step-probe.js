// Preloaded into Pulumi's process for dynamic providers. Pulumi gets only the sentences that the package makes of its steps, so
// this writes the steps themselves to a file, each when its sentence is reported. step-log.ts reads the file.
const { appendFileSync } = require("node:fs");
const Module = require("node:module");

/** What each sentence was last made of. */
const rendered = new Map();
/** The plan of the page that is about to be reported. */
let page;

function write(entry) {
  const line = JSON.stringify(entry, (key, value) => (key === "password" ? undefined : value));
  appendFileSync(process.env.PULUMI_ETCD_STEP_LOG, `${line}\n`);
}

/** Calls `listener` with the result and the arguments of each call, and changes neither. */
function after(owner, name, listener) {
  const original = owner[name];
  owner[name] = function (...args) {
    const result = original.apply(this, args);
    listener.call(this, result, ...args);
    return result;
  };
}

function watchDisplay(display) {
  after(display, "displayText", (text, step, count) => rendered.set(text, { ...step, count }));
  after(display, "restartingText", (text, member, turn, _of, count) =>
    rendered.set(text, { during: "rolling-restart", kind: "restart", member, turn, count }),
  );
  after(display, "stepLines", (lines, steps) => {
    const restarts = display.rollingRestartsIn(steps);
    const countOf = (step) => restarts.findIndex((group) => group.includes(step)) + 1 || undefined;
    page = { lines, steps: steps.map((step) => ({ ...step, count: countOf(step) })) };
  });
}

function watchReport({ EngineReport: { prototype } }) {
  after(prototype, "progress", (_, line) => {
    if (rendered.has(line)) write({ progress: { ...rendered.get(line), isDone: false, line } });
  });
  after(prototype, "step", (_, { shown, detail }) => {
    const line = detail ? `${shown}: ${detail}` : shown;
    if (rendered.has(shown)) write({ progress: { ...rendered.get(shown), isDone: true, detail, line } });
  });
  after(prototype, "plan", function (_, all) {
    // Authentication has no page, and lists its steps one by one.
    const lines = all.filter((line) => rendered.has(line));
    const plan = page ?? { lines, steps: lines.map((line) => rendered.get(line)) };
    page = undefined;
    if (plan.steps.length > 0) write({ plan: { ...plan, urn: this.urn } });
  });
}

// A project may have installed the package anywhere, so its modules are recognized as they load.
const WATCHERS = {
  "/dist/rollout/plan/display.js": watchDisplay,
  "/dist/components/providers/report.js": watchReport,
};

if (/dynamic-provider/.test(process.argv[1] ?? "")) {
  const missing = new Set(Object.keys(WATCHERS));
  after(Module.prototype, "load", function (_, file) {
    const path = Object.keys(WATCHERS).find((each) => file.endsWith(each));
    if (!path) return;
    WATCHERS[path](this.exports);
    missing.delete(path);
    if (missing.size === 0) write({ isWatching: true });
  });
}
