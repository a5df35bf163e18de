/**
 * Compare what's drawn or said with the recording next to a test. `TEST_RECORD=1` renews that.
 *
 * Whole drawings would take megabytes. So a recording has their words, and a checksum for the rest. A test that passes
 * keeps everything in a cache, so that a later failure can name the element and the attribute that has changed.
 */
import assert from "node:assert/strict";
import { existsSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import { crc32 } from "node:zlib";
import { forgetStyles } from "./runs.js";

const CACHE = join(import.meta.dirname, "../../../node_modules/.cache/recorded");
const WORDS_MAX = 120;
/** A missing number or word, a text's placeholder, or a negative size. A set of one fruit is in braces, too. */
const GAP =
  /NaN|undefined|\bnull\b|Infinity|\[object|\{(?!apple|plum|mango|pear|fig|kiwi)[a-z_]+\}| (width|height|r)="-/;
/** How much of a difference a failure shows. */
const SHOWN = { sections: 3, lines: 6 };

export class Recording {
  /** @param {string} testFile its path @param {string} name */
  constructor(testFile, name) {
    const path = join(basename(testFile, ".test.js"), `${name.toLowerCase().replace(/\W+/g, "-")}.txt`);
    this.file = join(dirname(testFile), "recorded", path);
    this.cache = join(CACHE, path);
    /** The lines of the file. @type {string[]} */
    this.short = [];
    /** The same with all details. @type {string[]} */
    this.full = [];
    /** The last words of each part. @type {Map<string, string>} */
    this.words = new Map();
    /** The sentences so far, without their names and numbers. @type {Set<string>} */
    this.patterns = new Set();
    forgetStyles();
  }

  /** Begin a section. @param {string} heading */
  begin(heading) {
    for (const lines of [this.short, this.full]) lines.push(`# ${heading}`);
  }

  /** Add the parts of a drawing. Empty ones are left out. @param {Record<string, Element[]>} parts by name */
  addDrawing(parts) {
    const others = [];
    for (const [name, elements] of Object.entries(parts)) {
      const texts = [];
      const lines = elements.flatMap((element) => outlineOf(element, texts));
      if (!lines.length) continue;
      this.full.push(...lines.map((line) => `${name}: ${line}`));
      const summary = `${name} ${checksumOf(lines)}`;
      const words = texts.join(" ").slice(0, WORDS_MAX).trim();
      if (words && words !== this.words.get(name)) this.short.push(`${summary}: ${words}`);
      else others.push(summary);
      this.words.set(name, words);
    }
    if (others.length) this.short.push(others.join(", "));
  }

  /** Add texts. The file only spells out the first sentence of each kind. @param {string} name @param {string[]} texts */
  addTexts(name, texts) {
    this.full.push(...texts.map((text) => `${name}: ${text}`));
    this.short.push(`${name} ${checksumOf(texts)}`);
    for (const sentence of texts.flatMap((text) => text.split(/(?<=[.?]) (?=\w)| \| /))) {
      const pattern = sentence.replace(NAMES_AND_NUMBERS, "_").replace(/_([ ,=/]|and|_)*/g, "_");
      if (sentence && !this.patterns.has(pattern)) this.short.push(`  ${sentence}`);
      this.patterns.add(pattern);
    }
  }

  /** Fail if anything differs from the file, and say what. A gap is never right, so it can't be recorded. */
  check() {
    assert.deepEqual(this.full.filter((line) => GAP.test(line)).slice(0, SHOWN.lines), []);
    const [short, full] = [this.short, this.full].map((lines) => `${lines.join("\n")}\n`);
    if (process.env.TEST_RECORD) write(this.file, short);
    const recorded = readFileSync(this.file, "utf8").replaceAll("\r", "");
    const cached = existsSync(this.cache) ? readFileSync(this.cache, "utf8") : "";
    // Its first line says which recording it belongs to.
    const stamp = `${crc32(recorded)}\n`;
    if (short === recorded) return cached.startsWith(stamp) || write(this.cache, stamp + full);

    const details = cached.startsWith(stamp)
      ? differences(cached.slice(stamp.length), full)
      : `${differences(recorded, short)}\nTo see each element that differs, let this test pass once without your change.`;
    assert.fail(`This differs from ${this.file}:\n${details}\nIf that's intended, run this test with TEST_RECORD=1.`);
  }
}

const NAMES_AND_NUMBERS =
  /\b(Ada|Ben|Cleo|Dev|[A-Dxy]|apple|plum|mango|pear|fig|kiwi|Virginia|Frankfurt|Tokyo)\b|[a-z]*[=#]?\d+(\.\d+)?/g;

/** @param {string} file @param {string} text */
function write(file, text) {
  mkdirSync(dirname(file), { recursive: true });
  writeFileSync(file, text);
}

/** @param {string[]} lines */
const checksumOf = (lines) => (crc32(lines.join("\n")) & 0xffff).toString(16).padStart(4, "0");

/**
 * Return a line for an element, and for each one inside it. Bare groups have none.
 * @param {Element} element @param {string[]} [texts] gets its words
 * @param {string} [owner] the node, client, or message that it belongs to
 */
export function outlineOf(element, texts = [], owner = "", lines = []) {
  const attributes = [];
  for (const name of element.getAttributeNames()) {
    const value = element.getAttribute(name);
    if (OWNERS.has(name)) owner = `${value} `;
    attributes.push(`${name}="${value}"`);
  }
  const tag = [element.localName, ...attributes.sort()].join(" ").replace(/\d+\.\d{3,}(e-\d+)?|\d+e-\d+/g, rounded);
  // Each drawing of a process numbers its patterns.
  if (tag !== "g") lines.push(`${owner}<${tag.replace(/(hatch|st-down)-\d+/g, "$1").replace(/-0\b(?!\.)/g, "0")}>`);
  for (let child = element.firstChild; child; child = child.nextSibling) {
    if (child.nodeType === child.ELEMENT_NODE) outlineOf(child, texts, owner, lines);
    const text = child.nodeType === child.TEXT_NODE && child.data.trim();
    if (!text) continue;
    texts.push(text);
    lines.push(`${owner}“${text}”`);
  }
  return lines;
}

const OWNERS = new Set(["data-node", "data-client", "data-message", "data-flight", "data-op"]);

/** The last digits of a sine may differ between machines. @param {string} number */
const rounded = (number) => String(Math.round(Number(number) * 100 + 1e-6) / 100);

/** Return the lines that went and came in the first sections that differ. @param {string} before @param {string} after */
function differences(before, after) {
  const [old, now] = [before, after].map(sectionsOf);
  const changed = [...new Set([...now.keys(), ...old.keys()])].filter((key) => `${old.get(key)}` !== `${now.get(key)}`);
  const onlyIn = (lines = [], others = [], sign = "") =>
    lines
      .filter((line) => !others.includes(line))
      .slice(0, SHOWN.lines)
      .map((line) => `${sign} ${line}`);
  const shown = changed.slice(0, SHOWN.sections).flatMap((key) => {
    const lines = [...onlyIn(old.get(key), now.get(key), "-"), ...onlyIn(now.get(key), old.get(key), "+")];
    return [`# ${key}`, ...(lines.length ? lines : ["It has the same lines, but in another order or number."])];
  });
  return [...shown, `Sections that differ: ${changed.length} of ${now.size}.`].join("\n");
}

/** Return the lines of each section, by its heading. @param {string} text */
function sectionsOf(text) {
  const sections = text.split(/^# /m).slice(1);
  return new Map(
    sections.map((section) => section.trimEnd().split("\n")).map(([heading, ...lines]) => [heading, lines]),
  );
}
