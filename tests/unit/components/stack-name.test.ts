import * as pulumi from "@pulumi/pulumi";
import { stackName } from "../../../components/resources/stack-name";

test("a stack has a name under mocks without an organization", async () => {
  await pulumi.runtime.setMocks({ newResource: () => ({ id: "", state: {} }), call: () => ({}) }, "shop", "test");
  expect(stackName()).toBe("organization/shop/test");
});
