/**
 * The lab's editor for Python, with marks on the lines that a run has reached.
 *
 * @typedef {{ line: number, actor: string, kind: "now" | "waits" | "bad" | "blamed", note: string }} LineMark The note of
 *   a blamed line is a sentence below it. Other notes are a few words next to their line.
 */
import * as cm from "codemirror";
import { html, render } from "lit";
import { createElement } from "../lib/dom.js";
import { t } from "../lib/words.js";
import { withCode } from "./answers.js";

/** The lines to edit come after the imports and the messages. */
const FIRST_TO_EDIT = /^(class \w+(:|\((?!Message\)))|def |async def |@)/m;

/** @type {cm.StateEffectType<LineMark[]>} */
const setMarks = cm.StateEffect.define();
/** @type {cm.StateEffectType<number>} */
const foldUntil = cm.StateEffect.define();

/** A row in the editor that isn't code. */
class Aside extends cm.WidgetType {
  /** @param {string} name its class @param {(view: cm.EditorView) => unknown} template */
  constructor(name, template) {
    super();
    this.name = name;
    this.template = template;
  }

  /** @param {cm.EditorView} view */
  toDOM(view) {
    const row = createElement("div", this.name);
    render(this.template(view), row);
    return row;
  }
}

/** The marks end with the first edit, because their lines may then mean something else. */
const marks = cm.StateField.define({
  create: () => cm.Decoration.none,
  update(shown, { docChanged, effects, newDoc }) {
    const effect = effects.find((one) => one.is(setMarks));
    return effect ? decorate(effect.value, newDoc) : docChanged ? cm.Decoration.none : shown;
  },
  provide: (field) => cm.EditorView.decorations.from(field),
});

/** @param {LineMark[]} all @param {cm.Text} text */
function decorate(all, text) {
  const lines = [...new Set(all.map(({ line }) => line))].flatMap((line) => {
    const here = all.filter((mark) => mark.line === line);
    const attributes = {
      class: here.map(({ kind }) => `is-${kind}`).join(" "),
      "data-actors": [...new Set(here.map(({ actor }) => actor))].join(" ").trim(),
      "data-note": here.find(({ kind, note }) => note && kind !== "blamed")?.note ?? "",
    };
    const { from, to } = text.line(line);
    const notes = here
      .filter(({ kind }) => kind === "blamed")
      .map(({ note }) => new Aside("note", () => html`<p>${withCode(note)}</p>`))
      .map((widget) => cm.Decoration.widget({ widget, block: true, side: 1 }).range(to));
    return [cm.Decoration.line({ attributes }).range(from), ...notes];
  });
  return cm.Decoration.set(lines, true);
}

/** The end of the folded lines at the top, or 0. The cursor, an edit, or a mark in these lines unfolds them. */
const fold = cm.StateField.define({
  create: () => 0,
  update(before, { changes, effects, newDoc, selection }) {
    const end = effects.find((one) => one.is(foldUntil))?.value ?? before;
    const marked = effects.find((one) => one.is(setMarks))?.value ?? [];
    const places = [selection?.main.from ?? Infinity, ...marked.map(({ line }) => newDoc.line(line).from)];
    return changes.touchesRange(0, end + 1) || Math.min(...places) <= end ? 0 : end;
  },
  provide: (field) => cm.EditorView.decorations.from(field, folded),
});

const UNFOLD = new Aside(
  "fold",
  (view) =>
    html`<button type="button" @click=${() => view.dispatch({ effects: foldUntil.of(0) })}>${t("exercise.unfold")}</button>`,
);

/** @param {number} end */
function folded(end) {
  return cm.Decoration.set(end ? cm.Decoration.replace({ widget: UNFOLD, block: true }).range(0, end) : []);
}

/**
 * Left to itself, Chromium would add style attributes here, which the security policy forbids.
 * @param {InputEvent} event @param {cm.EditorView} view
 */
function typeOverSelection({ inputType, data }, view) {
  const { state } = view;
  if (inputType !== "insertText" || !data || state.readOnly || state.selection.main.empty) return false;
  view.dispatch(state.replaceSelection(data), { userEvent: "input.type", scrollIntoView: true });
  return true;
}

/**
 * Scroll to some lines, or to as many as fit. CodeMirror's own scrolling would also move the page.
 * @param {cm.EditorView} view @param {cm.SelectionRange} range @param {{ y: string }} options
 */
function scrollToLines(view, { from, to }, { y }) {
  if (y !== "center" && y !== "start") return false;
  const [box, height] = [view.scrollDOM, view.defaultLineHeight];
  const [{ top }, { bottom }] = [view.lineBlockAt(from), view.lineBlockAt(to)];
  if (y === "start") box.scrollTop = top - height;
  else box.scrollTop = Math.min(Math.max(box.scrollTop, bottom + 3 * height - box.clientHeight), top - 2 * height);
  // The row that unfolds shouldn't be cut in half.
  if (box.scrollTop < 2 * height) box.scrollTop = 0;
  return true;
}

export class CodeEditor {
  /**
   * @param {HTMLElement} host has a shadow root. Only there does CodeMirror add its styles in a way that the security
   *   policy allows.
   * @param {{ onEdit: () => void }} listeners
   */
  constructor(host, { onEdit }) {
    this.root = /** @type {ShadowRoot} */ (host.shadowRoot);
    this.view = new cm.EditorView({ root: this.root });
    this.extensions = [
      cm.gutters({ fixed: false }),
      cm.lineNumbers(),
      cm.history(),
      cm.pythonLanguage,
      cm.indentUnit.of("    "),
      cm.indentOnInput(),
      cm.bracketMatching(),
      cm.highlightSpecialChars(),
      cm.syntaxHighlighting(cm.classHighlighter),
      // The page uses Mod-Enter. After Escape, CodeMirror lets Tab move the focus.
      cm.keymap.of([
        ...cm.defaultKeymap.filter(({ key }) => key !== "Mod-Enter"),
        ...cm.historyKeymap,
        cm.indentWithTab,
      ]),
      cm.EditorView.contentAttributes.of({ "aria-label": t("exercise.editor"), tabindex: "0" }),
      cm.EditorView.updateListener.of(({ docChanged }) => docChanged && onEdit()),
      cm.EditorView.domEventHandlers({ beforeinput: typeOverSelection }),
      cm.EditorView.scrollHandler.of(scrollToLines),
      marks,
      fold,
    ];
  }

  get code() {
    return this.view.state.doc.toString();
  }

  /** Show other code. Undo doesn't go back beyond it. @param {string} code @param {boolean} isReadOnly */
  open(code, isReadOnly) {
    const extensions = [this.extensions, cm.EditorState.readOnly.of(isReadOnly)];
    // Until now, there was no exercise that typed code could belong to.
    if (!this.view.dom.isConnected) this.root.append(this.view.dom);
    this.view.setState(cm.EditorState.create({ doc: code, extensions }));
    const start = this.code.search(FIRST_TO_EDIT);
    if (start > 0) this.view.dispatch({ effects: cm.EditorView.scrollIntoView(start, { y: "start" }) });
  }

  /** Replace all code, as one step for undo. @param {string} code */
  replace(code) {
    const changes = { from: 0, to: this.view.state.doc.length, insert: code };
    this.view.dispatch({ changes, annotations: cm.isolateHistory.of("full") });
  }

  /** Make room for a failure's lines: fold the imports and the messages, unless the learner is working on them. */
  fold() {
    const [end, { head }] = [this.code.search(FIRST_TO_EDIT) - 1, this.view.state.selection.main];
    if (end > 0 && (head === 0 || head > end)) this.view.dispatch({ effects: foldUntil.of(end) });
  }

  /** Show only these marks, and scroll to those of the same kind as the first. @param {LineMark[]} all */
  mark(all) {
    const text = this.view.state.doc;
    const valid = all.filter(({ line }) => Number.isInteger(line) && line >= 1 && line <= text.lines);
    const places = valid.filter(({ kind }) => kind === valid[0]?.kind).map(({ line }) => text.line(line).from);
    const range = cm.EditorSelection.range(Math.min(...places), Math.max(...places));
    const scroll = places.length ? [cm.EditorView.scrollIntoView(range, { y: "center" })] : [];
    this.view.dispatch({ effects: [setMarks.of(valid), ...scroll] });
  }
}
