import { type Check, scalar, section, wholeNumber } from "../fields";
import { NOT_EMPTY } from "./certificate";

const NOT_NEGATIVE: Check<number> = {
  test: (v) => v >= 0,
  rule: "must be 0 or more",
  fix: "Write a number of revisions such as `1000`; 0 keeps no history",
};

export const maintenance = section({
  defragment: scalar(NOT_EMPTY)
    .optional()
    .describe(
      "A token of your choice, such as a date. Each new value compacts the history and then defragments the members, one at a time and the leader last, which returns free space to their volumes. If the alarm NOSPACE is raised, it is disarmed afterwards. Removing the token does nothing.",
    ),
  keepRevisions: wholeNumber(NOT_NEGATIVE)
    .optional()
    .describe(
      "Number of revisions that `defragment` keeps as history, for clients that continue a watch. Default: 1000; while the alarm NOSPACE is raised, 0.",
    ),
});
