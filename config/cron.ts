/**
 * Cron expressions as Kubernetes CronJobs parse them (github.com/robfig/cron): five fields, or a macro like `@daily`.
 * The libraries for Node read other dialects: cron-parser refuses `1,1-5` and finds Sunday in `1/2`, croner refuses `0/90`,
 * and both accept `L` and `7`.
 */

const MONTHS = ["jan", "feb", "mar", "apr", "may", "jun", "jul", "aug", "sep", "oct", "nov", "dec"];
const WEEKDAYS = ["sun", "mon", "tue", "wed", "thu", "fri", "sat"];

interface Bounds {
  from: number;
  to: number;
  /** Names of the values, starting at `from`. */
  names?: string[];
}

/** Minute, hour, day of the month, month, day of the week. */
const FIELDS: Bounds[] = [
  { from: 0, to: 59 },
  { from: 0, to: 23 },
  { from: 1, to: 31 },
  { from: 1, to: 12, names: MONTHS },
  { from: 0, to: 6, names: WEEKDAYS },
];

const SHORT: Record<string, string> = {
  "@yearly": "0 0 1 1 *",
  "@annually": "0 0 1 1 *",
  "@monthly": "0 0 1 * *",
  "@weekly": "0 0 * * 0",
  "@daily": "0 0 * * *",
  "@midnight": "0 0 * * *",
  "@hourly": "0 * * * *",
};

interface Field {
  values: Set<number>;
  /** Whether the field allows every value, because it is `*` or `?`. */
  any: boolean;
}

const DAY_MS = 86_400_000;
const DAY_SECONDS = 86_400;

/** Eight years, because 29 February occurs only every four. */
const [BEGIN, END] = [Date.UTC(2024, 0, 1), Date.UTC(2032, 11, 31)];

/** The longest gap between two runs of a schedule, in seconds. Undefined if the schedule is invalid or never runs. */
export function longestPause(schedule: string): number | undefined {
  const fields = fieldsOf(schedule);
  if (!fields) return undefined;
  const times = timesOf(fields);
  const days = daysOf(fields);
  const [first, last] = [times[0]!, times.at(-1)!];
  const overnight = pauses(days).map((pause) => pause * DAY_SECONDS + first - last);
  return overnight.length === 0 ? undefined : [...overnight, ...pauses(times)].reduce((a, b) => Math.max(a, b));
}

/** The schedule as systemd calendar events, in UTC. Returns two events if a match on either day field is enough. */
export function calendarOf(schedule: string): string[] {
  const fields = fieldsOf(schedule)!;
  const sorted = ({ values }: Field): number[] => [...values].sort((a, b) => a - b);
  const [minute, hour, date, month] = fields.map((field) => (field.any ? "*" : sorted(field).join(",")));
  const weekday = fields[4]!;
  const days = sorted(weekday).map((day) => WEEKDAYS[day]!.replace(/^./, (first) => first.toUpperCase()));
  const on = (dates: string): string => `*-${month}-${dates} ${hour}:${minute}:00 UTC`;
  if (weekday.any) return [on(date!)];
  return [...(date === "*" ? [] : [on(date!)]), `${days.join(",")} ${on("*")}`];
}

function pauses(moments: number[]): number[] {
  return moments.slice(1).map((moment, index) => moment - moments[index]!);
}

function fieldsOf(schedule: string): Field[] | undefined {
  // JavaScript treats a byte order mark as whitespace, but Go does not.
  if (schedule.includes("\ufeff")) return undefined;
  const texts = (Object.hasOwn(SHORT, schedule) ? SHORT[schedule]! : schedule).trim().split(/\s+/);
  if (texts.length !== FIELDS.length) return undefined;
  const fields = texts.map((text, index) => fieldOf(text.toLowerCase(), FIELDS[index]!));
  return fields.every((field) => field !== undefined) ? fields : undefined;
}

function fieldOf(text: string, bounds: Bounds): Field | undefined {
  const values = text.split(",").map((part) => rangeOf(part, bounds));
  if (!values.every((part) => part !== undefined)) return undefined;
  return { values: new Set(values.flat()), any: text.split(",").some((part) => /^[*?](\/0*1)?$/.test(part)) };
}

/** Expands `*`, `5` or `1-5`, each with an optional step: `5/15` starts at 5 and runs to the end of the range. */
function rangeOf(text: string, { from, to, names = [] }: Bounds): number[] | undefined {
  const parts = /^([*?]|(\w+)(?:-(\w+))?)(?:\/(\d+))?$/.exec(text);
  if (!parts) return undefined;
  const [, , low, high, step] = parts;
  const value = (name: string) => {
    if (/^\d+$/.test(name)) return Number(name);
    return names.includes(name) ? names.indexOf(name) + from : Number.NaN;
  };
  const start = low === undefined ? from : value(low);
  const end = high === undefined ? (low === undefined || step !== undefined ? to : start) : value(high);
  const every = step === undefined ? 1 : Number(step);
  if (!(start >= from && end <= to && start <= end && every > 0 && every < 2 ** 63)) return undefined;
  return Array.from({ length: Math.floor((end - start) / every) + 1 }, (_, index) => start + index * every);
}

/** The times of day at which the schedule runs, in seconds. */
function timesOf([minutes, hours]: Field[]): number[] {
  const times = [...hours!.values].flatMap((hour) => [...minutes!.values].map((minute) => hour * 3600 + minute * 60));
  return times.sort((a, b) => a - b);
}

/** The days on which the schedule runs, as offsets from `BEGIN`. */
function daysOf([, , date, month, weekday]: Field[]): number[] {
  const runs = (day: Date) => {
    const matches = [date!.values.has(day.getUTCDate()), weekday!.values.has(day.getUTCDay())];
    // If both fields are restricted, one of them is enough.
    const isDay = date!.any || weekday!.any ? matches.every(Boolean) : matches.some(Boolean);
    return isDay && month!.values.has(day.getUTCMonth() + 1);
  };
  const all = Array.from({ length: (END - BEGIN) / DAY_MS + 1 }, (_, index) => index);
  return all.filter((index) => runs(new Date(BEGIN + index * DAY_MS)));
}
