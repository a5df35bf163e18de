/**
 * Hand in work, on whichever page it was done. A proof waits in this browser until the server has answered, so a
 * restart or a reload loses none. Each is sent on its own, so one that fails never holds up another.
 *
 * @import { AssignmentSheet, HandInReceipt, ItemResult, Error as Refusal } from "../wire.js"
 * @import { SavedSolution } from "./stored_work.js"
 * @typedef {Partial<HandInReceipt> & { error?: Refusal | null }} HandInAnswer
 * @typedef {{ id: string, token: string, sheet: AssignmentSheet | null }} JoinedClass without a sheet if the server didn't send one
 *
 * @typedef {object} AssignmentView how a page shows its assignment (assignment_link.js)
 * @property {() => void} hide
 * @property {(student: { id: string, name: string }) => void} showReturn they have to confirm that they're back
 * @property {(id: string, isNamed: boolean) => void} showClass isNamed: the student came from their assignments
 * @property {(text: string, isDone?: boolean) => void} showStatus
 */

import { useAssignment } from "../lib/assignment.js";
import { ClassRequests, hasFailed, mayRetry, whoCanReturn } from "../lib/class_requests.js";
import { toast } from "../lib/dom.js";
import { engine } from "../lib/http.js";
import {
  classesAs,
  ending,
  hasToken,
  isListStored,
  loadSignIns,
  signIns,
  tokenFor,
  updateSignIn,
} from "../lib/sign_ins.js";
import { readList, readStored, writeStored } from "../lib/storage.js";
import { currentPath, urlOf } from "../lib/urls.js";
import { t } from "../lib/words.js";
import { expectStudent, isSameName, keepSolution, LAST_NAME, WAITING } from "./stored_work.js";

const RETRY_MS = 2000;
/** An item: its class, its chapter, and its key. Without a chapter, it counts wherever it's assigned. */
const ITEM = /^([\w-]{1,32})\/(\w{0,40})\/([\w-]{1,80})$/;
/** The page of one of the site's own lessons or challenges. */
const SITE_ITEM = /^(lesson|challenge)s\/(?!own-)([\w-]+)$/;

/** @param {string} id the class */
export const studentRequests = (id) => new ClassRequests(id, tokenFor(id, "student"));

/** Return the address of a page that's open for an item. @param {string} path @param {string} item */
export function addressFor(path, item) {
  const url = new URL(urlOf(path));
  url.searchParams.set("assignment", item);
  return url.href;
}

/** @param {ItemResult | null | undefined} result */
export function resultText(result) {
  const text = t(`hand_in.result.${result?.word ?? "open"}`);
  if (!result?.is_late) return text;
  const late = t(result.is_after_answer ? "hand_in.after_answer" : "hand_in.late", { result: text });
  return result.is_counted ? t("hand_in.counted", { result: late }) : late;
}

/**
 * Send a proof until the server answers it. It stays with its author, because a computer can be shared.
 * @param {string} item @param {object} proof @param {string} token @param {() => void} [onDelay]
 * @returns {Promise<HandInAnswer>}
 */
export async function handIn(item, proof, token, onDelay) {
  const entry = JSON.stringify([item, proof, ending(token)]);
  // Up to version 3.0, an entry had the whole token.
  const olderEntry = JSON.stringify([item, proof, token]);
  const isCode = "passes" in proof;
  const others = () => readList(WAITING).filter((other) => other !== entry && other !== olderEntry);
  // The last code to arrive counts, so a version that's still waiting must not arrive after this one.
  const isOlder = (/** @type {string} */ other) => {
    const [otherItem, otherProof, otherToken] = JSON.parse(other);
    return isCode && otherItem === item && ending(otherToken) === ending(token) && otherProof.passes === proof.passes;
  };
  writeStored(WAITING, JSON.stringify([...others().filter((other) => !isOlder(other)), entry]));
  const isStored = readList(WAITING).includes(entry);

  const [, id = "", chapter, key] = item.match(ITEM) ?? [];
  const path = chapter
    ? /** @type {const} */ (`assignments/${chapter}/${key}`)
    : /** @type {const} */ (`solutions/${key}`);
  let failures = 0;
  for (;;) {
    const answer = await new ClassRequests(id, token).ask(path, "POST", { proof });
    if (hasFailed(answer)) failures += 1;
    if (!mayRetry(answer, failures)) {
      writeStored(WAITING, JSON.stringify(others()));
      return answer;
    }
    onDelay?.();
    await new Promise((done) => setTimeout(done, RETRY_MS));
    const wasReplaced = isCode && isStored && !readList(WAITING).includes(entry);
    if (wasReplaced) return {};
  }
}

/** Send what earlier pages couldn't. @param {() => void} [onDelay] @param {() => void} [onAnswer] */
export async function handInWaiting(onDelay, onAnswer) {
  await loadSignIns();
  for (const entry of readList(WAITING)) {
    const [item, proof, author] = JSON.parse(entry);
    const token = signIns().find((signIn) => ending(signIn.token) === author)?.token ?? author;
    // Its author's session has ended, so it waits until they're back.
    if (!hasToken({ token })) continue;
    void handIn(item, proof, token, onDelay).then(({ error }) => {
      if (error) toast(error.sentence);
      onAnswer?.();
    });
  }
}

/** Return the classes that this browser is in as a student. @returns {Promise<JoinedClass[]>} */
export async function joinedClasses() {
  await loadSignIns();
  const loading = classesAs("student").map(async ({ id, token }) => {
    const answer = await new ClassRequests(id, token).ask("assignments");
    if (!("error" in answer)) return [{ id, token, sheet: answer }];
    // A student whose link no longer works must find that out when they hand in.
    return ["unknown_class", "bad_token"].includes(answer.error?.code ?? "") ? [] : [{ id, token, sheet: null }];
  });
  return (await Promise.all(loading)).flat();
}

/** Return all items that are assigned in these classes. @param {JoinedClass[]} classes */
export function assignedItems(classes) {
  return classes.flatMap((joined) =>
    (joined.sheet?.assignments ?? []).flatMap(({ chapter, due_ms, items, results }) =>
      items.map((item) => ({ ...item, joined, chapter, due_ms, result: results[item.key] })),
    ),
  );
}

/** Return the item that the address names, if the student came from their assignments. */
function namedItem() {
  const [, id, chapter = "", key = ""] = new URLSearchParams(location.search).get("assignment")?.match(ITEM) ?? [];
  return id ? { id, chapter, key } : null;
}

/**
 * Load the sign-ins for a page that hands in. Without storage, no page knows who has confirmed on another, so each asks.
 * That's rare, and the browser's own dialog saves all lessons from loading ours.
 * @param {string} [id] the class, if the page belongs to one
 */
export async function loadStudent(id = namedItem()?.id) {
  await loadSignIns();
  if (isListStored() || classesAs("student").length) return;
  const student = await whoCanReturn("student", id);
  if (!student || !confirm(t("hand_in.no_storage", { name: student.name }))) return;
  for (const signIn of signIns())
    if (isSameName(signIn.name, student.name) && !tokenFor(signIn.id, "student"))
      updateSignIn(signIn, { isCurrent: true });
}

/** Hand in what's solved on this page. If it's assigned, link to the other items. @param {AssignmentView} view */
export async function openAssignment(view) {
  if (engine) return;
  await loadStudent();
  const classes = await joinedClasses();
  const expected = classes.length ? undefined : await whoCanReturn("student");
  if (expected) expectStudent(expected.name);
  const page = new PageAssignment(view, classes, expected);
  useAssignment(page);
  page.show();
  void handInWaiting();
}

class PageAssignment {
  /**
   * @param {AssignmentView} view @param {JoinedClass[]} classes
   * @param {{ id: string, name: string }} [expected] who has to confirm first
   */
  constructor(view, classes, expected) {
    this.expected = expected;
    this.classes = classes;
    this.view = view;
  }

  /** The assigned items that this page shows now. The lab changes its address without loading again. */
  get items() {
    const named = namedItem();
    const paths = [currentPath(), currentPath() + location.hash];
    return assignedItems(this.classes).filter(
      ({ joined, chapter, key, path }) =>
        paths.includes(path) || (joined.id === named?.id && chapter === named.chapter && key === named.key),
    );
  }

  get isAssigned() {
    return this.items.length > 0 || namedItem() !== null;
  }

  show() {
    this.view.hide();
    if (this.expected && !this.classes.length) return this.view.showReturn(this.expected);
    const named = namedItem();
    const [item] = this.items;
    const id = named?.id ?? item?.joined.id;
    if (!id) return;
    this.view.showClass(id, named !== null);
    this.showResult(item?.result);
    if (!this.classes.some((joined) => joined.id === id)) toast(t("assignment.join_first"));
  }

  /** @param {ItemResult | null | undefined} result */
  showResult(result) {
    this.view.showStatus(resultText(result), Boolean(result) && result?.word !== "not_passing");
  }

  /** @param {Record<string, unknown>} proof */
  async handIn(proof) {
    // Someone may have joined in another tab.
    await loadStudent();
    const tokens = classesAs("student").map(({ token }) => token);
    if (tokens.join() !== this.classes.map(({ token }) => token).join()) {
      this.classes = await joinedClasses();
      this.show();
    }
    if (this.expected && !this.classes.length) toast(t("hand_in.confirm_first", { name: this.expected.name }));

    const [, kind, name] = currentPath().match(SITE_ITEM) ?? [];
    if (kind) await this.handInEverywhere(`${kind}-${name}`, proof);
    else await this.handInAssigned(proof);
  }

  /**
   * Send a solution to all of the student's classes, and store it for those they join later.
   *  @param {string} key  @param {object} proof
   */
  async handInEverywhere(key, proof) {
    const [first] = this.classes;
    const name = first ? (first.sheet?.name ?? readStored(LAST_NAME) ?? first.id) : "";
    /** @type {SavedSolution} */
    const solution = { key, proof, name, likelyName: readStored(LAST_NAME), sentTo: [] };
    keepSolution(solution);
    const sending = this.classes.map(async (joined) => {
      const error = await this.send(joined, "", key, proof);
      // After an error, the page of the assignments tries again.
      if (error) return;
      solution.sentTo.push(ending(joined.token));
      keepSolution(solution);
    });
    await Promise.all(sending);
  }

  /** @param {object} proof */
  async handInAssigned(proof) {
    /** @type {{ joined: JoinedClass, chapter: string, key: string }[]} */
    const targets = this.items;
    const named = namedItem();
    // The server says why it doesn't count.
    if (named && !targets.length) targets.push({ ...named, joined: { ...studentRequests(named.id), sheet: null } });
    await Promise.all(targets.map(({ joined, chapter, key }) => this.send(joined, chapter, key, proof)));
  }

  /**
   * Hand in a proof to one class, and show the outcome. Return the refusal, if there is one.
   * @param {JoinedClass} joined @param {string} chapter @param {string} key @param {object} proof
   */
  async send({ id, token, sheet }, chapter, key, proof) {
    const onDelay = () => {
      this.view.showStatus(t("hand_in.sending"));
      toast(t("hand_in.delayed"));
    };
    const { receipt, result, error } = await handIn(`${id}/${chapter}/${key}`, proof, token, onDelay);
    if (error) {
      this.view.showStatus(t("hand_in.refused"));
      toast(error.sentence);
    } else if (receipt && result) {
      this.showResult(result);
      const facts = { result: resultText(result), name: sheet?.name ?? "" };
      toast(t(sheet ? "hand_in.received_for" : "hand_in.received", facts));
    }
    return error;
  }
}
