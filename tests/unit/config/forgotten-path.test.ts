import { parseSpec } from "../../../config";

test.each(["tls.rotate", "tls.clients[0].name", 'service["type"]'])("%s without --path gets both commands", (key) => {
  expect(() => parseSpec({ [key]: "value" })).toThrow(
    `Run \`pulumi config rm '${key}'\`, and then \`pulumi config set --path '${key}' VALUE\``,
  );
});

test.each(["other.rotate", "tls.it's"])("%s gets no command", (key) => {
  expect(() => parseSpec({ [key]: "value" })).toThrow(/is not a known config key(?!.*pulumi config)/);
});
