import type { KubeObject } from "../../../manifests";
import type { ApiClient, ApiRequest } from "./api-client";
import { KubeError } from "./error";

/** The same page size as kubectl's. Each page has its own timeout. */
const PAGE_SIZE = 500;
/** A search usually finds a match among the first objects. */
const FIRST_SEARCH_SIZE = 50;

interface Page {
  metadata?: { continue?: string; resourceVersion?: string };
  items?: KubeObject[] | null;
}

interface WholeList {
  items: KubeObject[];
  resourceVersion: string | undefined;
}

/** Reads a whole list, or stops at the first page with an object that satisfies `isEnough`. */
export function readPages(
  api: ApiClient,
  request: ApiRequest,
  isEnough?: (object: KubeObject) => boolean,
): Promise<WholeList> {
  const read = async (from: ApiClient): Promise<WholeList> => {
    const all: KubeObject[] = [];
    let place: Record<string, string> = { limit: String(isEnough ? FIRST_SEARCH_SIZE : PAGE_SIZE) };
    for (;;) {
      const { metadata, items } = await from.request<Page>({ ...request, query: { ...request.query, ...place } });
      for (const item of items ?? []) all.push(item);
      if (!metadata?.continue || (isEnough && items?.some(isEnough)))
        return { items: all, resourceVersion: metadata?.resourceVersion };
      place = { limit: String(PAGE_SIZE), continue: metadata.continue };
    }
  };
  return read(api).catch((error: Error) => {
    // The API server has compacted the revision of the first page.
    if (error instanceof KubeError && error.status === 410) return read(api.forgetful());
    throw error;
  });
}

/** Drops the bulkiest fields of nodes and pods, of which a cluster may have many thousands. Nothing reads these fields. */
export function withoutBulk(page: unknown): unknown {
  for (const { metadata, status } of (page as Page).items ?? []) {
    delete (metadata as { managedFields?: unknown }).managedFields;
    delete (status as { images?: unknown } | undefined)?.images;
  }
  return page;
}
