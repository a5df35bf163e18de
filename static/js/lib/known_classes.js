/**
 * The classes that this browser has access tokens for. The server also puts each token into a cookie
 * (webapp/classroom/views.py), so they're still here if `localStorage` is lost.
 *
 * @typedef {"teacher" | "student" | "viewer"} Role
 * @typedef {{ title: string, tokens: Partial<Record<Role, string>> }} KnownClass
 */
import { engine } from "./http.js";
import { readList, writeStored } from "./storage.js";

const CLASSES = "quorumscope.classes";
const COOKIE = /(?:^|; )quorumscope_class\.([\w-]+)\.(teacher|student|viewer)=([\w.-]+)/g;

/** Return all classes, the newest first. @returns {Map<string, KnownClass>} */
export function knownClasses() {
  /** @type {Map<string, KnownClass>} */
  const classes = new Map(readList(CLASSES).filter((entry) => typeof entry?.[0] === "string" && entry[1]?.tokens));
  for (const { id, role, token } of cookies()) {
    const { title = "", tokens = {} } = classes.get(id) ?? {};
    classes.set(id, { title, tokens: { [role]: token, ...tokens } });
  }
  return classes;
}

/** Return the classes in which this browser has a role, the newest first. @param {Role} role */
export function classesAs(role) {
  // A site without a server can share its storage with one that has classes.
  if (engine) return [];
  return [...knownClasses()].flatMap(([id, { title, tokens }]) => {
    const token = tokens[role];
    return token ? { id, title, token } : [];
  });
}

/** Store these classes, and delete the cookies of all other tokens. @param {Map<string, KnownClass>} classes */
export function storeClasses(classes) {
  writeStored(CLASSES, classes.size ? JSON.stringify([...classes]) : null);
  for (const { id, role, token } of cookies()) {
    if (classes.get(id)?.tokens[role] === token) continue;
    // biome-ignore lint/suspicious/noDocumentCookie: the Cookie Store API needs HTTPS
    document.cookie = `quorumscope_class.${id}.${role}=; Max-Age=0; Path=${document.documentElement.dataset.top}`;
  }
}

function cookies() {
  const matches = [...document.cookie.matchAll(COOKIE)].reverse();
  return matches.map(([, id = "", role, token = ""]) => ({ id, role: /** @type {Role} */ (role), token }));
}
