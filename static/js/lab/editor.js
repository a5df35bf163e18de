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
const marksField = cm.StateField.define({
  create: () => cm.Decoration.none,
  update(decorations, { docChanged, effects, newDoc }) {
    const newMarks = effects.find((effect) => effect.is(setMarks))?.value;
    if (newMarks) return decorate(newMarks, newDoc);
    return docChanged ? cm.Decoration.none : decorations;
  },
  provide: (field) => cm.EditorView.decorations.from(field),
});

/** Give each marked line its classes and labels, and put the notes of a blamed one below it. @param {LineMark[]} marks @param {cm.Text} text */
function decorate(marks, text) {
  const markedLines = new Set(marks.map(({ line }) => line));
  const decorations = [...markedLines].flatMap((line) => {
    const lineMarks = marks.filter((mark) => mark.line === line);
    const attributes = {
      class: lineMarks.map(({ kind }) => `is-${kind}`).join(" "),
      "data-actors": [...new Set(lineMarks.map(({ actor }) => actor))].join(" ").trim(),
      "data-note": lineMarks.find(({ kind, note }) => note && kind !== "blamed")?.note ?? "",
    };
    const { from, to } = text.line(line);
    const notes = lineMarks
      .filter(({ kind }) => kind === "blamed")
      .map(({ note }) => new Aside("note", () => html`<p>${withCode(note)}</p>`))
      .map((widget) => cm.Decoration.widget({ widget, block: true, side: 1 }).range(to));
    return [cm.Decoration.line({ attributes }).range(from), ...notes];
  });
  return cm.Decoration.set(decorations, true);
}

/** The end of the folded lines at the top, or 0. The cursor, an edit, or a mark in these lines unfolds them. */
const foldField = cm.StateField.define({
  create: () => 0,
  update(previousEnd, { changes, effects, newDoc, selection }) {
    const end = effects.find((effect) => effect.is(foldUntil))?.value ?? previousEnd;
    const newMarks = effects.find((effect) => effect.is(setMarks))?.value ?? [];
    const hasCursor = selection && selection.main.from <= end;
    const hasEdit = changes.touchesRange(0, end + 1);
    const hasMark = newMarks.some(({ line }) => newDoc.line(line).from <= end);
    return hasCursor || hasEdit || hasMark ? 0 : end;
  },
  provide: (field) => cm.EditorView.decorations.from(field, folded),
});

const UNFOLD = new Aside(
  "fold",
  (view) =>
    html`<button type="button" @click=${() => view.dispatch({ effects: foldUntil.of(0) })}>${t("exercise.unfold")}</button>`,
);

/** Replace the text up to a position with the button that unfolds it. @param {number} end 0: fold nothing */
function folded(end) {
  return cm.Decoration.set(end ? cm.Decoration.replace({ widget: UNFOLD, block: true }).range(0, end) : []);
}

/**
 * Replace the selection with the typed text, and return whether this has handled the event. Otherwise, Chromium
 * would add style attributes here, which the security policy forbids.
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
  const scroller = view.scrollDOM;
  const lineHeight = view.defaultLineHeight;
  const { top } = view.lineBlockAt(from);
  const { bottom } = view.lineBlockAt(to);
  if (y === "start") {
    scroller.scrollTop = top - lineHeight;
  } else {
    // Move as little as possible, and keep a few lines of context. If not all lines fit, the first one wins.
    const toShowLast = bottom + 3 * lineHeight - scroller.clientHeight;
    const toShowFirst = top - 2 * lineHeight;
    scroller.scrollTop = Math.min(Math.max(scroller.scrollTop, toShowLast), toShowFirst);
  }
  // The row that unfolds shouldn't be cut in half.
  if (scroller.scrollTop < 2 * lineHeight) scroller.scrollTop = 0;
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
      marksField,
      foldField,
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
    const end = this.code.search(FIRST_TO_EDIT) - 1;
    const cursor = this.view.state.selection.main.head;
    const isCursorInside = cursor > 0 && cursor <= end;
    if (end > 0 && !isCursorInside) this.view.dispatch({ effects: foldUntil.of(end) });
  }

  /** Show only these marks, and scroll to those of the same kind as the first. @param {LineMark[]} marks */
  mark(marks) {
    const text = this.view.state.doc;
    const validMarks = marks.filter(({ line }) => Number.isInteger(line) && line >= 1 && line <= text.lines);
    const positions = validMarks
      .filter(({ kind }) => kind === validMarks[0]?.kind)
      .map(({ line }) => text.line(line).from);
    const range = cm.EditorSelection.range(Math.min(...positions), Math.max(...positions));
    const scroll = positions.length ? [cm.EditorView.scrollIntoView(range, { y: "center" })] : [];
    this.view.dispatch({ effects: [setMarks.of(validMarks), ...scroll] });
  }
}
