import { quote, shellScript } from "../../../manifests";
import type { DependentUnit } from "../../ports";
import { SECTION, sectionsOf } from "./scripts";

/** The properties that list the units which systemd stops with a unit, each with the setting in those units. */
const SETTINGS = {
  RequiredBy: "Requires",
  RequisiteOf: "Requisite",
  BoundBy: "BindsTo",
  ConsistsOf: "PartOf",
  PropagatesStopTo: "StopPropagatedFrom",
} as const;

const PROPERTIES = Object.keys(SETTINGS) as (keyof typeof SETTINGS)[];

const ANY_SETTING = Object.values(SETTINGS).join("|");

/** Packages reload systemd after they install a unit, but people may forget to. The update's next reload applies their edit. */
const EDITED_UNITS = "/etc/systemd/system /run/systemd/system";

/** Matches the unit that a unit file, a drop-in or a link in `.requires` belongs to. */
const OWNER = "^[^:]*/([^/:]+[.](service|target|socket|timer|path|mount))(([.]d/[^/:]+[.]conf)?:|[.]requires/)";

/** Prints the input for `readDependents`. Follows stopped units too, because they pass a stop on. */
export function dependentsScript(service: string): string {
  const unit = quote(`${service}.service`);
  const shown = ["Id", "Names", "ActiveState", "Job", "FragmentPath", "DropInPaths", ...PROPERTIES].join(",");
  return shellScript([
    "set -f",
    // systemctl quotes names that contain a backslash.
    `show() { systemctl show --property=${shown} -- "$1" | sed 's/"//g; s/\\\\\\\\/\\\\/g'; }`,
    `values() { printf '%s\\n' "$shown" | sed -nE "s/^($1)=//p"; }`,
    `shown=$(show ${unit})`,
    `names=$(printf '%s\\n' ${unit} $(values Names))`,
    `mentions() { grep -rHsE '^[[:space:]]*(${ANY_SETTING})[[:space:]]*=' "$@" | grep -F "$names" || true; }`,
    `lines=$(mentions ${EDITED_UNITS}; find ${EDITED_UNITS} -path '*.requires/*' 2>/dev/null | grep -F "$names" || true)`,
    `set -- ${unit} $(printf '%s\\n' "$lines" | sed -nE 's,${OWNER}.*,\\1,p' | sed 's/@[.]/@*./')`,
    "seen=",
    `echo "${SECTION}units"`,
    "while [ $# -gt 0 ]; do",
    '  unit=$1; shift; case "$seen " in *" $unit "*) continue ;; esac; seen="$seen $unit"',
    `  shown=$(show "$unit"); printf '%s\\n\\n' "$shown"`,
    `  lines=$(printf '%s\\n' "$lines"; mentions /dev/null $(values 'FragmentPath|DropInPaths'))`,
    `  set -- "$@" $(values '${PROPERTIES.join("|")}')`,
    "done",
    `printf '${SECTION}lines\\n%s\\n' "$lines"`,
  ]);
}

/** The properties of a unit, as lists of words. */
type Unit = Partial<Record<string, string[]>>;

type Dependency = Omit<DependentUnit, "running">;

/** The units that depend on the service, and through which a stop would reach a running unit. */
export function readDependents(service: string, output: string): DependentUnit[] {
  const { units: shown = "", lines = "" } = sectionsOf(output);
  const all = shown.split(/\n\n+/).map(propertiesIn);
  const units = new Map(all.flatMap((unit) => (unit.Id?.[0] ? [[unit.Id[0], unit] as const] : [])));
  const own = all[0] ?? {};
  const names = [`${service}.service`, ...(own.Names ?? [])];
  const written = [...new Set(lines.split("\n"))].flatMap((line) => writtenIn(line, names, [...units.keys()]));
  const loaded = PROPERTIES.flatMap((property) =>
    (own[property] ?? []).map((unit): Dependency => ({ unit, setting: SETTINGS[property], on: names[0]! })),
  );
  const isWritten = ({ unit, setting }: Dependency): boolean =>
    written.some((each) => each.unit === unit && each.setting === setting);
  return [...written, ...loaded.filter((each) => !isWritten(each))]
    .map((each) => ({ ...each, running: runningFrom(each.unit, units, names) }))
    .filter(({ running }) => running.length > 0);
}

function propertiesIn(record: string): Unit {
  return Object.fromEntries(
    record.matchAll(/^(\w+)=(.*)$/gm).map(([, key, value]) => [key, value!.match(/\S+/g) ?? []]),
  );
}

/** `line` is `FILE:SETTING=UNITS`, or the path of a link. The file of a template applies to all its instances. */
function writtenIn(line: string, names: string[], units: string[]): Dependency[] {
  const owner = new RegExp(OWNER).exec(line)?.[1];
  const [, file = line, setting = "Requires", value] = /^([^:]*):\s*(\w+)\s*=(.*)$/.exec(line) ?? [];
  const on = (value?.split(/\s+/) ?? line.split("/").slice(-1)).find((word) => names.includes(word));
  if (on === undefined) return [];
  return units
    .filter((unit) => [unit, unit.replace(/@.*(?=\.)/, "@")].includes(owner ?? ""))
    .map((unit) => ({ unit, setting, on, file, ...(value === undefined && { isLink: true }) }));
}

/** A unit that waits for its start counts as running, because a stop would cancel that start. */
function runningFrom(first: string, units: Map<string, Unit>, except: string[]): string[] {
  const reached = new Set([first]);
  for (const name of reached) {
    if (except.includes(name)) continue;
    for (const next of PROPERTIES.flatMap((property) => units.get(name)?.[property] ?? [])) reached.add(next);
  }
  return [...reached].filter((name) => {
    const { ActiveState: [state = "inactive"] = [], Job: [job = ""] = [] } = units.get(name) ?? {};
    return !except.includes(name) && (!["inactive", "failed"].includes(state) || /[1-9]/.test(job));
  });
}
