import { describeFailure } from "../../../engine/adapters/hosts/failure";

const UNRESOLVED = "sudo: unable to resolve host etcd-0: Temporary failure in name resolution\n";

test("sudo that asks for a password is explained, with the line that allows it", () => {
  const text = describeFailure(`${UNRESOLVED}sudo: a password is required\n`, 1, "clerk");
  expect(text).toContain("ssh.user clerk must be allowed to run every command with sudo, without a password (sudo: a");
  expect(text).toContain('Write the line "clerk ALL=(ALL) NOPASSWD:ALL" to a file in /etc/sudoers.d');
  expect(text).not.toContain("resolve");
});

test("a missing sudo is explained", () => {
  for (const line of ["bash: line 1: sudo: command not found", "sh: 1: sudo: not found"]) {
    expect(describeFailure(line, 127, "clerk")).toMatch(/^ssh.user clerk needs sudo .* sudo is not installed/);
  }
});

test("a command that fails on a host that does not know its own name is not a problem of sudo", () => {
  expect(describeFailure(`${UNRESOLVED}chown: invalid user\n`, 1, "clerk")).toBe("chown: invalid user");
  expect(describeFailure(UNRESOLVED, 3, "clerk")).toBe("a command failed with exit code 3");
});
