import { execFileSync } from "node:child_process";
import { join } from "node:path";
import { appliesNothing } from "../../../components/state/cli-command";

const running = (pid, parent, line) => ({ pid, parent, args: line.split(" ") });
const below = (line) => [running(2, 1, line), running(3, 2, "pulumi-language-nodejs"), running(4, 3, "node run")];

test.each([
  ["/usr/bin/pulumi refresh --run-program", true],
  ["pulumi -C infra destroy --run-program --target x", true],
  ["pulumi down --run-program", true],
  ["pulumi up --refresh --run-program --target x", false],
  ["pulumi preview --exclude x", false],
  ["pulumi --stack refresh up --target x", false],
  ["deploy destroy", false],
  ["pulumi destroy --run-program --stack preview", true],
  ["pulumi refresh -s up -m watch --run-program", true],
  ["pulumi --stack pre -C update destroy --run-program", true],
  ["pulumi --non-interactive -v=3 -Q --color never destroy", true],
  ["pulumi -C destroy up --stack down", false],
  ["pulumi --unknown-switch up --stack destroy", false],
])("%s", (line, expected) => {
  expect(appliesNothing(below(line), 4)).toBe(expected);
});

test("only the nearest CLI counts", () => {
  expect(appliesNothing([running(1, 0, "pulumi destroy"), ...below("pulumi up")], 4)).toBe(false);
});

test("an inline program counts as applying while any of its runs does", () => {
  const inline = (pid, command) => running(pid, 4, `pulumi ${command} --exec-kind auto.inline`);
  expect(appliesNothing([inline(5, "refresh")], 4)).toBe(true);
  expect(appliesNothing([inline(5, "refresh"), inline(6, "up")], 4)).toBe(false);
});

(process.platform === "win32" ? test.skip : test)("the command line is read from the system", () => {
  const module = JSON.stringify(join(__dirname, "../../../dist/components/state/cli-command"));
  const run = (command) =>
    execFileSync(process.execPath, ["-", command], {
      argv0: "pulumi",
      input: `console.log(String(require(${module}).appliesNothing()))`,
      encoding: "utf8",
    } as never)
      .toString()
      .trim();
  expect([run("destroy"), run("up")]).toEqual(["true", "false"]);
});
