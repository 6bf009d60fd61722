import { Failure } from "../ports";

/**
 * A cache of reads, for callers that want one view of the cluster rather than the latest state. The only failure that
 * it keeps is a denial, which is an answer, too.
 */
export class Memory {
  readonly #answers = new Map<string, Promise<unknown>>();

  recall<T>(question: unknown[], ask: () => Promise<T>): Promise<T> {
    const key = JSON.stringify(question);
    const known = this.#answers.get(key) as Promise<T> | undefined;
    const answer = known ?? ask();
    if (!known) {
      this.#answers.set(key, answer);
      answer.catch((error) => {
        const isDenied = error instanceof Failure && error.kind === "forbidden";
        if (!isDenied && this.#answers.get(key) === answer) this.#answers.delete(key);
      });
    }
    // Return a copy, because callers sort and extend the result.
    return answer.then((value) => structuredClone(value));
  }

  forget(): void {
    this.#answers.clear();
  }
}
