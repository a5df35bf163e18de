/**
 * The page in a learning platform's frame, where a browser may allow neither cookies nor storage. It stays while the
 * student moves between pages in an inner frame, and is their storage (lib/storage.js).
 *
 * So a launch signs in only this frame. It never sees who else uses the browser, and leaves no access behind.
 */
import { FRAMES } from "../learner/work.js";
import { readBoot } from "../lib/boot.js";
import { byId, createElement } from "../lib/dom.js";
import { ending, storedList } from "../lib/sign_ins.js";
import { CLASSES } from "../lib/storage.js";
import { addresses, urlOf } from "../lib/urls.js";
import { t } from "../lib/words.js";
import { FrameStorage } from "./frame_storage.js";

const { class_id: id, framed_pages } = readBoot();
const token = new URLSearchParams(location.hash.slice(1)).get("student") ?? "";
const home = urlOf(`class/${id}${location.search}`);

/** Return an address that signs the student in to a tab. @param {string} [then] the page to go on to */
const inNewTab = (then) => `${home}#${new URLSearchParams(then ? { student: token, next: then } : { student: token })}`;

/** @param {string} page */
const openInNewTab = (page) => open(inNewTab(page), "_blank", "noopener");

/** It shows only if the platform's frame is too small to work in (css/platform_frame.css). */
const smallFrameNotice = createElement("p", "small-frame-notice");

function showPages() {
  // With this prefix, a sign-out deletes it together with the progress.
  const local = new FrameStorage(`${FRAMES}${ending(token)}.`);
  const signIn = { id, token, title: "", name: "", isCurrent: true };
  local.setItem(CLASSES, storedList([{ ...signIn, role: "student", lasts: "remembered" }]));

  const frame = Object.assign(createElement("iframe"), { src: home, title: t("student.assignments") });
  Object.assign(frame, { platformFrame: { local, session: new FrameStorage() } });
  // The browser refuses the page if any site around it isn't a registered platform.
  frame.addEventListener("load", () => (frame.contentDocument ? leadLinks(frame.contentDocument) : offerNewTab()));

  const button = createElement("button", "button primary small", t("frame.new_tab"));
  button.addEventListener("click", () => openInNewTab(frame.contentDocument?.URL ?? home));
  smallFrameNotice.append(createElement("span", "", t("frame.too_small")), button);
  byId("main").replaceChildren(smallFrameNotice, frame);
}

/** @param {Document} page */
function leadLinks(page) {
  for (const link of page.querySelectorAll("a")) {
    if ("home" in link.dataset) link.href = home;
    if ("newTab" in link.dataset) link.href = inNewTab();
  }
  page.addEventListener("click", followLink);
  page.addEventListener("auxclick", (event) => event.button === 1 && followLink(event));
}

/**
 * Open a link in a new tab if its page can't be in a frame, if it needs more room, or if the student wants that.
 * @param {MouseEvent} event
 */
function followLink(event) {
  const link = /** @type {Element} */ (event.target).closest("a");
  if (!link?.protocol?.startsWith("http") || link.hasAttribute("download") || event.defaultPrevented) return;
  const wantsTab = link.target === "_blank" || event.button === 1 || event.ctrlKey || event.metaKey || event.shiftKey;
  if (!canBeFramed(link)) {
    link.target = "_blank";
  } else if (wantsTab || needsMoreRoom(link)) {
    // Otherwise, their work there would count for no one, or for the student who was at this computer before.
    event.preventDefault();
    openInNewTab("newTab" in link.dataset ? link.ownerDocument.URL : link.href);
  }
}

/** A small frame keeps only the list of assignments, and the page that it already shows. @param {HTMLAnchorElement} link */
function needsMoreRoom({ pathname, ownerDocument }) {
  const staysInFrame = [home, ownerDocument.URL].some((page) => new URL(page).pathname === pathname);
  return !staysInFrame && smallFrameNotice.offsetHeight > 0;
}

/** @param {HTMLAnchorElement} link */
function canBeFramed({ href, origin, pathname }) {
  const codes = document.documentElement.dataset.languages?.split(" ") ?? [];
  const roots = [...codes.map((code) => `${addresses.top()}${code}/`), addresses.top()];
  const root = roots.find((candidate) => href.startsWith(candidate));
  return root !== undefined && new RegExp(framed_pages).test((origin + pathname).slice(root.length));
}

function offerNewTab() {
  const link = createElement("a", "button primary wraps", t("lti.new_tab"));
  showMessage(Object.assign(link, { href: inNewTab(), target: "_blank" }));
}

/** @param {Node | string} content */
function showMessage(content) {
  const paragraph = createElement("p");
  paragraph.append(content);
  byId("main").className = "message-page";
  byId("main").replaceChildren(createElement("h1", "", document.title), paragraph);
}

// The next person at this computer must not get in with the Back button.
history.replaceState(null, "", location.pathname + location.search);
addEventListener("pagehide", () => showMessage(t("frame.reload")));

// Anyone can send a link to this page, and a tab asks before it signs someone in.
if (window === top) location.replace(token ? inNewTab() : home);
else if (token) showPages();
else showMessage(t("frame.reload"));
