// Connects to etcd with etcd3. failover.mts turns keepalive on, and leaves a member that is cut off or down.
import { readFileSync } from "node:fs";
import { ConstantBackoff, handleWhen, noop, retry, wrap } from "cockatiel";
import { Etcd3, isRecoverableError } from "etcd3";
import { failover } from "../application/node/failover.mts";

export function connect(url, folder) {
  const [ca, cert, key] = ["ca.crt", "tls.crt", "tls.key"].map((name) => readFileSync(`${folder}/${name}`));
  const backoff = new ConstantBackoff(250);
  const usual = retry(handleWhen(isRecoverableError), { maxAttempts: 3 });
  // A call that is rejected with "no leader" had no effect, so it is safe to retry.
  const leaderless = retry(
    handleWhen(({ message }) => message.includes("no leader")),
    { maxAttempts: 8, backoff },
  );
  return new Etcd3({
    hosts: url,
    credentials: { rootCertificate: ca, certChain: cert, privateKey: key },
    // The circuit breaker would block the Service, which is the only host, for five seconds after three errors.
    faultHandling: { host: () => noop, global: wrap(usual, leaderless), watchBackoff: backoff.next() },
    grpcOptions: failover({ ca, cert, key }),
  });
}
