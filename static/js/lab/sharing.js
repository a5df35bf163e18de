/**
 * Code in files and links. A link has the code, its run, and a teacher's exercise in the fragment, so none of them gets
 * to a server. `quorumscope lab` writes the same formats.
 *
 * @import { Chart, LabRecording } from "./answers.js"
 * @typedef {{ source: string, charts: Chart[], recording: LabRecording | null }} Work code, and the run that it had
 */
import { readLink, writeLink } from "../histories/link.js";
import { FileError, readText } from "../lib/files.js";
import { t } from "../lib/words.js";
import { readCharts, readRecording, readSource, SOURCE_MAX } from "./answers.js";

const HEADER = "# Exercise: ";

/** Return a file whose first line names the exercise, if it has a name. @param {string} name @param {string} source */
export function fileOf(name, source) {
  const code = source.startsWith(HEADER) ? source.replace(/.*\n?/, "") : source;
  return new Blob([name && `${HEADER}${name}\n`, code], { type: "text/x-python" });
}

/** Return the code in a file, or throw a FileError that says why it has none. @param {File} file */
export async function sourceIn(file) {
  const { name } = file;
  const tooLong = new FileError(t("exercise.file_too_long", { name }));
  // A character has at most four bytes.
  if (file.size > 4 * SOURCE_MAX) throw tooLong;
  const source = (await readText(file)).replace(/\r\n?/g, "\n");
  if (source.length > SOURCE_MAX) throw tooLong;
  return source;
}

/**
 * Return a link's fragment, with the "#". Throw an error if no one could open it.
 * @param {string} file a teacher's exercise, or "" @param {Work | null} work
 */
export async function pack(file, work) {
  const text = JSON.stringify({ exercise: file || undefined, ...work });
  const fragment = `#${await writeLink({ text, initial: "", number: 0, guessFirst: false })}`;
  // This throws if the link is too long to open.
  await unpack(fragment);
  return fragment;
}

/**
 * Return a link's content. Throw an error if it's damaged or too long.
 * @param {string} fragment @returns {Promise<{ file: string, work: Work | null }>}
 */
export async function unpack(fragment) {
  const { text } = await readLink(fragment.slice(1));
  if (text === null) return { file: "", work: null };
  const { exercise, source, charts, recording } = JSON.parse(text);
  const file = readSource(exercise ?? "");
  if (file && source === undefined) return { file, work: null };
  const run = { charts: readCharts(charts ?? []), recording: recording ? readRecording(recording) : null };
  return { file, work: { source: readSource(source), ...run } };
}
