import { parseSpec } from "../../../../config";
import { subjectOf } from "../../../../engine/sources/cas";
import { inOneLine } from "../../../../engine/x509/cas";

const subject = {
  countries: ["US"],
  organizations: ["Kubernetes"],
  organizationalUnits: ["CA"],
  localities: ["Portland"],
  provinces: ["Oregon"],
  streetAddresses: ["Main St"],
  postalCodes: ["97201"],
  serialNumber: "7",
};

/**
 * A plan names the CA before it exists, and the record names it afterwards. Both must be equal for every order of the
 * parts.
 */
test("the text of a subject does not depend on the order of its parts", () => {
  const { spec } = parseSpec({ tls: { ca: { commonName: "Kubernetes", subject } } });
  const wanted =
    "C=US, ST=Oregon, L=Portland, street=Main St, postalCode=97201, O=Kubernetes, OU=CA, CN=Kubernetes, serialNumber=7";
  expect(subjectOf(spec.tls!.ca!)).toBe(wanted);
  expect(inOneLine(wanted.split(", ").reverse().join("\n"))).toBe(wanted);
});

test("characters that RFC 2253 escapes are shown without escapes", () => {
  expect(inOneLine(`${String.raw`O=Example\, Inc.`}\nCN=x`)).toBe("O=Example, Inc., CN=x");
});

test("unknown parts come last", () => {
  expect(inOneLine("emailAddress=a@example.org\nCN=x")).toBe("CN=x, emailAddress=a@example.org");
});
