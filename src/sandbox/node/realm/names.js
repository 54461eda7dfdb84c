// Takes the place of Node's module dns. Hosts find each other by name.
({ addresses, errorCodes: UV, nextTick }) => {
  function addressOf(name) {
    if (name === "localhost") return "127.0.0.1";
    return addresses[name] ?? (/^[\d.]+$/.test(name) ? name : undefined);
  }
  function lookup(name, options, done = options) {
    const address = addressOf(name);
    nextTick(() => {
      if (address === undefined) {
        const error = new Error(`getaddrinfo ENOTFOUND ${name}`);
        const fields = { code: "ENOTFOUND", errno: UV.UV_EAI_NONAME, syscall: "getaddrinfo", hostname: name };
        done(Object.assign(error, fields));
      } else if (options?.all) done(null, [{ address, family: 4 }]);
      else done(null, address, 4);
    });
  }
  const lookupPromise = (name, options = {}) =>
    new Promise((resolve, reject) =>
      lookup(name, { ...options, all: true }, (error, all) =>
        error ? reject(error) : resolve(options.all ? all : all[0]),
      ),
    );

  /** What a name server would answer. */
  class Resolver {
    setServers() {}
    getServers() {
      return [];
    }
    cancel() {}
    resolve(name, ...rest) {
      const type = typeof rest[0] === "string" ? rest[0] : "A";
      if (type === "A") return this.resolve4(name, ...rest);
      return rest.at(-1)(Object.assign(new Error(`query${type} ENODATA ${name}`), { code: "ENODATA" }));
    }
    resolve4(name, ...rest) {
      lookup(name, { all: true }, (error, all) =>
        error
          ? rest.at(-1)(error)
          : rest.at(-1)(
              null,
              all.map(({ address }) => address),
            ),
      );
    }
  }
  const promising = (method) => (name, type) =>
    new Promise((resolve, reject) =>
      new Resolver()[method](name, ...(typeof type === "string" ? [type] : []), (error, all) =>
        error ? reject(error) : resolve(all),
      ),
    );
  class PromisingResolver extends Resolver {
    resolve = promising("resolve");
    resolve4 = promising("resolve4");
  }
  const ofNames = new Resolver();

  return {
    lookup,
    ADDRCONFIG: 0,
    V4MAPPED: 0,
    getDefaultResultOrder: () => "ipv4first",
    setDefaultResultOrder() {},
    Resolver,
    resolve: (...args) => ofNames.resolve(...args),
    resolve4: (...args) => ofNames.resolve4(...args),
    promises: {
      lookup: lookupPromise,
      Resolver: PromisingResolver,
      resolve: promising("resolve"),
      resolve4: promising("resolve4"),
    },
  };
};
