/** sudo warns before every command if the host cannot resolve its own name. This is never the cause of a failure. */
const WARNING = /^sudo: unable to resolve host /;

/**
 * Why a command failed, from the end of its error output. That output never contains the script, because the shell does
 * not quote it. If sudo refused the command, the text says what to allow.
 */
export function describeFailure(stderr: string, code: number | null, user: string): string {
  const lines = stderr
    .trim()
    .split("\n")
    .filter((line) => !WARNING.test(line));
  const said = lines.slice(-3).join("; ").slice(0, 400);
  if (/sudo: (command )?not found/.test(said)) {
    return `ssh.user ${user} needs sudo to run commands as root, but sudo is not installed. Install it, or log in as root`;
  }
  if (/^sudo: /.test(said)) {
    const fix = `Write the line "${user} ALL=(ALL) NOPASSWD:ALL" to a file in /etc/sudoers.d, or log in as root`;
    return `ssh.user ${user} must be allowed to run every command with sudo, without a password (${said}). ${fix}`;
  }
  return said || `a command failed with exit code ${code}`;
}
