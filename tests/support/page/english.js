/** Importing this gives the page's modules their English texts. */
import { readdirSync, readFileSync } from "node:fs";
import { useWords } from "../../../static/js/lib/words.js";

const FOLDER = new URL("../../../webapp/content/words/en/", import.meta.url);
const files = readdirSync(FOLDER).filter((name) => name.endsWith(".json"));
const WORDS = Object.assign({}, ...files.map((name) => JSON.parse(readFileSync(new URL(name, FOLDER), "utf8"))));

export const useEnglish = () => useWords(WORDS, "en");
useEnglish();
