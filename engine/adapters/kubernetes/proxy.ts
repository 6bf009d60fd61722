import { BlockList, isIP } from "node:net";
import { isLoopback } from "../../../config";

/**
 * The proxy for a server, from the environment: `HTTPS_PROXY` or `HTTP_PROXY` by the server's scheme, unless `NO_PROXY`
 * excludes the server. Lower-case names work, too.
 *
 * The rules are those of Go's `http.ProxyFromEnvironment`, which kubectl and Pulumi's Kubernetes provider use. Loopback
 * addresses never use a proxy. `NO_PROXY` accepts `*`, domain names (with their subdomains), IP addresses and networks
 * (`10.0.0.0/8`); names and addresses may have a port.
 */
export function proxyFor(server: string, env: NodeJS.ProcessEnv): string | undefined {
  const url = new URL(server);
  const scheme = url.protocol === "https:" ? "HTTPS_PROXY" : "HTTP_PROXY";
  const proxy = env[scheme] || env[scheme.toLowerCase()];
  if (!proxy || isExempt(url, env.NO_PROXY || env.no_proxy || "")) return undefined;
  return proxy.includes("://") ? proxy : `http://${proxy}`;
}

function isExempt(url: URL, rules: string): boolean {
  const host = url.hostname.replace(/^\[|\]$/g, "").toLowerCase();
  const port = url.port || (url.protocol === "https:" ? "443" : "80");
  if (isLoopback(host)) return true;
  return rules
    .split(",")
    .map((rule) => rule.trim().toLowerCase())
    .some((rule) => rule !== "" && matches(rule, host, port));
}

function matches(rule: string, host: string, port: string): boolean {
  if (rule === "*") return true;
  if (rule.includes("/")) return isIP(host) !== 0 && isWithin(rule, host);
  const [, name = rule, only] = /^(.+?)(?::(\d+))?$/.exec(isIP(rule) === 6 ? `[${rule}]` : rule) ?? [];
  if (only !== undefined && only !== port) return false;
  const bare = name.replace(/^\[|\]$/g, "").replace(/^\*/, "");
  if (isIP(bare)) return bare === host;
  // A name matches itself and its subdomains; a name that begins with a dot matches only subdomains.
  return host.endsWith(bare.startsWith(".") ? bare : `.${bare}`) || host === bare;
}

function isWithin(network: string, host: string): boolean {
  const [address = "", length = ""] = network.split("/");
  const family = isIP(address) === 6 ? "ipv6" : "ipv4";
  const list = new BlockList();
  try {
    list.addSubnet(address, Number(length), family);
  } catch {
    // Like Go, ignore an invalid network.
    return false;
  }
  return list.check(host, isIP(host) === 6 ? "ipv6" : "ipv4");
}
