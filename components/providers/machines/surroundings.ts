import { lookup } from "node:dns";
import { openHosts } from "../../../rollout/adapters";
import { exportState } from "../../state/exported";
import { engineAddress } from "../engine-connection";
import type { Surroundings } from "./inputs";

export const surroundings: Surroundings = {
  // An owner is the name of its stack and an ID. Without an engine there is no stack.
  state: async (owner) => (engineAddress() ? exportState(owner.split(" ")[0]!) : undefined),

  resolve: (name) =>
    new Promise((resolve) =>
      lookup(name, { all: true }, (error, found) => resolve(error ? [] : found.map(({ address }) => address))),
    ),

  open: (spec, access) => ({ ...openHosts(spec, access), report: { step: () => {} } }),
};
