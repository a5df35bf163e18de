/** What the tests know about the course. It comes from the files, so a new lesson breaks no test. */
import { readdirSync } from "node:fs";

const files = readdirSync(new URL("../../../webapp/content/lessons", import.meta.url));

export const LESSON_COUNT = files.filter((name) => /^\d\d-.+\.html$/.test(name)).length;
