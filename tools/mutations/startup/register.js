/**
 * With `node --import register.js`, Stryker's version of a module is loaded instead of its file.
 */
import { readFileSync } from "node:fs";
import { registerHooks } from "node:module";
import { join } from "node:path";

const sourceByUrl = JSON.parse(readFileSync(join(process.env.MUTATIONS_FOLDER, "sources.json"), "utf8"));

registerHooks({
  load(url, context, next) {
    // A test adds a query to get a new instance of a module.
    const source = sourceByUrl[url.split(/[?#]/)[0]];
    return source ? { format: "module", source, shortCircuit: true } : next(url, context);
  },
});
