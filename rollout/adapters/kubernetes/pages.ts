import type { KubeObject } from "../../../manifests";
import type { ApiClient, ApiRequest } from "./api-client";
import { KubeError } from "./error";

/** That of kubectl. Each page has a time limit of its own. */
const PAGE_SIZE = 500;
/** A search mostly ends among the first objects. */
const FIRST_SEARCH_SIZE = 50;

interface Page {
  metadata?: { continue?: string };
  items?: KubeObject[] | null;
}

/** Reads a list to its end, or to the first page with an object that `isEnough`. */
export function readPages(
  api: ApiClient,
  request: ApiRequest,
  isEnough?: (object: KubeObject) => boolean,
): Promise<KubeObject[]> {
  const read = async (from: ApiClient): Promise<KubeObject[]> => {
    const all: KubeObject[] = [];
    let place: Record<string, string> = { limit: String(isEnough ? FIRST_SEARCH_SIZE : PAGE_SIZE) };
    for (;;) {
      const { metadata, items } = await from.request<Page>({ ...request, query: { ...request.query, ...place } });
      for (const item of items ?? []) all.push(item);
      if (!metadata?.continue || (isEnough && items?.some(isEnough))) return all;
      place = { limit: String(PAGE_SIZE), continue: metadata.continue };
    }
  };
  return read(api).catch((error: Error) => {
    // The API server has compacted the revision of the first page.
    if (error instanceof KubeError && error.status === 410) return read(api.forgetful());
    throw error;
  });
}

/** Drops most of the bytes of nodes and pods, of which a cluster may have many thousands. Nothing reads these fields. */
export function withoutBulk(page: unknown): unknown {
  for (const { metadata, status } of (page as Page).items ?? []) {
    delete (metadata as { managedFields?: unknown }).managedFields;
    delete (status as { images?: unknown } | undefined)?.images;
  }
  return page;
}
