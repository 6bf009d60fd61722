import { existsSync, mkdirSync, readdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { arch } from "node:os";
import { join } from "node:path";
import { cached, cachedFolder, hash } from "./cache.ts";
import { onPath, output } from "./command.ts";
import { UserError } from "./errors.ts";

/** Packages that are unpacked into the cache. Installing them could replace parts of the machine's Docker. */
const packages = [
  "containerd",
  "runc",
  "containernetworking-plugins",
  "nftables",
  "iproute2",
  // Libraries of these packages, which a minimal installation lacks.
  "libbpf1",
  "libedit2",
  "libelf1",
  "libjansson4",
  "libmnl0",
  "libnftables1",
  "libnftnl11",
  "libseccomp2",
  "libtirpc3",
  "libxtables12",
  "libbsd0",
  "libmd0",
];

/**
 * Programs for the tests: OpenSSL, an SSH agent, an SSH server that runs on loopback and never as a service, and BusyBox for a
 * container image.
 */
const testPackages = [
  "busybox-static",
  "openssh-server",
  "openssh-client",
  "libaudit1",
  "libcap-ng0",
  "libgssapi-krb5-2",
  "libk5crypto3",
  "libkeyutils1",
  "libkrb5-3",
  "libkrb5support0",
  "libnsl2",
  "libtirpc3",
  "libwrap0",
  "openssl",
  "libssl3",
];

/** Commands with which kube-router enforces NetworkPolicies. */
const firewallPackages = [
  "iptables",
  "ipset",
  "libip4tc2",
  "libip6tc2",
  "libipset13",
  "libmnl0",
  "libnetfilter-conntrack3",
  "libnfnetlink0",
  "libnftnl11",
  "libxtables12",
];

/** Prometheus and promtool. Only the web pages, which no test opens, need further packages. */
const prometheusPackages = ["prometheus"];

/** Programs as users have them: an etcd that is too old for us, and an rclone with every kind of remote. */
const foreignPackages = ["etcd-server", "rclone"];

export function foreignFolder(): string {
  return cachedFolder("foreign-programs", debianKey(foreignPackages));
}

export async function fetchForeignPrograms(): Promise<void> {
  await cached("foreign-programs", debianKey(foreignPackages), (folder) =>
    unpack(folder, foreignPackages, "the suite"),
  );
}

export function prometheusFolder(): string {
  return cachedFolder("prometheus", debianKey(prometheusPackages));
}

export function firewallFolder(): string {
  return cachedFolder("firewall", debianKey(firewallPackages));
}

export function debianFolder(): string {
  return cachedFolder("debian", debianKey(packages));
}

export function testProgramsFolder(): string {
  return cachedFolder("test-programs", debianKey(testPackages));
}

/** Variables with which the unpacked programs find each other and their libraries. */
export function debianEnvironment(folder: string): { PATH: string; LD_LIBRARY_PATH: string } {
  const binaries = ["usr/sbin", "usr/bin", "sbin", "bin"].map((name) => join(folder, name));
  const triplet = libraryFolder();
  return {
    PATH: [...binaries, "/usr/local/sbin", "/usr/local/bin", "/usr/sbin", "/usr/bin", "/sbin", "/bin"].join(":"),
    LD_LIBRARY_PATH: [join(folder, "usr/lib", triplet), join(folder, "lib", triplet)].join(":"),
  };
}

function libraryFolder(): string {
  return arch() === "arm64" ? "aarch64-linux-gnu" : "x86_64-linux-gnu";
}

export async function fetchDebianPackages(): Promise<void> {
  await cached("debian", debianKey(packages), (folder) => unpack(folder, packages, "the local cluster"));
}

export async function fetchTestPrograms(): Promise<void> {
  await cached("test-programs", debianKey(testPackages), async (folder) => {
    await unpack(folder, testPackages, "the suite");
    // Relative paths, because the folder is renamed when it is complete.
    const triplet = join("usr/lib", libraryFolder());
    mkdirSync(join(folder, "bin"), { recursive: true });
    const script = `#!/bin/sh
root=$(dirname "$(dirname "$0")")
LD_LIBRARY_PATH=$root/${triplet} OPENSSL_CONF=$root/etc/ssl/openssl.cnf exec "$root/usr/bin/openssl" "$@"
`;
    writeFileSync(join(folder, "bin", "openssl"), script, { mode: 0o755 });
  });
}

export async function fetchFirewall(): Promise<void> {
  await cached("firewall", debianKey(firewallPackages), async (folder) => {
    await unpack(folder, firewallPackages, "the cluster that enforces NetworkPolicies");
    // Installed packages get these names from update-alternatives. The program decides by its name what to do.
    for (const name of ["iptables", "ip6tables"].flatMap((each) => [each, `${each}-save`, `${each}-restore`])) {
      symlinkSync("xtables-nft-multi", join(folder, "usr/sbin", name));
    }
  });
}

export async function fetchPrometheus(): Promise<void> {
  await cached("prometheus", debianKey(prometheusPackages), (folder) =>
    unpack(folder, prometheusPackages, "the test of alerts"),
  );
}

function debianKey(names: string[]): string {
  const release = existsSync("/etc/os-release") ? readFileSync("/etc/os-release", "utf8") : "";
  return hash(JSON.stringify(names), release.match(/^VERSION_ID=.*$/m)?.[0] ?? "", arch());
}

const unsandboxed = ["-o", "APT::Sandbox::User=root"];

export async function unpack(folder: string, names: string[], user: string): Promise<void> {
  if (!onPath("apt-get") || !onPath("dpkg-deb")) {
    throw new UserError(
      `apt-get and dpkg-deb are missing: ${user} needs ${names.slice(0, 3).join(", ")} from Debian. ` +
        "Use a Debian 12 machine, or run `npm test`, which needs only Node",
    );
  }
  const archives = join(folder, "archives");
  mkdirSync(archives);
  const download = () => output("apt-get", ["-q", ...unsandboxed, "download", ...names], { cwd: archives });
  // The package lists may be missing, as in a container image, or too old: update them and try again.
  await download().catch(async () => {
    await output("apt-get", ["-q", "update"]);
    await download();
  });
  for (const archive of readdirSync(archives)) {
    await output("dpkg-deb", ["-x", join(archives, archive), folder]);
  }
  rmSync(archives, { recursive: true });
}
