import { readFileSync } from "node:fs";
import { join } from "node:path";

const LARGE = /^\t(google\.golang\.org\/(?:grpc|protobuf)|golang\.org\/x\/(?:net|sys|text|crypto)) (\S+)/gm;

function versions(module: string) {
  const text = readFileSync(join(__dirname, "../../../tools/modules", module, "go.mod"), "utf8");
  return Object.fromEntries([...text.matchAll(LARGE)].map(([, library, version]) => [library, version]));
}

test.each(["cert-manager-webhook", "pulumi-language-nodejs", "pulumi-resource-tls"])(
  "%s requires the libraries that the first build of the demo has compiled",
  (module) => {
    expect(Object.keys(versions(module))).toHaveLength(6);
    expect(versions(module)).toEqual(versions("programs"));
  },
);
