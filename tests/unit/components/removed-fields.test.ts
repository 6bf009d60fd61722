import * as pulumi from "@pulumi/pulumi";
import { stateIfReadable } from "../../../components/resources/own-state";
import { resetRemovedFields } from "../../../components/resources/removed-fields";
import { parseSpec } from "../../../config";
import { renderServices } from "../../../manifests";

jest.mock("../../../components/resources/own-state", () => ({ stateIfReadable: jest.fn() }));

const _backup = (s3 = {}) => ({ backup: { schedule: "@daily", s3: { bucket: "etcd", ...s3 } } });
const service = (settings = {}) => renderServices(parseSpec({ service: settings }).spec)[0];
const _podOf = ({ spec }) => (spec.jobTemplate?.spec ?? spec).template.spec;

const DUAL = service({ ipFamilyPolicy: "PreferDualStack" });

function declared(object, live, written = live) {
  stateIfReadable.mockResolvedValue({ urn: { outputs: { ...live, __inputs: written } } });
  return resetRemovedFields("urn", object);
}

test("a Service loses its IP family policy, also if its spec is an Output", async () => {
  const { spec } = await declared({ ...service(), spec: pulumi.output(service().spec) }, DUAL);
  expect(await spec.promise()).toEqual({ ...service().spec, ipFamilyPolicy: "SingleStack" });
});

test.each([
  ["never had a policy", service(), service(), service()],
  ["keeps its policy", DUAL, DUAL, DUAL],
  ["has a policy from admission", service(), DUAL, service()],
])("nothing is added to a Service that %s", async (_, object, live, written) => {
  expect(await declared(object, live, written)).toEqual(object);
});

test("two IP families need no policy in the config", () => {
  expect(service({ ipFamilies: ["IPv4", "IPv6"] }).spec.ipFamilyPolicy).toBe("RequireDualStack");
});
