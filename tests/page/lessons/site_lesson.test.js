/** A site's own lesson, on a server with a low rate limit for new rooms. */
import { test } from "node:test";
import { openPage, until } from "../../support/page/page.js";

const SLUG = "mine";
const known = { step: "change", reached: 4, room: null, answers: {}, hints: {}, done: [], finished: false };
const page = await openPage(`lessons/${SLUG}`, {
  saved: { "quorumscope.progress": JSON.stringify({ version: 1, lessons: { [SLUG]: known } }) },
});

test("a step gets its cluster after a rate limit", async () => {
  await until(async () => (await page.app.connection.begin({ slug: SLUG, step: "change", show: false })).error);
  await page.press("#lesson-next", "Skip");
  await until(() => page.app.run.timeline.at("goal", "failed", Infinity).done_us);
});
