import { createConnection } from "node:net";

const ADDRESS = /^(?:([\w.-]+)|\[([\da-f:]+)\]):(\d+)$/;

const CHECK_INTERVAL_MS = 1000;
/** One check may fail on a busy machine, so several in a row must fail. */
const LOST_AFTER = 3;

/**
 * Address of the Pulumi engine that started this process; undefined in tests. It is a process argument, after the flags
 * that the CLI forwards with `--logflow` or `--tracing`. The value of `--tracing` can be an address, too.
 */
export function engineAddress(): string | undefined {
  return process.argv.slice(2).findLast((argument) => ADDRESS.test(argument));
}

let watching = false;

/**
 * Exits when the Pulumi CLI is gone. A killed CLI leaves its provider processes running, and one of them could restart
 * members at the same time as the next update, which resumes the interrupted one. After Ctrl-C, the CLI itself waits
 * for the running step.
 */
export function endWithEngine(end: () => void = () => process.exit(1)): void {
  const [, name, ipv6, port] = ADDRESS.exec(engineAddress() ?? "") ?? [];
  const host = name ?? ipv6;
  if (watching || !host) return;
  watching = true;
  // The pipes close with the CLI. Pulumi would report each write error to the same pipe in an endless loop, and no
  // timer would fire.
  for (const stream of [process.stdout, process.stderr]) stream.on("error", () => {});
  let failures = 0;
  const look = async () => {
    failures = (await answers(host, Number(port))) ? 0 : failures + 1;
    if (failures < LOST_AFTER) return;
    clearInterval(timer);
    end();
  };
  // The timer must not keep the process alive.
  const timer = setInterval(look, CHECK_INTERVAL_MS);
  timer.unref();
}

function answers(host: string, port: number): Promise<boolean> {
  return new Promise((resolve) => {
    const socket = createConnection({ host, port, timeout: CHECK_INTERVAL_MS });
    const done = (answered: boolean) => {
      socket.destroy();
      resolve(answered);
    };
    socket.on("connect", () => done(true));
    socket.on("timeout", () => done(false));
    socket.on("error", () => done(false));
  });
}
