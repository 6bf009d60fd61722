import { readFileSync } from "node:fs";
import { arch } from "node:os";
import { join } from "node:path";
import { cached, hash } from "../cache.ts";
import { onPath, output } from "../command.ts";
import { UserError } from "../errors.ts";
import { report } from "../progress.ts";

const REQUIREMENTS = join(import.meta.dirname, "python.txt");
const POM = join(import.meta.dirname, "pom.xml");
const COPY_JARS = "org.apache.maven.plugins:maven-dependency-plugin:3.11.0:copy-dependencies";

/** Returns a folder with python-etcd3 in `python` and jetcd in `java`. The repository depends on the clients for Go and Node. */
export async function fetchClientLibraries(): Promise<string> {
  const missing = ["python3", "javac", "mvn"].filter((name) => !onPath(name));
  if (missing.length > 0) {
    throw new UserError(
      `the test of examples/clients needs ${missing.join(", ")}: install python3-pip, default-jdk-headless and maven`,
    );
  }
  const key = hash(readFileSync(REQUIREMENTS), readFileSync(POM), await output("python3", ["--version"]), arch());
  return cached("client-libraries", key, async (folder) => {
    report("fetching python-etcd3 and jetcd ...");
    await output("python3", ["-m", "pip", "install", "--target", join(folder, "python"), "-r", REQUIREMENTS]);
    await output("mvn", ["--batch-mode", "--file", POM, COPY_JARS, `-DoutputDirectory=${join(folder, "java")}`]);
  });
}
