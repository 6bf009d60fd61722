import { hostsSchema, schemaOf, schemas } from "../input";
import { CLUSTER_OUTLINE } from "./cluster-outline";
import { HOSTS_OUTLINE } from "./hosts-outline";
import { arrange, type Row, renderPage } from "./key-page";

/** Content of `docs/reference/keys.md`. */
export function keysTable(): string {
  return renderPage(CLUSTER_OUTLINE, clusterRows());
}

/** Content of `docs/reference/hosts-keys.md`. */
export function hostsKeysTable(): string {
  return renderPage(HOSTS_OUTLINE, arrange(hostsSchema(), HOSTS_OUTLINE, clusterRows()));
}

function clusterRows(): Row[] {
  return arrange(schemaOf(schemas().clusterConfig), CLUSTER_OUTLINE);
}
