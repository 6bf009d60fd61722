import { execFileSync } from "node:child_process";
import { readFileSync, writeFileSync } from "node:fs";
import { isIP } from "node:net";
import { join } from "node:path";

const DAY = 86_400;

interface Request {
  /** The name of the CA. Absent: it is a CA itself. */
  by?: string;
  commonName?: string;
  names?: string[];
  usages?: string;
  /** From now. Negative: it has expired. */
  seconds?: number;
  /** Whether it keeps the key of an earlier certificate with this name. */
  sameKey?: boolean;
}

/** Certificates as NAME.pem and NAME-key.pem in one folder, made by OpenSSL. */
export class Pki {
  constructor(readonly folder: string) {}

  issue(name: string, request: Request = {}): void {
    const { by, commonName = name, names = [], usages = "serverAuth,clientAuth", seconds = 900 * DAY } = request;
    const sans = names.map((each) => `${isIP(each) ? "IP" : "DNS"}:${each}`);
    const config = [
      "[ca]\ndefault_ca=own\n[policy]\ncommonName=supplied",
      "[own]\ndatabase=issued\nnew_certs_dir=.\nrand_serial=yes\ndefault_md=sha256\npolicy=policy\nx509_extensions=added",
      `[added]\nbasicConstraints=critical,CA:${by === undefined}`,
      by === undefined ? "keyUsage=keyCertSign,cRLSign" : usages && `extendedKeyUsage=${usages}`,
      sans.length > 0 ? `subjectAltName=${sans}` : "",
    ];
    writeFileSync(join(this.folder, "issued"), "");
    writeFileSync(join(this.folder, "openssl.cnf"), config.join("\n"));
    const key = request.sameKey ? `-key ${name}-key.pem` : `-newkey rsa:2048 -nodes -keyout ${name}-key.pem`;
    this.openssl(`req -new ${key} -subj /CN=${commonName} -out request`);
    const signer = `${by ? `-cert ${by}.pem` : "-selfsign"} -keyfile ${by ?? name}-key.pem`;
    const dates = `-startdate ${timeIn(-30 * DAY)} -enddate ${timeIn(seconds)}`;
    this.openssl(`ca -batch -notext -config openssl.cnf ${signer} ${dates} -in request -out ${name}.pem`);
  }

  /** The command of docs/hosts-expired.md. */
  renewAsInGuide(): void {
    this.openssl("x509 -in ca.pem -signkey ca-key.pem -days 3650 -out ca-renewed.pem");
    writeFileSync(this.path("ca"), this.read("ca-renewed"));
  }

  read(name: string): string {
    return readFileSync(this.path(name), "utf8");
  }

  path(name: string): string {
    return join(this.folder, `${name}.pem`);
  }

  private openssl(args: string): void {
    execFileSync("openssl", args.split(" "), { cwd: this.folder, stdio: "pipe" });
  }
}

function timeIn(seconds: number): string {
  return new Date(Date.now() + seconds * 1000).toISOString().replace(/^\d\d|[-:T]|\.\d+/g, "");
}
