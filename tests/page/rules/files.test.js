/** A user's file is read as UTF-8, or refused. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { FileError, readText } from "../../../static/js/lib/files.js";
import "../../support/page/english.js";

test("a byte order mark isn't a part of the text", async () => {
  assert.equal(await readText(new File(["\ufeffÜbung"], "lesson.html")), "Übung");
});

test("a file in another encoding is refused, with its name and the fix", async () => {
  for (const bytes of [
    Buffer.from("Übung", "latin1"),
    Buffer.from("\ufeffcake", "utf16le"),
    Buffer.from("cake", "utf16le"),
  ])
    await assert.rejects(
      readText(new File([bytes], "lesson.html")),
      (error) => error instanceof FileError && /^lesson\.html .* Save it with the encoding UTF-8/.test(error.message),
    );
});

test("a file without any text is refused", async () => {
  for (const text of ["", "\ufeff\r\n"])
    await assert.rejects(readText(new File([text], "mine.py")), /mine\.py is empty/);
});
