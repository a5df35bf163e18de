/** Runs in which the caption and the stage once disagreed. ../rooms/caption_property.test.js searches for new ones. */
import { captionProblems, refusalProblems } from "../../support/page/caption_checks.js";
import { testScripts } from "../../support/page/judged_runs.js";

await testScripts("captions", (run) => [...captionProblems(run), ...refusalProblems(run)]);
