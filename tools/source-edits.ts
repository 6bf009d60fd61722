/** Changes of the tools' dependencies that only save compiling. What a program needs cannot be left out: its build would fail. */

/** Text to replace in a file of a dependency. */
export interface Edit {
  module: string;
  file: string;
  from: string;
  /** Whether `from` is a regular expression, in which ^ and $ match at every line. */
  isPattern?: boolean;
  to: string;
}

/** The text after an edit; undefined if there is nothing to replace. */
export function edited(text: string, { from, to, isPattern }: Edit): string | undefined {
  const result = text.replaceAll(isPattern ? new RegExp(from, "gm") : from, to);
  return result === text ? undefined : result;
}

/** What cert-manager, its webhook, the volume provisioner and client-go itself watch. */
const WATCHED_GROUPS = ["certificates", "coordination", "core", "networking", "storage"];

/** client-go's factory imports the informers of all API groups, which take longer to compile than cert-manager. */
export function fewerInformers(...further: string[]): Edit[] {
  const other = `(?!(?:${["internalinterfaces", ...WATCHED_GROUPS, ...further].join("|")})\\b)\\w+`;
  const without = (file: string, from: string): Edit => ({
    module: "k8s.io/client-go",
    file: `informers/${file}`,
    from,
    isPattern: true,
    to: "",
  });
  return [
    without("factory.go", String.raw`^\t${other} "k8s\.io/client-go/informers/.*\n`),
    without("factory.go", String.raw`^\t\w+\(\) ${other}\.Interface\n`),
    without("factory.go", String.raw`^func \(f \*sharedInformerFactory\) \w+\(\) ${other}\.Interface \{\n.*\n\}\n`),
    // `ForResource` then answers that it has no informer. The tools call only that of the factories for metadata and dynamic types.
    without("generic.go", String.raw`^\t\w+ "k8s\.io/api/.*\n`),
    without("generic.go", String.raw`^\tcase .*\n.*\n`),
  ];
}

const inController = { module: "github.com/cert-manager/cert-manager", file: "pkg/controller/controller.go" };

/** cert-manager imports the storage layer of the API server for one message. */
export const withoutRegistry: Edit[] = [
  { ...inController, from: '\tgenericregistry "k8s.io/apiserver/pkg/registry/generic/registry"\n', to: "" },
  {
    ...inController,
    from: "genericregistry.OptimisticLockErrorMsg",
    to: '"the object has been modified; please apply your changes to the latest version and try again"',
  },
];
