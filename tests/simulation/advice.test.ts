import "./world/quick";
import { STORIES } from "./advice";
import { Operator } from "./advice/operator";
import { THINNING } from "./world/search";

/** A release tries each story on both kinds of cluster. `.ci/run` takes one, and mostly that which is quicker. */
const kindsOf = (index: number): boolean[] => (THINNING === 1 ? [false, true] : [index % THINNING === 0]);

describe.each(Object.entries(STORIES))("%s", (heading, stories) => {
  const cases = Object.entries(stories).flatMap(([name, story], index) =>
    kindsOf(index).map((isSecure) => [name, isSecure, story] as const),
  );

  test.each(cases)("%s (mTLS and users: %p)", async (_, isSecure, story) => {
    const operator = new Operator(isSecure, heading.startsWith("ETCD_") ? heading : undefined);
    await story(operator);
    await operator.verify();
  });
});
