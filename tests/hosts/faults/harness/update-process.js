// One update of hosts in a process of its own, which a test can kill. It needs the compiled package.
// Reads an `UpdateJob` from standard input, and prints a line of JSON for each message.
const { Cluster } = require("../../../../dist/engine/cluster");
const { carryOutHosts, previewHosts, verifyMembership } = require("../../../../dist/engine/update");
const { openHosts } = require("../../../../dist/engine/adapters");
const { displayText, recordedText } = require("../../../../dist/engine/plan");

function say(message) {
  process.stdout.write(`${JSON.stringify(message)}\n`);
}

const report = {
  begin({ step, count, place }) {
    if (place) say({ restarting: { member: step.member, turn: place.turn } });
    say({ activity: displayText(step, count) });
  },
  step: ({ step }) => say({ done: recordedText(step) }),
  progress: (activity) => say({ activity }),
};

async function update({ access, request, earlier }) {
  const { close, ...opened } = openHosts(request.spec, access);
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
