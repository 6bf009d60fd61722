// Jest loads every module again for each mutant. These are large and not mutated, so Node loads their compiled form once.
const load = process
  .getBuiltinModule("node:vm")
  .runInThisContext("process")
  .getBuiltinModule("node:module")
  .createRequire(__filename);
for (const name of ["config", "manifests"]) jest.doMock(`../../${name}`, () => load(`../../dist/${name}`));
