import assert from "node:assert/strict";
import test from "node:test";
import { shortcutKey } from "../../../static/js/lib/keyboard.js";

test("a shortcut works with Caps Lock, and with any keyboard layout", () => {
  for (const [layout, key, code, shiftKey, expected] of [
    ["Caps Lock", "C", "KeyC", false, "c"],
    ["Russian", "ц", "KeyW", false, "w"],
    ["Russian with Caps Lock", "К", "KeyR", false, "r"],
    ["Russian", "Ю", "Period", true, ">"],
    ["Hindi", "\u0941", "KeyG", false, "g"],
    ["French", "w", "KeyZ", false, "w"],
    ["French", "é", "Digit2", false, "é"],
    ["any", "PageDown", "PageDown", false, "PageDown"],
  ])
    assert.equal(shortcutKey({ key, code, shiftKey }), expected, layout);
});
