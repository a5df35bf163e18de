/**
 * The hands of the people at a shared computer (tests/support/shared_computer.py). Each line of input names an action,
 * and each line of output has its result.
 */
import { createInterface } from "node:readline";
import { Page, SERVER, until } from "./page.js";

const YES = "#class-dialog-yes";

class Tab extends Page {
  /** The requests that have no answer yet, and whether one has started since the last look. */
  pending = 0;
  wasBusy = false;

  /** @override @param {any} window */
  prepare(window) {
    super.prepare(window);
    const fetch = window.fetch.bind(window);
    window.fetch = async (/** @type {unknown[]} */ ...request) => {
      this.pending++;
      try {
        const answer = await fetch(...request);
        return new Response(await answer.text(), { status: answer.status, headers: [...answer.headers] });
      } finally {
        this.pending--;
        this.wasBusy = true;
      }
    };
  }

  /** Wait until all requests are answered, and have caused no others. */
  settle() {
    this.wasBusy = true;
    return until(() => {
      const isQuiet = this.pending === 0 && !this.wasBusy;
      this.wasBusy = false;
      return isQuiet;
    });
  }
}

let profile = new Page();
const cookieJar = () => profile.browser.defaultContext.cookieContainer;

/** Do something in a new tab, and close it. @param {string} path @param {(tab: Tab) => Promise<unknown>} act */
async function inTab(path, act) {
  const tab = new Tab(profile);
  await tab.goto(path, () => true);
  const result = await act(tab);
  await tab.settle();
  await tab.tab.close();
  profile.close();
  return result;
}

/** @param {Tab} tab */
const isDrawn = (tab) => tab.texts("#assignments, #class, #class-problem").some(Boolean);

/** @type {Record<string, (...values: any[]) => unknown>} */
const actions = {
  replace() {
    profile = new Page();
  },

  /** Open a page of the class. Return whether it asked, and who it then showed. */
  open: (path, agrees, remembers) =>
    inTab(path, async (tab) => {
      await until(() => isDrawn(tab) || tab.all(YES).length);
      const asked = tab.all(YES).length > 0;
      if (asked) {
        for (const box of tab.all("#class-dialog input")) box.checked = box.name === "remember" && remembers;
        await tab.press(agrees ? YES : `${YES} + button`);
        await until(() => isDrawn(tab));
      }
      const [workingAs = ""] = tab.texts("#working-as b");
      return {
        asked,
        name: workingAs.match(/as (.*)\.$/)?.[1] ?? null,
        has_results: tab.all(".class-grid").length > 0,
      };
    }),

  solve: () =>
    inTab("challenges/slow_mail", async (tab) => {
      await tab.press(".challenge-options button", "Ada → n2");
      await tab.press(".play");
      await tab.shows(".challenge-result", "Solved");
    }),

  sign_out: () =>
    inTab("sign-out", async (tab) => {
      await until(() => tab.text("#sign-out"));
      await tab.settle();
      for (const box of tab.all("#sign-out [type=checkbox]")) if (!box.checked && box.name !== "progress") box.click();
      // These people go on using their links.
      for (const choice of tab.all("#sign-out [value=keep]")) choice.click();
      tab.all("#sign-out .primary")[0]?.click();
      await tab.shows("#sign-out", "No one is signed in");
    }),

  quit() {
    const lasting = cookieJar()
      .getCookies(null, false)
      .filter(({ expires }) => expires);
    cookieJar().clearCookies();
    cookieJar().addCookies(lasting);
  },

  plant(key, value) {
    cookieJar().addCookies([{ key, value, path: "/", originURL: new URL(SERVER) }]);
  },

  contents: () => ({
    storage: JSON.stringify(Object.values(profile.localStorage)),
    cookies: cookieJar().getCookies(null, false).length,
  }),
};

for await (const line of createInterface(process.stdin)) {
  const [name, ...values] = JSON.parse(line);
  const result = await actions[name](...values);
  process.stdout.write(`${JSON.stringify(result ?? null)}\n`);
}
process.exit();
