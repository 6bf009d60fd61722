import { lookup } from "node:dns";
import { openHosts } from "../../../engine/adapters";
import { exportState } from "../../state/exported";
import { readFields } from "../base";
import { engineAddress } from "../engine-connection";
import type { GuardPorts } from "./inputs";

export const guardPorts: GuardPorts = {
  async state(owner) {
    const [stack, id] = owner.split(" ");
    const state = engineAddress() ? await exportState(stack!) : undefined;
    // The CLI may have found a stack of that name in another backend.
    return state?.entries.some(({ outputs = {} }) => readFields(outputs).ownerId === id) ? state : undefined;
  },

  resolve: (name) =>
    new Promise((resolve) =>
      lookup(name, { all: true }, (error, found) => resolve(error ? [] : found.map(({ address }) => address))),
    ),

  open: (spec, access) => ({ ...openHosts(spec, access), report: { step: () => {} } }),
};
