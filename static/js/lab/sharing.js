/**
 * Code in files and links. A link has the code and its run in the fragment, so neither gets to a server.
 * `quorumscope lab` writes the same formats.
 */
import { readFile, readLink, writeLink } from "../histories/link.js";
import { readRecording } from "./answers.js";

const SOURCE_MAX = 100_000;
const HEADER = "# Exercise: ";

/** Return a file whose first line names the exercise. @param {string} exercise @param {string} source */
export function fileOf(exercise, source) {
  const code = source.startsWith(HEADER) ? source.replace(/.*\n?/, "") : source;
  return new Blob([`${HEADER}${exercise}\n${code}`], { type: "text/x-python" });
}

/** Return the code in a file. Throw an error if it's too long, or isn't text. @param {Blob} file */
export async function sourceIn(file) {
  return checked(await readFile(file));
}

/**
 * Return a link's fragment, without the "#". Throw an error if no one could open it.
 * @param {string} source @param {unknown} recording
 */
export async function pack(source, recording) {
  const text = JSON.stringify({ source, recording });
  const fragment = await writeLink({ text, initial: "", number: 0, guessFirst: false });
  await unpack(fragment);
  return fragment;
}

/** Return a link's content, or null if it has none. Throw an error if it's damaged or too long. @param {string} fragment */
export async function unpack(fragment) {
  const { text } = await readLink(fragment);
  if (text === null) return null;
  const { source, recording = null } = JSON.parse(text);
  return { source: checked(source), recording: recording === null ? null : readRecording(recording) };
}

/** @param {unknown} source */
function checked(source) {
  if (typeof source !== "string" || source.length > SOURCE_MAX || source.includes("\0"))
    throw new RangeError("not code");
  return source;
}
