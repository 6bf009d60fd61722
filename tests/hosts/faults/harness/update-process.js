// One update of hosts in a process of its own, which a test can kill. It needs the compiled package.
// Reads an `UpdateJob` from standard input, and prints a line of JSON for each message.
const { Cluster, carryOutHosts, previewHosts, verifyMembership } = require("../../../../dist/rollout");
const { openHosts } = require("../../../../dist/rollout/adapters");
const display = require("../../../../dist/rollout/plan/display");

function say(message) {
  process.stdout.write(`${JSON.stringify(message)}\n`);
}

// The report gets only a sentence when a restart begins.
const { restartingText } = display;
display.restartingText = (member, turn, ...others) => {
  say({ restarting: { member, turn } });
  return restartingText(member, turn, ...others);
};

async function update({ access, request, earlier }) {
  const { close, ...opened } = openHosts(request.spec, access);
  const report = { step: ({ step }) => say({ done: step }), progress: (activity) => say({ activity }) };
  const ports = { ...opened, report };
  say({ planned: (await previewHosts(ports, request, earlier)).plan });
  await carryOutHosts(ports, { ...request, holder: `test/${process.pid}` }, earlier);
  await verifyMembership(new Cluster(ports, request.spec));
  await close();
}

let job = "";
process.stdin.on("data", (chunk) => {
  job += chunk;
});
process.stdin.on("end", () => {
  update(JSON.parse(job)).catch((error) => {
    say({ failed: error.message });
    process.exit(1);
  });
});
