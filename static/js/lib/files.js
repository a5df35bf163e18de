/** The one place where a user's file becomes text. webapp/text_files.py does the same in Python. */
import { t } from "./words.js";

/** A file can't be used. The message is for the user: it names the file, the cause, and what to do. */
export class FileError extends Error {}

/**
 * Return the text of a file in UTF-8, without a byte order mark. Throw a FileError for an empty one, or any other.
 * @param {File} file
 */
export async function readText(file) {
  const { name } = file;
  const bytes = await file.arrayBuffer().catch(() => {
    throw new FileError(t("file.unreadable", { name }));
  });
  const text = decode(bytes);
  // UTF-16 without a byte order mark can be valid UTF-8, but every other character is then a null.
  if (text === null || text.includes("\0")) throw new FileError(t("file.not_utf8", { name }));
  if (!text.trim()) throw new FileError(t("file.empty", { name }));
  return text;
}

/** @param {ArrayBuffer} bytes @returns {string | null} null: they aren't UTF-8 */
function decode(bytes) {
  try {
    return new TextDecoder("utf-8", { fatal: true }).decode(bytes);
  } catch {
    return null;
  }
}
