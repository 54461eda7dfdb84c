module.exports = async (app) => void app.decorate("names", ["ada"]);
module.exports[Symbol.for("skip-override")] = true;
