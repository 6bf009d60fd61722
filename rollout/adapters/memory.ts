/** Answers to reads, for callers that want one picture of the cluster and not the newest. Failures are not kept. */
export class Memory {
  readonly #answers = new Map<string, Promise<unknown>>();

  recall<T>(question: unknown[], ask: () => Promise<T>): Promise<T> {
    const key = JSON.stringify(question);
    const known = this.#answers.get(key) as Promise<T> | undefined;
    const answer = known ?? ask();
    if (!known) {
      this.#answers.set(key, answer);
      answer.catch(() => this.#answers.get(key) === answer && this.#answers.delete(key));
    }
    // Callers sort and extend what they get.
    return answer.then((value) => structuredClone(value));
  }

  forget(): void {
    this.#answers.clear();
  }
}
