/**
 * Histories in links and files. A link has the whole text in its fragment, so nothing is stored on a server.
 *
 * @typedef {{ text: string | null, initial: string, number: number, guessFirst: boolean }} Link number: the index of
 *   the history on screen
 */
import { fromBase64, toBase64 } from "../lib/base64.js";
import { FileError, readText } from "../lib/files.js";
import { t } from "../lib/words.js";

// The same limit as in webapp/histories/endpoints.py.
const BYTES_MAX = 10_000_000;
// Browsers refuse the link of a longer text, and take seconds to show it in a field.
const EDITABLE_MAX = 1_000_000;
// Longer texts are compressed.
const PLAIN_MAX = 400;

/** Return a link's fragment, without the "#". @param {Link & { text: string }} link */
export async function writeLink({ text, initial, number, guessFirst }) {
  const fields = new URLSearchParams();
  if (guessFirst) fields.set("guess", "1");
  if (number) fields.set("number", String(number + 1));
  if (initial) fields.set("initial", initial);
  if (text.length <= PLAIN_MAX) {
    fields.set("text", text);
  } else {
    const stream = new Blob([text]).stream().pipeThrough(new CompressionStream("gzip"));
    const packed = await new Response(stream).arrayBuffer();
    fields.set("gzip", toBase64(new Uint8Array(packed)));
  }
  return fields.toString();
}

/**
 * Read a fragment. Throw an error if it's damaged, or its text is too long.
 * @param {string} fragment
 * @returns {Promise<Link>}
 */
export async function readLink(fragment) {
  const fields = new URLSearchParams(fragment);
  const base64 = fields.get("gzip");
  const text = base64 ? await readFile(new Blob([fromBase64(base64)])) : fields.get("text");
  if (text && isLong(text)) throw new RangeError("too long for a link");
  return {
    text,
    initial: fields.get("initial") ?? "",
    number: Number(fields.get("number") ?? 1) - 1,
    guessFirst: fields.get("guess") === "1",
  };
}

/** Return true if a text can be checked, but is too long for a link or a field. @param {string} text */
export const isLong = (text) => text.length > EDITABLE_MAX;

/** Throw a FileError if the checker doesn't take this many bytes. @param {number} size */
export function checkSize(size) {
  if (size > BYTES_MAX) throw new FileError(t("history.too_large", { megabytes: BYTES_MAX / 1_000_000 }));
}

/**
 * Return a file's text, also if it's compressed with gzip. Throw a FileError if it can't be used.
 * @param {Blob & { name?: string }} file a link's content has no name
 */
export async function readFile(file) {
  const { name = "" } = file;
  const chunks = [];
  let size = 0;
  try {
    const reader = (await unpacked(file)).getReader();
    for (let read = await reader.read(); !read.done; read = await reader.read()) {
      size += read.value.length;
      checkSize(size);
      chunks.push(read.value);
    }
  } catch (error) {
    throw error instanceof FileError ? error : new FileError(t("history.damaged", { name }));
  }
  return readText(new File(chunks, name));
}

/** @param {Blob} file */
async function unpacked(file) {
  const [first, second] = new Uint8Array(await file.slice(0, 2).arrayBuffer());
  const isGzip = first === 0x1f && second === 0x8b;
  return isGzip ? file.stream().pipeThrough(new DecompressionStream("gzip")) : file.stream();
}
