import { X509Certificate } from "node:crypto";
import { rootCertificates } from "node:tls";
import * as fc from "fast-check";
import { type LeafFiles, orFault, PemError, readCas, readLeaf, samePem } from "../../../../config";
import { containsPrivateKey } from "../../../../config/pem";
import { chainFault } from "../../../../engine/x509";
import { trustRevision } from "../../../../manifests";
import { Authority } from "../../../simulation/world/pki";
import { base64, der, EDITS, ENCODINGS, FORMS, MANGLED, openssl, selfSigned } from "./saved";

const root = Authority.root("root");
const middle = root.intermediate("middle");
const leaf = middle.issue("leaf");
const { key } = leaf;
const chain = [leaf.certificate, middle.certificate, root.certificate];
const clean = { certificate: chain.join(""), key };
const rsa = selfSigned("RSA");

test.each(FORMS)("files are read with %s", (_, save) => {
  expect(readLeaf({ certificate: save(clean.certificate), key: save(key) })).toEqual(clean);
  expect(readCas(save(clean.certificate))).toBe(clean.certificate);
});

test.each(MANGLED)("a block with %s is refused with its cause, also among intact ones", (_, cause, mangle) => {
  const mangled = mangle(middle.certificate);
  for (const file of [mangled, `${root.certificate}${mangled}`, `${mangled}\n${root.certificate}`]) {
    expect(() => readCas(file)).toThrow(cause);
    expect(() => readCas(base64(file))).toThrow(/holds a certificate that/);
  }
  expect(() => readLeaf({ ...clean, key: mangle(key) })).toThrow(cause);
  expect(containsPrivateKey(mangle(key))).toBe(true);
});

test("a CA that was appended in another encoding is not skipped", () => {
  const files = [Buffer.from(root.certificate), Buffer.from(ENCODINGS["UTF-16"]!(middle.certificate))];
  for (const each of [files, files.toReversed()]) expect(() => readCas(Buffer.concat(each))).toThrow(/mixes .*middle/);
});

test("one file with key, chain and duplicates is read in any order, after any edits, in any encoding", async () => {
  const blocks = fc.shuffledSubarray([key, ...chain, ...chain], { minLength: 7 });
  const [edits, encodings] = [fc.subarray(Object.keys(EDITS)), fc.constantFrom(...Object.keys(ENCODINGS))];
  await fc.assert(
    fc.property(blocks, edits, encodings, (shuffled, names, encoding) => {
      const file = ENCODINGS[encoding]!(names.reduce((text, name) => EDITS[name]!(text), shuffled.join("")));
      expect(readLeaf({ certificate: file, key: file })).toEqual(clean);
    }),
    { seed: 1, numRuns: 200 },
  );
});

test.each<[string, () => Partial<LeafFiles>]>([
  ["both in the certificate's file", () => ({ certificate: key + clean.certificate, key: "" })],
  ["both in the key's file", () => ({ certificate: "", key: clean.certificate + key })],
  ["EC PARAMETERS", () => ({ key: openssl("ecparam -name prime256v1") + key })],
  ["explicit parameters in the key", () => ({ key: openssl("pkey -in key -ec_param_enc explicit", leaf) })],
  ["an old key first", () => ({ key: rsa.key + key })],
  ["a wrong label", () => ({ key: key.replaceAll("PRIVATE", "RSA PRIVATE") })],
  ["openssl's text", () => ({ certificate: openssl("x509 -in certificate -text", leaf) + clean.certificate })],
])("read: %s", (_, files) => expect(readLeaf({ ...clean, ...files() })).toEqual(clean));

test.each<[string, () => LeafFiles]>([
  ["PKCS#8", () => rsa],
  ["PKCS#1", () => ({ ...rsa, key: openssl("pkey -in key -traditional", rsa).toString() })],
  ["SEC1", () => root.issue("leaf", { encoding: "PKCS1" })],
  ["SEC1 without the public key", () => ({ ...leaf, key: openssl("ec -in key -no_public", leaf).toString() })],
  ["P-521", () => selfSigned("EC ec_paramgen_curve:P-521")],
  ["Ed25519", () => selfSigned("ED25519")],
  ["X.509 version 1", () => root.issue("leaf", { version1: true })],
  ["a certificate that is its own CA", () => ({ ...rsa, certificate: rsa.certificate.repeat(2) })],
])("clean files stay as they are: %s", (_, make) => {
  const files = make();
  expect(readLeaf(files)).toEqual(files);
});

const made = (file: keyof LeafFiles, command: string) => () => ({ [file]: openssl(command, leaf) });

test.each<[RegExp, () => Partial<LeafFiles>]>([
  [/^key .*passphrase/, made("key", "pkcs8 -topk8 -in key -passout pass:word")],
  [/^key .*passphrase/, made("key", "pkcs8 -topk8 -in key -passout pass:word -outform DER")],
  [/^key .*passphrase/, made("key", "ec -aes128 -in key -passout pass:word")],
  [/^key holds a public key/, made("key", "pkey -in key -pubout")],
  [/^key holds a public key/, made("key", "pkey -in key -pubout -outform DER")],
  [/^key .*PKCS#12/, made("key", "pkcs12 -export -in certificate -inkey key -passout pass:")],
  [/^certificate .*CSR/, made("certificate", "req -new -key key -subj /CN=a")],
  [/^certificate .*CSR/, made("certificate", "req -new -key key -subj /CN=a -outform DER")],
  [/^certificate .*PKCS#7/, made("certificate", "crl2pkcs7 -nocrl -certfile certificate")],
  [/^certificate .*PKCS#7/, made("certificate", "crl2pkcs7 -nocrl -certfile certificate -outform DER")],
  [/^certificate .*Java/, () => ({ certificate: Buffer.from("feedfeed00000002", "hex") })],
  [/^certificate .*truncated/, () => ({ certificate: clean.certificate.slice(0, -90) })],
  [/^certificate .*truncated/, () => ({ certificate: clean.certificate.slice(90) })],
  [/^certificate .*reading it as text/, () => ({ certificate: der(leaf.certificate).toString() })],
  [/^certificate .*swapped/, () => ({ certificate: key, key: leaf.certificate })],
  [/^key .*truncated/, () => ({ key: key.replace(/\n.*\n-----END/, "\n-----END") })],
  [/^key .*SSH/, () => ({ key: key.replaceAll("PRIVATE", "OPENSSH PRIVATE") })],
  [/^key .*name of a file/, () => ({ key: "certs/server.key\n" })],
  [/^key .*empty/, () => ({ key: "\n" })],
  [/^key .*but no private key/, () => ({ key: leaf.certificate })],
  [/^key .*does not belong/, () => ({ key: rsa.key })],
  [/^key .*ED448/, () => selfSigned("ED448")],
  [/^key .*RSA-PSS/, () => selfSigned("RSA-PSS")],
  [/^key .*512 bits/, () => selfSigned("RSA rsa_keygen_bits:512")],
  [/^key .*P-224/, () => selfSigned("EC ec_paramgen_curve:P-224")],
  [/^certificate .*secp256k1/, () => selfSigned("EC ec_paramgen_curve:secp256k1")],
  [/^certificate .*explicit/, () => selfSigned("EC ec_paramgen_curve:P-256 ec_param_enc:explicit")],
  [/^certificate .*negative serial/, () => selfSigned("ED25519", -5)],
])("refused, without quoting the file: %s", (why, files) => {
  const { file, message } = orFault(() => readLeaf({ ...clean, ...files() })) as PemError;
  expect(`${file} ${message}`).toMatch(why);
  expect(message).not.toMatch(/[\w+/]{20}/);
});

test.each([
  ["RSA", rsa],
  ["ECDSA", leaf],
])("an %s key with a changed byte is never passed on", (_, files) => {
  for (let at = 0; at < der(files.key).length; at += 7) {
    const changed = der(files.key).map((byte, index) => (index === at ? byte ^ 4 : byte));
    const found = orFault(() => readLeaf({ ...files, key: changed }));
    if (!(found instanceof PemError)) expect(found).toEqual(files);
  }
});

test("a CA whose signatures Go cannot verify is refused", () => {
  const ca = selfSigned("ED448");
  const signed = openssl("req -x509 -key own -subj /CN=a -CA certificate -CAkey key", { ...ca, own: key }).toString();
  expect(chainFault(signed, ca.certificate, { now: Date.now(), purposes: [] })?.why).toMatch(/CN=own .*ED448/);
});

test("the public roots keep their trust revision, so that no member restarts", () => {
  const bundle = EDITS.CRLF!(rootCertificates.join("\n# next\n"));
  expect(trustRevision(readCas(bundle))).toBe(trustRevision(bundle));
});

test("a file of CAs loses its keys and what is commented out", () => {
  expect(readCas(`${key}${middle.certificate.replace(/^/gm, "# ")}\n${root.certificate}`)).toBe(root.certificate);
});

test("a CA in another form is read alone, but neither trusted nor skipped among ordinary ones", () => {
  const trusted = openssl("x509 -in certificate -addtrust serverAuth", rsa);
  expect(readCas(trusted)).toBe(rsa.certificate);
  expect(() => readCas(root.certificate + trusted)).toThrow(/mixes .*CN=own/);
  const [pem, der] = [Buffer.from(root.certificate), new X509Certificate(rsa.certificate).raw];
  for (const mixed of [
    [pem, der],
    [der, pem],
    [pem, der, pem],
  ].map((parts) => Buffer.concat(parts))) {
    expect(() => readCas(mixed)).toThrow(/mixes .*CN=own/);
    expect(() => readCas(mixed.toString())).toThrow("damaged by reading it as text");
  }
});

test("only empty lines around blocks count as the same PEM", () => {
  expect(samePem(`\n${chain.join("\n").trim()}`, clean.certificate)).toBe(true);
  const same = Object.keys(EDITS).filter((name) => samePem(EDITS[name]!(clean.certificate), clean.certificate));
  expect(same).toEqual(["no final line break"]);
});
