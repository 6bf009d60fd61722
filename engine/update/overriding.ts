/** Wraps a port, overriding some of its methods. */
export function overriding<Port extends object>(port: Port, methods: Partial<Port>): Port {
  return new Proxy(port, {
    get(original, name) {
      const own: unknown = Reflect.get(methods, name) ?? Reflect.get(original, name);
      return typeof own === "function" ? own.bind(original) : own;
    },
  });
}
