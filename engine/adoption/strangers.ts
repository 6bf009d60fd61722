import { SUPPLIED_CA, strangerProblems } from "../../config";
import { argumentAt, type Candidate, type Difference, setting } from "./difference";

/** A supplied CA may sign for others. The block says that the members go on admitting them, so that the user sees it. */
export function* strangers({ spec, program }: Candidate): Iterable<Difference> {
  if (!program || argumentAt(program, ["tls", "ca"]) != null) return;
  for (const { path, fix } of strangerProblems(spec, SUPPLIED_CA)) {
    const key = path.replace(/^etcd:/, "");
    const value = key.startsWith("tls.peer") ? false : "any";
    yield {
      name: key,
      path: key,
      what: "would go on admitting every certificate of its CA, whoever it was issued to",
      keep: { ...setting(key.split("."), value), fix },
      mustStay: true,
    };
  }
}
