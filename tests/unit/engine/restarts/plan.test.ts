import { recordedText } from "../../../../engine/plan";
import { allSteps } from "../../../../engine/restarts/all-steps";
import type { MemberState } from "../../../../engine/restarts/member-states";
import { NO_PLAN, notesWithoutLeader, type PlanInput, planRollout } from "../../../../engine/restarts/plan";
import { sameStage, stagesBetween } from "../../../../engine/restarts/stages";
import { nextToRestart, toRegisterFirst, transferee } from "../../../../engine/restarts/turns";
import { BRIDGE, PLAIN, type Stage, TLS } from "../../../../manifests";

const url = (ordinal: number, scheme: string) => `${scheme}://db-${ordinal}:2380`;
const hash = (stage: Stage) => `${stage.peer}/${stage.client}`;

function pod(ordinal: number, stage: Stage, more: Partial<MemberState> = {}): MemberState {
  const peerUrls = [url(ordinal, stage.peer === "tls" ? "https" : "http")];
  return {
    name: `db-${ordinal}`,
    ordinal,
    stage,
    templateHash: hash(stage),
    ready: true,
    voter: true,
    peerUrls,
    ...more,
  };
}

function plan(pods: MemberState[], target: Stage, more: Partial<PlanInput> = {}) {
  const templateStage = more.templateStage ?? pods[0]!.stage;
  const input = { replicas: pods.length, target, members: pods, templateStage, templateHash: hash(templateStage) };
  return planRollout({ ...input, hashOf: hash, peerUrl: url, leader: "db-0", ...more });
}

/** Steps in short: `1 restart db-2`. */
const short = (pods: MemberState[], target: Stage, more: Partial<PlanInput> = {}) =>
  plan(pods, target, more).rollingRestarts.flatMap(({ rolling: { number }, steps }) =>
    steps.map(({ kind, member }) => [number, kind, member].filter(Boolean).join(" ")),
  );

const three = (...stages: Stage[]) => [0, 1, 2].map((ordinal) => pod(ordinal, stages[ordinal] ?? stages[0]!));

const PASS_TO_TLS = (pass: number, ordinal: number) => [
  `${pass} register-both db-${ordinal}`,
  `${pass} restart db-${ordinal}`,
  `${pass} register-final db-${ordinal}`,
];

/** The template is set when the first member is registered for it. */
const FIRST_TO_TLS = (pass: number, ordinal: number) => [
  `${pass} register-both db-${ordinal}`,
  `${pass} template`,
  ...PASS_TO_TLS(pass, ordinal).slice(1),
];

test("clients that use TLS already are never served plaintext while peers get TLS", () => {
  const { rollingRestarts } = plan(three({ peer: "plain", client: "tls" }), TLS);
  expect(rollingRestarts.map(({ rolling }) => rolling.to)).toEqual([{ peer: "bridge", client: "tls" }, TLS]);
});

test.each<[string, string[], string[]]>([
  [
    "TLS is added: first pass to the bridge, second pass to TLS, the leader last in each",
    short(three(PLAIN), TLS),
    [
      "1 template",
      "1 restart db-2",
      "1 restart db-1",
      "1 move-leader db-0",
      "1 restart db-0",
      ...FIRST_TO_TLS(2, 2),
      ...PASS_TO_TLS(2, 0),
      "2 move-leader db-1",
      ...PASS_TO_TLS(2, 1),
    ],
  ],
  [
    "TLS is removed: members are registered for http in the first pass",
    short(three(TLS), PLAIN),
    [
      ...FIRST_TO_TLS(1, 2),
      ...PASS_TO_TLS(1, 1),
      "1 move-leader db-0",
      ...PASS_TO_TLS(1, 0),
      "2 template",
      "2 restart db-2",
      "2 restart db-0",
      "2 move-leader db-1",
      "2 restart db-1",
    ],
  ],
  [
    "TLS is added, resumed in the first pass",
    short(three(PLAIN, PLAIN, BRIDGE), TLS, { templateStage: BRIDGE }).slice(0, 4),
    ["1 restart db-1", "1 move-leader db-0", "1 restart db-0", "2 register-both db-2"],
  ],
  [
    "TLS is added, resumed in the second pass",
    short(three(BRIDGE, BRIDGE, TLS), TLS, { templateStage: TLS }),
    [...PASS_TO_TLS(1, 1), "1 move-leader db-0", ...PASS_TO_TLS(1, 0)],
  ],
  [
    "TLS is added, resumed before a member was registered under its final URL",
    short(
      three(BRIDGE, BRIDGE, TLS).map((each) =>
        each.ordinal === 2 ? { ...each, peerUrls: [url(2, "http"), url(2, "https")] } : each,
      ),
      TLS,
      { templateStage: TLS },
    ),
    ["1 register-final db-2", ...PASS_TO_TLS(1, 1), "1 move-leader db-0", ...PASS_TO_TLS(1, 0)],
  ],
  [
    "TLS is added, reverted in the first pass: only the members on the bridge restart",
    short(three(PLAIN, BRIDGE, BRIDGE), PLAIN, { templateStage: BRIDGE }),
    ["1 template", "1 restart db-2", "1 restart db-1"],
  ],
  [
    "TLS is added, reverted in the second pass: back over the bridge",
    short(three(BRIDGE, BRIDGE, TLS), PLAIN, { templateStage: TLS }),
    [
      "1 template",
      ...PASS_TO_TLS(1, 2),
      "2 template",
      "2 restart db-2",
      "2 restart db-1",
      "2 move-leader db-0",
      "2 restart db-0",
    ],
  ],
  [
    "TLS is added, resumed after only the template was set",
    short(three(PLAIN), TLS, { templateStage: BRIDGE }).slice(0, 1),
    ["1 restart db-2"],
  ],
  [
    "another template on the same stage",
    short(
      three(TLS).map((each) => ({ ...each, templateHash: "old" })),
      TLS,
      { templateHash: "old" },
    ),
    ["1 template", "1 restart db-2", "1 restart db-1", "1 move-leader db-0", "1 restart db-0"],
  ],
  [
    "the template is set, and one member is left to restart",
    short(
      three(TLS).map((each) => (each.ordinal === 1 ? { ...each, templateHash: "old" } : each)),
      TLS,
    ),
    ["1 restart db-1"],
  ],
  ["nothing to do", short(three(TLS), TLS), []],
  ["only the template was edited", short(three(TLS), TLS, { templateHash: "edited" }), ["1 template"]],
  [
    "a single member goes directly to the target",
    short([pod(0, PLAIN)], TLS),
    ["1 template", "1 register-both db-0", "1 restart db-0", "1 register-final db-0"],
  ],
  [
    "the leader is not known: highest ordinal first, and leadership is not moved",
    short(three(TLS), BRIDGE, { leader: undefined as never }).filter((step) => !step.includes("register")),
    ["1 template", "1 restart db-2", "1 restart db-1", "1 restart db-0"],
  ],
  [
    "a member that is down is restarted first",
    short(
      three(BRIDGE).map((each) => (each.ordinal === 1 ? { ...each, ready: false } : each)),
      PLAIN,
    ).filter((step) => step.includes("restart")),
    ["1 restart db-1", "1 restart db-2", "1 restart db-0"],
  ],
  [
    "both URLs are registered and the target is http: one registration after the restart",
    short(
      three(TLS).map((each) => ({ ...each, peerUrls: [url(each.ordinal, "http"), url(each.ordinal, "https")] })),
      BRIDGE,
    ).slice(0, 4),
    ["1 template", "1 restart db-2", "1 register-final db-2", "1 restart db-1"],
  ],
])("%s", (_, steps, expected) => {
  expect(steps).toEqual(expected);
});

test("a learner never becomes leader, and is restarted like a follower", () => {
  const pods = three(PLAIN).map((each) => ({ ...each, voter: each.ordinal !== 1 }));
  const steps = plan(pods, BRIDGE).steps.map(recordedText);
  expect(steps).toContain("pass 1/1: move leadership from db-0 to db-2");
  expect(steps).toContain("pass 1/1: restart db-1");
});

test("if the template's hash is not known yet, the plan restarts every member", () => {
  const steps = short(three(TLS), TLS, { hashOf: () => undefined });
  expect(steps.filter((step) => step.includes("restart"))).toHaveLength(3);
});

test("if the cluster did not answer, the registered URLs follow from the stages", () => {
  const silent = three(BRIDGE).map(({ peerUrls: _, ...rest }) => rest);
  expect(short(silent, TLS).slice(1, 4)).toEqual(FIRST_TO_TLS(1, 2).slice(1));
  expect(short(silent, PLAIN).filter((step) => step.includes("register"))).toEqual([]);
});

test("every pass except the last is marked as intermediate", () => {
  expect(
    plan(three(PLAIN), TLS).rollingRestarts.map(({ rolling, intermediate }) => [rolling.to.peer, intermediate]),
  ).toEqual([
    ["bridge", true],
    ["tls", false],
  ]);
});

test.each<[string, string[], string[]]>([
  ["one member", plan([pod(0, PLAIN)], TLS).notes, ["one member: reads and writes pause briefly while it restarts"]],
  [
    "two members",
    plan([pod(0, PLAIN), pod(1, PLAIN)], BRIDGE).notes.slice(1),
    ["two members: reads and writes pause briefly at each restart"],
  ],
  [
    "an unknown leader",
    plan(three(PLAIN), BRIDGE, { leader: undefined as never }).notes,
    ["the leader is not known now; it is restarted last"],
  ],
  ["no restarts", plan(three(TLS), TLS).notes, []],
])("notes: %s", (_, notes, expected) => {
  expect(notes).toEqual(expected);
});

test("the order: members that are down first, then followers from the highest ordinal, the leader last", () => {
  const pending = [0, 1, 2, 3].map((ordinal) => pod(ordinal, PLAIN, { ready: ordinal !== 1 }));
  const order: string[] = [];
  while (pending.length > 0) {
    const next = nextToRestart(pending, "db-3")!;
    order.push(next.name);
    pending.splice(pending.indexOf(next), 1);
  }
  expect(order).toEqual(["db-1", "db-2", "db-0", "db-3"]);
});

test("the ready voter with the lowest ordinal takes over from the leader", () => {
  const pods = [pod(0, PLAIN, { ready: false }), pod(1, PLAIN, { voter: false }), pod(2, PLAIN), pod(3, PLAIN)];
  expect(transferee(pods, "db-3")?.name).toBe("db-2");
  expect(transferee(pods, "db-2")?.name).toBe("db-3");
  expect(transferee(pods.slice(0, 3), "db-2")).toBeUndefined();
});

describe("before the template changes the scheme of peer URLs, both URLs are registered for", () => {
  const five = (stage: Stage) => [0, 1, 2, 3, 4].map((ordinal) => pod(ordinal, stage));
  const first = (pods: MemberState[], target: Stage) => {
    const steps = short(pods, target);
    return steps.slice(0, steps.indexOf("1 template"));
  };

  test.each<[string, MemberState[], string[]]>([
    ["no member of a cluster of one", [pod(0, BRIDGE)], []],
    ["one of two", [0, 1].map((ordinal) => pod(ordinal, BRIDGE)), ["1 register-both db-1"]],
    ["two of five", five(BRIDGE), ["1 register-both db-4", "1 register-both db-3"]],
    [
      "no member that is down, and no learner",
      five(BRIDGE).map((each) => ({ ...each, ready: each.ordinal !== 4, voter: each.ordinal !== 3 })),
      ["1 register-both db-2", "1 register-both db-1"],
    ],
    [
      "only as many members as are missing",
      five(BRIDGE).map((each) =>
        each.ordinal === 0 ? { ...each, peerUrls: [url(0, "http"), url(0, "https")] } : each,
      ),
      ["1 register-both db-4"],
    ],
  ])("%s", (_, pods, expected) => {
    expect(first(pods, TLS)).toEqual(expected);
  });

  test("no member if the scheme stays the same", () => {
    expect(first(five(PLAIN), BRIDGE)).toEqual([]);
  });
});

describe("members whose pods were recreated before their turn", () => {
  const cutOff = three(TLS).map((each) =>
    each.ordinal === 2 ? each : { ...each, peerUrls: [url(each.ordinal, "http")], ready: false },
  );

  test("are first registered under the URL on which they listen", () => {
    expect(short(cutOff, TLS)).toEqual(["1 register-final db-0", "1 register-final db-1"]);
  });

  test("are registered under both URLs if they need another restart", () => {
    expect(short(cutOff, BRIDGE).slice(0, 3)).toEqual([
      "1 register-both db-0",
      "1 register-both db-1",
      "1 register-both db-2",
    ]);
  });
});

test("a plan whose steps lead nowhere fails instead of hanging", () => {
  const stepsUpTo = (end) =>
    allSteps(
      0,
      (count) => count < end && "restart",
      (count) => count + 1,
    ).steps;
  expect(stepsUpTo(200)).toHaveLength(200);
  expect(() => stepsUpTo(201)).toThrow('the plan has no end: it repeats "restart"');
});

test("members that are on the target need no plan", () => {
  expect(plan(three(TLS), TLS)).toEqual({ ...NO_PLAN, members: three(TLS), leader: "db-0" });
});

test("a plan without a restart has no notes, even for one member", () => {
  expect(plan([pod(0, TLS)], TLS, { templateHash: "other" })).toMatchObject({
    steps: [{ kind: "template" }],
    notes: [],
  });
});

test("the member that has restarted first takes over, and a registration changes no age", () => {
  const { leader, members } = plan(
    three(BRIDGE).map((each) => ({ ...each, createdAt: 10 })),
    TLS,
  );
  expect([leader, members.map(({ createdAt }) => createdAt)]).toEqual(["db-2", [13, 12, 11]]);
});

test("only a single rolling restart has the reason, and steps have the number of voters", () => {
  const reasons = (from) =>
    plan(three(from), TLS, { reason: "repair" }).rollingRestarts.map(({ rolling }) => rolling.reason);
  expect([reasons(BRIDGE), reasons(PLAIN)]).toEqual([["repair"], [undefined, undefined]]);
  expect([undefined, 6].map((voters) => plan(three(PLAIN), TLS, { voters }).steps[0].voters)).toEqual([3, 6]);
});

test("unknown hashes differ between the stages", () => {
  expect(short(three(PLAIN), TLS, { hashOf: () => undefined })).toEqual(short(three(PLAIN), TLS));
});

test("the note about the leader is there if that restarts, and can be left out", () => {
  expect(plan(three(PLAIN, BRIDGE, BRIDGE), BRIDGE).notes).toEqual([expect.stringMatching(/^db-0 is the leader and/)]);
  const registered = pod(0, TLS, { peerUrls: [url(0, "http"), url(0, "https")] });
  expect(plan([registered, pod(1, BRIDGE), pod(2, TLS)], TLS).notes).toEqual([]);
  expect(notesWithoutLeader(plan([pod(0, PLAIN), pod(1, PLAIN)], BRIDGE))).toEqual([
    expect.stringMatching(/^two members/),
  ]);
});

test("each plane counts by itself", () => {
  const [peers, clients] = [
    { ...PLAIN, peer: "tls" },
    { ...PLAIN, client: "tls" },
  ];
  expect([TLS, peers, clients].map((stage) => sameStage(stage, TLS))).toEqual([true, false, false]);
  expect(stagesBetween([peers, TLS], TLS, 3)).toEqual([{ peer: "tls", client: "bridge" }, TLS]);
});

test("a learner does not raise the number of members that are registered first", () => {
  const members = [...three(BRIDGE), pod(3, BRIDGE, { voter: false })];
  expect(toRegisterFirst(members, members, "db-0", () => false)).toHaveLength(1);
});
