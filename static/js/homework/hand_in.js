/**
 * Hand in homework. A proof waits in this browser until the server has answered, so a restart or a reload loses none.
 *
 * @typedef {{ word: string, points: number, is_late: boolean, receipt: string, at_ms: number }} Result
 * @typedef {{ receipt?: string | null, result?: Result, error?: { sentence: string } }} Answer
 */
import { tokenFor } from "../classroom/access_tokens.js";
import { ask } from "../classroom/documents.js";
import { useAssignment } from "../lib/assignment.js";
import { createElement, setText, toast } from "../lib/dom.js";
import { fetchFrom, withCurrentLanguage } from "../lib/http.js";
import { readList, writeStored } from "../lib/storage.js";
import { t } from "../lib/words.js";

const WAITING = "quorumscope.hand-ins";
const RETRY_MS = 2000;
/** An item of homework in an address: its class, its homework, and its place. */
const ITEM = /^([\w-]{1,32})\/(h\d+)\/(\d+)$/;

/** @param {string} id the class */
export const studentToken = (id) => tokenFor(id, ["student"])?.token ?? "";

/** Return the address of a page that's open for an item. @param {string} path @param {string} item */
export function addressFor(path, item) {
  const url = new URL(withCurrentLanguage(path));
  url.searchParams.set("homework", item);
  return url.href;
}

/** @param {Result} result */
export function resultText({ word, is_late }) {
  if (is_late && word === "open") return t("hand_in.overdue");
  const text = t(`hand_in.result.${word}`);
  return is_late ? t("hand_in.late", { result: text }) : text;
}

/**
 * Send a proof until the server answers it. It keeps its author's token, because a computer can be shared.
 * @param {string} item @param {object} proof @param {string} token @param {() => void} onDelay
 * @returns {Promise<Answer>}
 */
export async function handIn(item, proof, token, onDelay) {
  const entry = JSON.stringify([item, proof, token]);
  keep(entry);
  const [, id = "", homework, place] = item.match(ITEM) ?? [];
  for (;;) {
    const answer = await fetchFrom(`classes/${id}/homework/${homework}/${place}`, {
      method: "POST",
      headers: { Authorization: `Bearer ${token}`, "Content-Type": "application/json", Accept: "application/json" },
      body: JSON.stringify({ proof }),
    })
      .then((response) => (response.status >= 500 || response.status === 429 ? null : response.json()))
      .catch(() => null);
    if (answer && answer.error?.code !== "moved") {
      writeStored(WAITING, JSON.stringify(readList(WAITING).filter((other) => other !== entry)));
      return answer;
    }
    onDelay();
    await new Promise((done) => setTimeout(done, RETRY_MS));
  }
}

/** Send what earlier pages couldn't, in order. @param {() => void} onDelay */
export async function handInWaiting(onDelay) {
  for (const entry of readList(WAITING)) {
    const [item, proof, token] = JSON.parse(entry);
    const { error } = await handIn(item, proof, token, onDelay);
    if (error) toast(error.sentence);
  }
}

/** If the address names an item of homework, open it as the page's assignment, and link back to it from the header. */
export async function openAssignment() {
  const [item, id = "", homework, place] = new URLSearchParams(location.search).get("homework")?.match(ITEM) ?? [];
  if (!item) return;
  const link = createElement("a", "button homework-link");
  const status = createElement("span");
  link.href = withCurrentLanguage(`class/${id}/homework`);
  link.append(t("hand_in.back"), status);
  document.querySelector(".bar-items")?.prepend(link);
  const token = studentToken(id);
  const sheet = await ask(`classes/${id}/homework`, token);
  const own = sheet.homework?.find((/** @type {{ id: string }} */ one) => one.id === homework);
  if (sheet.error) toast(sheet.error.sentence);
  const showResult = (/** @type {Result | undefined} */ result) => result && setText(status, resultText(result));
  const onDelay = () => {
    setText(status, t("hand_in.sending"));
    toast(t("hand_in.delayed"));
  };
  showResult(own?.items[Number(place)]?.result);
  const hidesSolutions = own?.hides_solutions ?? true;
  document.body.dataset.homework = item;
  // In order, because watching a solution before solving it is another result than the other way around.
  let last = handInWaiting(onDelay);
  const send = async (/** @type {object} */ proof) => {
    const { receipt, result, error } = await handIn(item, proof, token, onDelay);
    showResult(result);
    if (error) setText(status, t("hand_in.refused"));
    if (error) toast(error.sentence);
    else if (result && receipt === result.receipt && result.word !== "wrong")
      toast(t("hand_in.received", { result: resultText(result) }));
  };
  useAssignment({
    hidesSolutions,
    leave: () => link.click(),
    handIn(proof) {
      keep(JSON.stringify([item, proof, token]));
      last = last.then(() => send(proof));
      return last;
    },
  });
}

/** @param {string} entry */
function keep(entry) {
  writeStored(WAITING, JSON.stringify([...new Set([...readList(WAITING), entry])]));
}
