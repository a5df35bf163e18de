/**
 * `node instrument.js FILE...` prints the mutations of these files as JSON, and each file with all of them built in.
 */
import { readFileSync } from "node:fs";
import { Instrumenter } from "@stryker-mutator/instrumenter";

const silent = { debug() {}, info() {}, warn() {}, isDebugEnabled: () => false };
const files = process.argv.slice(2).map((name) => ({ name, content: readFileSync(name, "utf8"), mutate: true }));
const options = { plugins: null, excludedMutations: [], ignorers: [] };
console.log(JSON.stringify(await new Instrumenter(silent).instrument(files, options)));
