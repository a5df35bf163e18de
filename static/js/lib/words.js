/**
 * The browser's message catalog. The server sends codes and numbers, and this turns them into text.
 *
 * webapp/i18n/catalog.py does the same in Python. Both run the cases in tests/support/data/notes.json.
 */
/** @type {Record<string, string>} */
let catalog = {};
/** The first parts of the codes. A page only gets those that it needs. @type {Set<string | undefined>} */
let topics = new Set();
let plurals = new Intl.PluralRules("en");
/** The translations of the words in our examples. @type {Map<string, string>} */
let samples = new Map();
/** Chinese has no space between two characters or next to its punctuation. */
const NEEDLESS_SPACE = /(?<=[\u4e00-\u9fff]) (?=[\u4e00-\u9fff])|(?<=[、。！），：；？]) | (?=[、。！（，：；？])/g;
const RIGHT_TO_LEFT = /[\u0590-\u08ff\ufb1d-\ufdff\ufe70-\ufefc\u{10800}-\u{10fff}\u{1e800}-\u{1efff}]/u;

/** @param {Record<string, string>} words @param {string} [language] default: the page's language */
export function useWords(words, language = document.documentElement.lang) {
  catalog = words;
  topics = new Set(Object.keys(words).map((code) => code.split(".")[0]));
  plurals = new Intl.PluralRules(language);
  const codes = Object.keys(words).filter((code) => code.startsWith("sample.") && code !== `sample.${words[code]}`);
  samples = new Map(codes.map((code) => [code.replace("sample.", ""), t(code)]));
}

/** @param {Record<string, string>} words */
export function addWords(words) {
  Object.assign(catalog, words);
  for (const code of Object.keys(words)) topics.add(code.split(".")[0]);
}

/** @typedef {Record<string, string | number>} Facts */

/**
 * Return the text for a code. With a count, as an argument or a fact, prefer the matching plural form: `code.zero` for
 * none, otherwise the language's own form, such as `code.one` or `code.few`. Before that, prefer the variant for the
 * value of a fact, `code.name=value`.
 * @param {string} code
 * @param {Facts} [facts]
 * @param {number} [count]
 */
export function t(code, facts = {}, count) {
  /** @type {Facts} */
  let values = count === undefined ? facts : { count, ...facts };
  const sentence = pluralForm(variantOf(code, facts), count ?? facts.count);
  // As a string, this prefix would make every page load all texts that have it.
  const isKeyNextToValues = "key" in facts && (/^check\./.test(code) || sentence.includes("{key} ="));
  if (isKeyNextToValues) values = { ...values, key: keyName(facts.key) };
  if (!sentence.includes("{")) return sentence;
  return sentence.replace(/\{(\w+)\}/g, (_, name) => factText(name, values[name])).replace(NEEDLESS_SPACE, "");
}

/** Return the code of the variant for the value of a fact, or else the code. @param {string} code @param {Facts} facts */
export function variantOf(code, facts) {
  const variants = Object.entries(facts).map(([name, value]) => `${code}.${name}=${value}`);
  return variants.find((variant) => variant in catalog) ?? code;
}

/** Join sentences. Anything that isn't a text is left out. @param {readonly unknown[]} sentences */
export const joinSentences = (sentences) =>
  sentences
    .filter((sentence) => sentence && typeof sentence === "string")
    .join(" ")
    .replace(NEEDLESS_SPACE, "");

/** Give a text the period of its language. @param {string} text */
export const withPeriod = (text) => t("language.sentence", { text });

/**
 * Return a value, key, or place from our examples in the reader's language: "plum", "+plum", "{apple, plum}", or
 * "200 eggs". Any other text stays as it is. The run keeps the English word, so it's the same in every language.
 * @param {string} text
 */
export const sampleText = (text) => replaced(text, samples);

/** Return the word that the run has for one that the reader typed. @param {string} text */
export const sampleFor = (text) => replaced(text, new Map([...samples].map(([english, own]) => [own, english])));

/** Show values as they are. On some pages, the reader also sees them in code. */
export const keepSamples = () => samples.clear();

/** Replace each item in a value that has an entry. @param {string} text @param {Map<string, string>} words with # for a number */
function replaced(text, words) {
  if (!words.size) return text;
  const wordFor = (/** @type {string} */ item) => {
    const number = item.match(/\d+/)?.[0] ?? "#";
    const word = words.get(item.replace(number, "#"));
    return word?.replace("#", number) ?? item;
  };
  // Items are separated by braces, commas, slashes, and the signs before them.
  const parts = text.split(/([{}]|, | \/ |(?<![^ {])[+-])/);
  return parts.map(wordFor).join("");
}

/**
 * Name a key next to values. A number would look like one of them, so 8 is "key 8".
 * @param {string | number} key
 * @returns {string}
 */
export const keyName = (key) => (/^-?\d+$/.test(String(key)) ? t("value.key", { key }) : sampleText(String(key)));

/** Return true if the catalog has a text. A protocol doesn't have to name everything. @param {string} code */
export const hasText = (code) => code in catalog;

/** Turn an identifier into words: "update_ack" becomes "update ack". @param {string} name */
export const readable = (name) => name.replaceAll("_", " ");

/** Return the text for a code, or else a name as words. @param {string} code @param {string} name */
export const textOr = (code, name) => (hasText(code) ? t(code) : readable(name));

/** @param {string} text */
export const capitalized = (text) => text.charAt(0).toUpperCase() + text.slice(1);

/** @param {string} code @param {string | number | undefined} count */
function pluralForm(code, count) {
  if (!(code in catalog || topics.has(code.split(".")[0]))) console.error(new Error(`Missing text: ${code}`));
  const usual = catalog[code] ?? code;
  if (typeof count !== "number") return usual;
  // A sentence for exactly one can say something else, even in a language without plurals.
  const special = catalog[`${code}.${["zero", "one"][count]}`];
  const category = plurals.select(count);
  return special ?? catalog[`${code}.${category === "zero" ? "zero_form" : category}`] ?? usual;
}

/** Return the name on a client's card: A is Ada. @param {string} id */
export const clientName = (id) => textOr(`name.${id}`, id);

/** The facts of a sentence that can have the IDs of clients. */
const ABOUT_CLIENTS = ["client", "actor", "source", "target", "groups", "reader", "writer", "other", "last"];

/** Return a sentence's facts with the names that clients have on the stage. @param {Facts} facts */
export function withClientNames(facts) {
  const withNames = { ...facts };
  for (const name of ABOUT_CLIENTS)
    if (name in facts) withNames[name] = String(facts[name]).replace(/\b[A-Z]\b/g, clientName);
  return withNames;
}

/** Return the sentence for a note of the engine's log. @param {{ code: string, facts: Facts }} note */
export function noteText({ code, facts }) {
  const values = withClientNames(facts);
  if (typeof facts.code === "string") values.reason = textOr(`reason.${facts.code}`, facts.code);
  if (typeof facts.type === "string") values.type = textOr(`message.${facts.type}`, facts.type);
  if (typeof facts.latency === "string") values.latency = textOr(`setting.latency.is_${facts.latency}`, facts.latency);
  // Siblings that are all tombstones have one variant, however many there are.
  if (/^∅(, ∅)+$/.test(String(facts.values))) values.values = "∅, ∅";
  if (code === "setting") Object.assign(values, setting(facts));
  if (!hasText(`note.${code}`)) return plainNote(code, facts);

  const counted = facts.acks ?? facts.records ?? facts.count ?? facts.needed;
  const count = typeof counted === "number" ? counted : undefined;
  const placeholders = pluralForm(variantOf(`note.${code}`, values), count).match(/(?<=\{)\w+(?=\})/g) ?? [];
  const hasFacts = placeholders.every((name) => name in values || (name === "count" && count !== undefined));
  return hasFacts ? t(`note.${code}`, values, count) : plainNote(code, facts);
}

/**
 * Make a sentence for a note that has none: "Tail commits: node n5, key x."
 * @param {string} code
 * @param {Facts} facts
 */
function plainNote(code, facts) {
  const details = Object.entries(facts).map(
    ([name, value]) => `${readable(name.replace(/_us$/, ""))} ${factText(name, value)}`,
  );
  const title = capitalized(readable(code));
  return `${[title, details.join(", ")].filter(Boolean).join(": ")}.`;
}

/** Return a setting's name and its current value. @param {Facts} facts @returns {Facts} */
function setting({ name, value }) {
  const valueName = catalog[`setting.${name}.is_${value}`] ?? catalog[`settings.${value}`];
  return { name: textOr(`setting.${name}`, String(name)), value: valueName ?? factText(String(name), value) };
}

/** Format virtual time in milliseconds, with two decimal places below 10 ms. @param {number} us */
export function milliseconds(us) {
  const ms = us / 1000;
  if (ms < 10) return ms.toFixed(2);
  return ms.toFixed(ms < 1000 ? 1 : 0);
}

/** Format a run's time for its clock: "2.50 ms", or "11 days + 2.50 ms". @param {number} at_us @param {number} skipped_us */
export const clockText = (at_us, skipped_us) =>
  t(skipped_us ? "time.now_skipped" : "time.now", { ms: milliseconds(at_us), skipped_us });

/** Return what replaces a placeholder. @param {string} name @param {string | number | undefined} value */
function factText(name, value) {
  if (value === undefined) return `{${name}}`;
  if (typeof value === "number") return name.endsWith("_us") ? duration(value) : String(value);
  // A student can be called Virginia.
  return name === "name" || name === "who" ? isolated(String(value)) : dataText(String(value));
}

export const DAY_US = 86_400_000_000;

/** Format a span of time: "2.5 ms", "60 s", "3 hours", or "10 days". @param {number} us @returns {string} */
export function duration(us) {
  const hours = Number(((24 * us) / DAY_US).toPrecision(3));
  if (Math.abs(us) < 1_000_000) return `${Number((us / 1000).toPrecision(3))} ms`;
  if (hours < 1) return `${Number((us / 1_000_000).toPrecision(3))} s`;
  return hours < 24 ? t("value.hours", {}, hours) : t("value.days", {}, Number((hours / 24).toPrecision(3)));
}

/** Keep Hebrew or Arabic text from changing the order of the words and numbers around it. @param {string} text */
export const isolated = (text) =>
  RIGHT_TO_LEFT.test(text) && !text.startsWith("\u2068") ? `\u2068${text}\u2069` : text;

/** Return a value or a key for use within a text. @param {string} text */
export const dataText = (text) => isolated(sampleText(text));

/**
 * Join names, as in "a, b, and c". An `Intl.ListFormat` would delay the first picture by 50 ms.
 * @param {readonly string[]} names
 * @param {(name: string) => string} [toText] for people, use `isolated`, which translates nothing
 */
export function listed(names, toText = dataText) {
  const others = names.map(toText);
  const last = others.pop() ?? "";
  if (!others.length) return last;
  const and = t(names.length === 2 ? "language.and" : "language.last_and");
  return (others.join(t("language.comma")) + and + last).replace(NEEDLESS_SPACE, "");
}
