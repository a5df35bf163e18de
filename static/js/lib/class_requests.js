/**
 * HTTP requests about a class, and how its pages write dates.
 *
 * @import { Fetched } from "./http.js"
 * @import { SignIn } from "./sign_ins.js"
 * @import * as Wire from "../wire.js"
 * @import { ChapterSummary, ClassCommand, ItemSummary } from "../wire.js"
 *
 * @typedef {NonNullable<Wire.AskQuestion["operation"]>} NextOperation
 * @typedef {Omit<Wire.LessonItem, "kind"> & Omit<Wire.QuestionItem, "kind"> & Omit<Wire.ChallengeItem, "kind">
 *   & Omit<Wire.ExerciseItem, "kind"> & { kind: string, operation?: NextOperation }} AnyItem
 * @typedef {{ -readonly [Field in keyof AnyItem]: AnyItem[Field] }} ChapterItem an item of any kind, while it's edited
 * @typedef {Pick<Wire.ClassChapter, "quorumscope_chapter"> & { title: string, items: ChapterItem[] }} Chapter
 */
import { download, toast } from "./dom.js";
import { fetchAnswer, fetchFrom } from "./http.js";
import { signIns, updateSignIn } from "./sign_ins.js";
import { readStored } from "./storage.js";
import { t } from "./words.js";

/**
 * One class, for the holder of an access token. An answer has an `error` if it failed. That's null without a server.
 */
export class ClassRequests {
  /** @param {string} id @param {string} token */
  constructor(id, token) {
    this.id = id;
    this.token = token;
  }

  /**
   * @template {string} [Path=""] @template {string} [Method="GET"]
   * @param {Path} [path] below the class's own @param {Method} [method] @param {unknown} [body]
   * @returns {Promise<Fetched<Path extends "" ? `${Method} classes/id` : `${Method} classes/id/${Path}`>>}
   */
  ask(path, method, body) {
    return /** @type {Promise<any>} */ (fetchAnswer(...this.request(path ?? "", method ?? "GET", body)));
  }

  /** Send a command, and show why it was refused. @param {ClassCommand} command @returns {Promise<any>} null: it was */
  async do(command) {
    const answer = await this.ask("commands", "POST", { command });
    if (!("error" in answer)) return answer;
    toast(reasonOf(answer));
    return null;
  }

  /** Save an answer as a file. @param {string} path @param {string} name */
  async save(path, name) {
    try {
      const answer = await fetchFrom(...this.request(path, "GET"));
      if (answer.ok) download(await answer.blob(), name);
      else toast(reasonOf(await answer.json()));
    } catch {
      toast(t("class.no_answer"));
    }
  }

  /** @param {string} path @param {string} method @param {unknown} [body] @returns {[string, RequestInit]} */
  request(path, method, body) {
    const headers = {
      Authorization: `Bearer ${this.token}`,
      Accept: "application/json",
      "Content-Type": "application/json",
    };
    return [
      path ? `classes/${this.id}/${path}` : `classes/${this.id}`,
      { method, headers, body: JSON.stringify(body) },
    ];
  }
}

/** @param {{ id: string, token: string }} access */
export const identify = ({ id, token }) => new ClassRequests(id, token).ask("me");

/** @param {{ id: string, token: string }} access @param {string[]} [tokens] the stubs that a sign-out would end */
export const linksOf = ({ id, token }, tokens = []) => new ClassRequests(id, token).ask("link", "POST", { tokens });

/**
 * Trade a link's token for one that only this browser has. A token that's refused stays, so that its pages say why.
 * @param {{ id: string, token: string }} access @param {() => void} [onDelay]
 */
export async function sessionFor({ id, token }, onDelay) {
  for (;;) {
    const answer = await new ClassRequests(id, token).ask("session", "POST");
    if (!mayRetry(answer, FAILURES_MAX)) return answer.token ?? token;
    onDelay?.();
    await new Promise((done) => setTimeout(done, RETRY_MS));
  }
}

/**
 * Fetch names and titles. They can change, and cookies and accounts have none. Return the tokens that work.
 * @param {(signIn: SignIn) => boolean} [isWanted]
 */
export async function updateNames(isWanted = ({ role }) => role === "student") {
  const working = new Set();
  const update = async (/** @type {SignIn} */ signIn) => {
    const identity = await identify(signIn);
    if ("error" in identity) return;
    updateSignIn(signIn, { name: identity.name, title: identity.title });
    working.add(signIn.token);
  };
  await Promise.all(signIns().filter(isWanted).map(update));
  return working;
}

/** Return the latest person who only has to confirm that they're back. @param {SignIn["role"]} role @param {string} [id] */
export async function whoCanReturn(role, id) {
  const isWanted = (/** @type {SignIn} */ signIn) =>
    !signIn.isCurrent && signIn.role === role && (id === undefined || signIn.id === id);
  const working = await updateNames(isWanted);
  return signIns().find(({ token }) => working.has(token));
}

/** The request is fine, but the server can't take it now. */
export const TEMPORARY = new Set(["moved", "not_stored", "not_on_disk", "disk_full", "busy"]);
/** The server has failed with this request, and may fail again. */
const FAILED = new Set(["internal", "took_too_long"]);
const FAILURES_MAX = 3;
const RETRY_MS = 2000;
/** The refusals of a token that won't work again. A removed student can be brought back. */
export const ENDED = new Set(["signed_out", "link_ended", "revoked", "unknown_student", "unknown_class", "bad_token"]);

/** @param {{ error?: any }} answer */
export const hasFailed = ({ error }) => FAILED.has(error?.code);

/**
 * Return true if a request is worth repeating.
 * @param {{ error?: any }} answer @param {number} failures how often it `hasFailed`. Tries during an outage don't count
 */
export function mayRetry(answer, failures) {
  const { error } = answer;
  if (error === null || error?.retry_s || TEMPORARY.has(error?.code)) return true;
  return hasFailed(answer) && failures < FAILURES_MAX;
}

/** Say why a request failed. @param {{ error?: { sentence: string } | null }} answer */
export function reasonOf({ error }) {
  return error?.sentence ?? t("class.no_answer");
}

/** Make a file name from a typed title. @param {string} title @param {string} kind */
export function fileName(title, kind) {
  return `${title.replace(/[^\p{L}\p{N}]+/gu, "-").replace(/^-|-$/g, "") || "class"}-${kind}`;
}

/** Format a date and time. @param {number} ms since 1970 */
export function moment(ms) {
  return new Date(ms).toLocaleString(document.documentElement.lang, { dateStyle: "medium", timeStyle: "short" });
}

/** Format a date without its year. @param {number} ms */
export function day(ms) {
  return new Date(ms).toLocaleDateString(document.documentElement.lang, { month: "short", day: "numeric" });
}

const WEEK_MS = 7 * 86_400_000;

/** Return the usual deadline of a new assignment. @param {number} now_ms the server's time */
export const inAWeek = (now_ms) => new Date(now_ms + WEEK_MS).setHours(23, 59, 59, 999);

/** @param {Pick<ChapterSummary, "number" | "title">} chapter */
export function chapterName({ number, title }) {
  return number ? t("class.chapter", { number, title }) : title;
}

/** The course's lab exercises take too long for a lecture, so the large button skips them. @param {ItemSummary} item */
export const isTaught = ({ kind, is_optional }) => !(kind === "exercise" && is_optional);

/** The name under which a tab stores the chapter that its teacher has left for the sandbox. */
export const DRAFT = "quorumscope.draft";

/** @returns {{ classId: string, id: string, version: number, chapter: Chapter } | null} */
export const storedDraft = () => JSON.parse(readStored(DRAFT, true) ?? "null");
