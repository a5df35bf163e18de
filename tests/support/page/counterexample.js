/** The dialog of "Show me". */

/** Go to the last step of the run on screen, and to that step's end. @param {import("./page.js").Page} page */
export async function toEndOfRun(page) {
  const next = "#counterexample .step-next";
  await page.shows(next, /./);
  while (page.text(next) === "Next") await page.press(next);
  page.one("#counterexample .frame").quorumscope.playhead.goLive();
}
