/** The one place where a user's file becomes text. webapp/text_files.py does the same in Python. */
import { t } from "./words.js";

/** A file can't be used. The message is for the user: it names the file, the cause, and what to do. */
export class FileError extends Error {}

/**
 * Return the text of a file in UTF-8, without a byte order mark. Throw a FileError for any other file.
 * @param {File} file
 */
export async function readText(file) {
  const { name } = file;
  const bytes = await file.arrayBuffer().catch(() => {
    throw new FileError(t("file.unreadable", { name }));
  });
  try {
    return new TextDecoder("utf-8", { fatal: true }).decode(bytes);
  } catch {
    throw new FileError(t("file.not_utf8", { name }));
  }
}
