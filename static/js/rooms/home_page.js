/** The home page: a cluster to break, and for returning visitors, a link to where they left off. */
import { html } from "lit";
import { nextLesson } from "../lessons/next_lesson.js";
import { Progress } from "../lessons/progress.js";
import { readBoot } from "../lib/boot.js";
import { startPops } from "../lib/dialogs.js";
import { byId, setText } from "../lib/dom.js";
import { recentRooms } from "../lib/storage.js";
import { show } from "../lib/templates.js";
import { urlOf } from "../lib/urls.js";
import { t } from "../lib/words.js";
import { openPage } from "../page.js";
import { HomeStory } from "./home_story.js";

/** @type {import("../app.js").Boot} */
const boot = readBoot();
startPops();

const app = openPage(boot, boot, ({ joined, selection }, { room }) => {
  if (room !== joined?.room) selection.clear();
});
app.start([new HomeStory(app)]);

function drawProgress() {
  const { lessons = [] } = boot;
  const progress = Progress.load();
  const { url, label, about, isNew } = nextLesson(progress, lessons);
  const [room] = recentRooms();
  setText(byId("home-title", HTMLElement), t(isNew ? "home.title" : "home.welcome"));
  const toLesson = isNew ? null : html`<span>${about}</span> <a class="button primary" href=${url}>${label}</a>`;
  const toSandbox = room && html`<a href=${urlOf(`r/${room.id}`)}>${t("home.last_sandbox")}</a>`;
  show([toLesson, toSandbox], byId("resume", HTMLElement));
  Object.assign(byId("home-story-lesson", HTMLAnchorElement), { href: url, textContent: label });
  const finished = lessons.filter(({ slug }) => progress.lesson(slug).finished).length;
  setText(
    byId("about-lessons", HTMLElement),
    t(finished ? "home.lessons_finished" : "home.lessons_about", { finished }, lessons.length),
  );
}

drawProgress();
// The back button and other tabs may bring new progress.
for (const event of ["pageshow", "storage"]) addEventListener(event, drawProgress);
