import { Sessions, SHELL } from "../../../../engine/adapters/hosts/sessions";

/** Refuses more than `limit` sessions. A session answers with whether it was a spare. */
function server(limit = 10) {
  const open = new Set<{ isOpen: boolean }>();
  let most = 0;
  const sessions = new Sessions(async (command, isSpare) => {
    while (open.size >= limit) {
      if (isSpare) throw new Error("too many sessions");
      await new Promise(setImmediate);
    }
    const session = {
      get isOpen() {
        return open.has(session);
      },
      async finish(input) {
        await new Promise(setImmediate);
        open.delete(session);
        return `${isSpare ? "spare" : "new"} ${command}: ${input}`;
      },
    };
    most = Math.max(most, open.add(session).size);
    return session;
  });
  return { run: (input, command = SHELL) => sessions.run(command, input, 1000), open, most: () => most };
}

test("only the first script waits for a shell to start", async () => {
  const { run } = server();
  expect([await run("a"), await run("b")]).toEqual([`new ${SHELL}: a`, `spare ${SHELL}: b`]);
});

test("a shell that the server has closed gets no script", async () => {
  const { run, open } = server();
  await run("a");
  open.clear();
  expect(await run("b")).toBe(`new ${SHELL}: b`);
});

test("scripts, other commands and spares together use four sessions at most", async () => {
  const { run, most } = server();
  const commands = Array.from({ length: 20 }, (_, index) => (index % 3 === 0 ? "cat" : SHELL));
  const outputs = await Promise.all(commands.map((command, index) => run(index, command)));
  expect(outputs.map((output) => output.replace(/^\w+ /, ""))).toEqual(
    commands.map((each, index) => `${each}: ${index}`),
  );
  expect(most()).toBe(4);
});

test("no spare keeps a session of a server that allows few", async () => {
  const { run, open } = server(2);
  await Promise.all(["a", "b", "c"].map((input) => run(input, "cat")));
  expect(await run("d")).toBe(`new ${SHELL}: d`);
  expect(open.size).toBe(0);
});
