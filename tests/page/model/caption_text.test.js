/** A caption as plain text, which is what screen readers get. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { captionOfBoth, captionText } from "../../../static/js/model/caption.js";
import { caption } from "../../../static/js/model/caption_parts.js";
import { useDocument } from "../../support/page/runs.js";

useDocument();

test("each sentence about two clusters has exactly one period", () => {
  const [first, second] = ["Ada reads apple", "Ada reads plum"].map((headline) => caption(headline));
  assert.equal(captionText(captionOfBoth(first, second, ["1", "2"])), "1 · Ada reads apple. 2 · Ada reads plum.");
});
