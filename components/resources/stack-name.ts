import * as pulumi from "@pulumi/pulumi";

/** Organization, project and stack. */
export function stackName(): string {
  return `${organization()}/${pulumi.getProject()}/${pulumi.getStack()}`;
}

/** A typical `setMocks` call sets no organization. */
function organization(): string {
  try {
    return pulumi.getOrganization();
  } catch {
    return "organization";
  }
}
